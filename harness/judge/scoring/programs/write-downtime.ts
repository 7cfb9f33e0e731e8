/**
 * Computes the write downtime after each fault. Only writes and fault times are needed, so the faults may
 * come from a scenario or from the user's own commands.
 */
import type { Ms } from '../../../base/model/cluster.ts';
import type { WriteOutage } from '../../../base/result/failovers.ts';
import { findMax } from '../../../base/stats/arrays.ts';
import { MIN_WRITE_OUTAGE_MS } from '../../../trace/programs/writes.ts';
import { intersectSpans, type TimeSpan, totalSpanDuration } from '../../../trace/timeline.ts';
import type { ClientWriteSummary } from '../../../trace/trace.ts';

/** The times at which a fault was injected into a cluster and repaired. */
export interface FaultTiming {
  readonly at: Ms;
  /** The time of the repair. Infinity if the fault was never repaired. */
  readonly healed: Ms;
}

/**
 * A gap that began longer than this before a fault belongs to the previous fault. A judgement call: a busy
 * host does not stall a client for so long.
 */
const MAX_GAP_BEFORE_FAULT_MS: Ms = 3000;

/**
 * Returns the write outage that each fault caused. An outage belongs to the fault that was injected during
 * its gap, and lasts until a write succeeds again, even if other faults occur meanwhile.
 * @param strikes The faults, in chronological order.
 * @param shortest The shortest gap that counts as an outage. If writes are rare, a short gap means nothing.
 */
export function computeOutagePerFault(
  strikes: readonly FaultTiming[],
  { failed, forgotten = [] }: Pick<ClientWriteSummary, 'failed' | 'forgotten'>,
  end: Ms,
  shortest: Ms = MIN_WRITE_OUTAGE_MS,
): WriteOutage[] {
  return groupWriteGapsByFault(strikes, failed, shortest).map((gaps, i) => {
    const { at, healed } = strikes[i]!;
    // Only the longest gap counts, because on a busy host single writes also fail at other times.
    const longest = findLongestWriteGap(gaps);
    const next = strikes[i + 1]?.at ?? Number.POSITIVE_INFINITY;
    return {
      time: longest ? longest.until - longest.from : 0,
      end: longest ? classifyOutageEnd(longest, healed, end) : 'took over',
      forgotten: totalSpanDuration(intersectSpans(forgotten, [{ from: at, until: next }])),
    };
  });
}

/** Returns, for each fault, whether it struck during an outage that an earlier fault had caused. */
export function findFaultsDuringOutage(
  strikes: readonly FaultTiming[],
  failed: readonly TimeSpan[],
): boolean[] {
  const gapsByFault = groupWriteGapsByFault(strikes, failed);
  return strikes.map(({ at }, i) =>
    gapsByFault.slice(0, i).some((gaps) => gaps.some(({ until }) => until > at)),
  );
}

/** Returns, for each fault, the spans in which writes failed because of that fault. */
export function groupWriteGapsByFault(
  strikes: readonly FaultTiming[],
  failed: readonly TimeSpan[],
  shortest: Ms = MIN_WRITE_OUTAGE_MS,
): TimeSpan[][] {
  // A gap is dated from the last successful write, so it starts before the fault that caused it. On a busy
  // host, it can start long before.
  const findCause = ({ from, until }: TimeSpan): FaultTiming | undefined => {
    const before = strikes.findLast(({ at }) => at <= from);
    if (before !== undefined && from - before.at < shortest) return before;
    const during = strikes.find(({ at }) => from < at && at < until);
    if (during === undefined) return before;
    return during.at - from > MAX_GAP_BEFORE_FAULT_MS ? (before ?? during) : during;
  };
  return strikes.map((strike) =>
    failed
      .filter((span) => findCause(span) === strike)
      .map(({ from, until }) => ({ from: Math.max(from, strike.at), until }))
      .filter(({ from, until }) => until - from >= shortest),
  );
}

export function findLongestWriteGap(gaps: readonly TimeSpan[]): TimeSpan | undefined {
  const longest = findMax(gaps.map(({ from, until }) => until - from));
  return gaps.find(({ from, until }) => until - from === longest);
}

function classifyOutageEnd({ from, until }: TimeSpan, healed: Ms, end: Ms): WriteOutage['end'] {
  if (until >= end) return 'open';
  // A gap that began after the repair was not ended by the repair.
  return from < healed && healed <= until ? 'healed' : 'took over';
}
