/** Outages that lasted longer than any gap between two acknowledged writes shows. The limits of `flatline outage` apply to them too. */
import type { Ms } from '../../base/model.ts';
import { greatest } from '../../base/stats/arrays.ts';
import { REPLICATION_GRACE } from '../../trace/outage/format.ts';
import { type Span, total } from '../../trace/timeline.ts';

export interface ProlongedOutage {
  /** `intermittent`: a few writes succeeded between its gaps. `unstored`: writes were acknowledged during it, but never stored. */
  readonly kind: 'intermittent' | 'unstored';
  /** The sum of its gaps. */
  readonly time: Ms;
  readonly error: Ms;
  /** It began with the repair, or after the try. */
  readonly isLater: boolean;
}

interface Acknowledgement {
  readonly at: Ms;
  /** No reading ever found this write. */
  readonly isDropped: boolean;
}

interface Gap extends Span {
  readonly error: Ms;
}

interface Observations {
  /** The times without an acknowledged write that end within `period`, in order. */
  readonly gaps: readonly Gap[];
  /** Those within `period`, in order. */
  readonly acknowledgements: readonly Acknowledgement[];
  /** From the fault to the next one, or to the end of the recording. */
  readonly period: Span;
  /** Outages that begin from then on are not those of the fault. */
  readonly faultUntil: Ms;
  readonly shortest: Ms;
  readonly pace: Ms;
}

/** An outage is over when writes have worked for this long. */
const MIN_UPTIME: Ms = 1000;

export function prolongedOutages(observations: Observations): ProlongedOutage[] {
  const { acknowledgements, period, faultUntil, shortest } = observations;
  const gaps = observations.gaps.map((gap) => ({ ...gap, from: Math.max(gap.from, period.from) }));
  const describe = (kind: ProlongedOutage['kind'], group: readonly Gap[], excused: Ms): ProlongedOutage => ({
    kind,
    time: total(group) - excused,
    error: greatest(group.map(({ error }) => error)),
    isLater: group[0]!.from >= faultUntil,
  });
  const intermittent = groupGaps(gaps)
    .filter((group) => group.length > 1)
    .map((group) => describe('intermittent', group, 0));

  const dropping = gapsWithDroppedWrites(observations);
  const others = gaps.filter(
    (gap) => !dropping.some((one) => one.from <= gap.from && gap.until <= one.until),
  );
  const unstored = groupGaps([...dropping, ...others].sort((a, b) => a.from - b.from)).flatMap((group) => {
    const { from } = group[0]!;
    const { until } = group.at(-1)!;
    const firstRefusal = gaps.find((gap) => gap.from >= from)?.from ?? until;
    // the fault can strike well after --break has started, so an outage may begin with mere replication lag
    const excused = Math.min(REPLICATION_GRACE, firstRefusal - from, group[0]!.until - from);
    const hasDropped = acknowledgements.some(
      ({ at, isDropped }) => isDropped && at > from + excused && at <= until,
    );
    return hasDropped ? [describe('unstored', group, excused)] : [];
  });
  return [...intermittent, ...unstored].filter(({ time }) => time >= shortest);
}

/** From the last stored write to the next one, where dropped writes lie between them. */
function gapsWithDroppedWrites({ acknowledgements, period, shortest, pace }: Observations): Gap[] {
  const spans: Span[] = [];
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
  // at each end, nobody wrote for up to one pace
  return spans
    .filter(({ from, until }) => until - from >= shortest)
    .map((span) => ({ ...span, error: 2 * pace }));
}

function groupGaps(gaps: readonly Gap[]): Gap[][] {
  const groups: Gap[][] = [];
  for (const gap of gaps) {
    const group = groups.at(-1);
    if (group && gap.from - group.at(-1)!.until < MIN_UPTIME) group.push(gap);
    else groups.push([gap]);
  }
  return groups;
}
