/** For how long nobody could write to a cluster after a fault. It needs only writes and faults, whoever broke the cluster. */
import type { Ms } from '../../../base/model.ts';
import type { Outage } from '../../../base/result.ts';
import { greatest } from '../../../base/stats/arrays.ts';
import { intersection, type Span, total } from '../../../trace/timeline.ts';
import { SHORTEST_OUTAGE, type Writes } from '../../../trace/writes.ts';

/** When a fault broke a cluster. */
export interface Strike {
  readonly at: Ms;
  /** When it was repaired, or Infinity. */
  readonly healed: Ms;
}

/**
 * What each strike did. An outage belongs to the fault inside its gap, and lasts until somebody can write again, whatever else strikes
 * meanwhile.
 * @param strikes in order
 * @param shortest outages that count: where writes are rare, short ones say nothing
 */
export function outagesAfter(
  strikes: readonly Strike[],
  { failed, forgotten = [] }: Pick<Writes, 'failed' | 'forgotten'>,
  end: Ms,
  shortest: Ms = SHORTEST_OUTAGE,
): Outage[] {
  return gapsAfter(strikes, failed, shortest).map((own, i) => {
    const { at, healed } = strikes[i]!;
    // on a busy machine, single writes also fail at other times
    const longest = longestOf(own);
    const next = strikes[i + 1]?.at ?? Number.POSITIVE_INFINITY;
    return {
      time: longest ? longest.until - longest.from : 0,
      end: longest ? endOf(longest, healed, end) : 'took over',
      forgotten: total(intersection(forgotten, [{ from: at, until: next }])),
    };
  });
}

/** When nobody could write because of each strike. */
export function gapsAfter(
  strikes: readonly Strike[],
  failed: readonly Span[],
  shortest: Ms = SHORTEST_OUTAGE,
): Span[][] {
  // the last write before a fault is a little earlier, or much earlier on a busy machine
  const causeOf = ({ from, until }: Span): Strike | undefined => {
    const before = strikes.findLast(({ at }) => at <= from);
    if (before !== undefined && from - before.at < shortest) return before;
    return strikes.find(({ at }) => from < at && at < until) ?? before;
  };
  return strikes.map((strike) =>
    failed
      .filter((span) => causeOf(span) === strike)
      .map(({ from, until }) => ({ from: Math.max(from, strike.at), until }))
      .filter(({ from, until }) => until - from >= shortest),
  );
}

export function longestOf(gaps: readonly Span[]): Span | undefined {
  const longest = greatest(gaps.map(({ from, until }) => until - from));
  return gaps.find(({ from, until }) => until - from === longest);
}

function endOf({ from, until }: Span, healed: Ms, end: Ms): Outage['end'] {
  if (until >= end) return 'open';
  // what began later did not wait for the repair
  return from < healed && healed <= until ? 'healed' : 'took over';
}
