/**
 * Finds outages that last longer than any single gap between acknowledged writes, because a few writes
 * succeeded in between or because acknowledged writes were not stored. The limits of `flatline outage` apply
 * to these outages too.
 */
import type { Ms } from '../../../base/model/cluster.ts';
import { findMax } from '../../../base/stats/arrays.ts';
import { REPLICATION_GRACE_MS } from '../../../trace/programs/writes.ts';
import { type TimeSpan, totalSpanDuration } from '../../../trace/timeline.ts';

export interface ProlongedOutage {
  /**
   * `intermittent`: a few writes succeeded between the outage's gaps. `unstored`: writes were acknowledged
   * during the outage, but never stored.
   */
  readonly kind: 'intermittent' | 'unstored';
  /** The duration of the outage: the sum of its gaps. */
  readonly time: Ms;
  /** The measurement uncertainty of `time`. */
  readonly error: Ms;
  /**
   * Whether the outage began only when the fault was repaired or after the try, so that the fault itself did
   * not cause it.
   */
  readonly isLater: boolean;
}

interface Acknowledgement {
  readonly at: Ms;
  /** Whether the write was acknowledged but never found by any read-back. */
  readonly isDropped: boolean;
}

interface Gap extends TimeSpan {
  readonly error: Ms;
}

interface TryWriteHistory {
  /** The spans without an acknowledged write that end within `period`, in chronological order. */
  readonly gaps: readonly Gap[];
  /** The acknowledgements within `period`, in chronological order. */
  readonly acknowledgements: readonly Acknowledgement[];
  /** The time from the fault to the next fault, or to the end of the measurement. */
  readonly period: TimeSpan;
  /** The time from which a new outage is no longer attributed to the fault. */
  readonly faultUntil: Ms;
  /** The shortest gap that counts as an outage. */
  readonly shortest: Ms;
  /** The time between two writes of the client. */
  readonly pace: Ms;
}

/**
 * An outage is over when writes have succeeded for this long. A judgement call: a shorter time lets a few
 * stray successes split one outage, and a longer time merges separate outages.
 */
const MIN_UPTIME_MS: Ms = 1000;

export function findProlongedOutages(history: TryWriteHistory): ProlongedOutage[] {
  const { acknowledgements, period, faultUntil, shortest } = history;
  const gaps = history.gaps.map((gap) => ({ ...gap, from: Math.max(gap.from, period.from) }));
  const describe = (kind: ProlongedOutage['kind'], group: readonly Gap[], excused: Ms): ProlongedOutage => ({
    kind,
    time: totalSpanDuration(group) - excused,
    error: findMax(group.map(({ error }) => error)),
    isLater: group[0]!.from >= faultUntil,
  });
  const intermittent = groupGaps(gaps)
    .filter((group) => group.length > 1)
    .map((group) => describe('intermittent', group, 0));

  const dropping = findGapsWithDroppedWrites(history);
  const others = gaps.filter(
    (gap) => !dropping.some((span) => span.from <= gap.from && gap.until <= span.until),
  );
  const unstored = groupGaps([...dropping, ...others].sort((a, b) => a.from - b.from)).flatMap((group) => {
    const { from } = group[0]!;
    const { until } = group.at(-1)!;
    const firstRefusal = gaps.find((gap) => gap.from >= from)?.from ?? until;
    // The fault can take effect well after `--break` starts. The first lost writes may then date from before
    // the fault, where replication lag excuses them.
    const excused = Math.min(REPLICATION_GRACE_MS, firstRefusal - from, group[0]!.until - from);
    const hasDropped = acknowledgements.some(
      ({ at, isDropped }) => isDropped && at > from + excused && at <= until,
    );
    return hasDropped ? [describe('unstored', group, excused)] : [];
  });
  return [...intermittent, ...unstored].filter(({ time }) => time >= shortest);
}

/**
 * Finds the periods in which writes were acknowledged but not stored. Each period runs from one stored write
 * to the next.
 */
function findGapsWithDroppedWrites({ acknowledgements, period, shortest, pace }: TryWriteHistory): Gap[] {
  const spans: TimeSpan[] = [];
  let lastStoredAt = period.from;
  let hasDropped = false;
  for (const { at, isDropped } of acknowledgements) {
    if (isDropped) {
      hasDropped = true;
      continue;
    }
    if (hasDropped) spans.push({ from: lastStoredAt, until: at });
    lastStoredAt = at;
    hasDropped = false;
  }
  if (hasDropped) spans.push({ from: lastStoredAt, until: period.until });
  // Each end of a span is uncertain by up to `pace`, the time between two writes.
  return spans
    .filter(({ from, until }) => until - from >= shortest)
    .map((span) => ({ ...span, error: 2 * pace }));
}

function groupGaps(gaps: readonly Gap[]): Gap[][] {
  const groups: Gap[][] = [];
  for (const gap of gaps) {
    const group = groups.at(-1);
    if (group && gap.from - group.at(-1)!.until < MIN_UPTIME_MS) group.push(gap);
    else groups.push([gap]);
  }
  return groups;
}
