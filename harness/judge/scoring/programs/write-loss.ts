/** Finds which fault of a trial lost acknowledged writes, and why, as far as the recording shows it. */
import type { WriteLossCause, WriteLossMitigations } from '../../../base/loss-causes.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import type { Failover } from '../../../base/result/failovers.ts';
import type { TrialWriteLoss, WriteLoss } from '../../../base/result/write-loss.ts';
import { sumBy } from '../../../base/stats/arrays.ts';
import { asClusterSystem } from '../../../base/subject.ts';
import { getTrialNumber } from '../../../base/trial-number.ts';
import { REPLICATION_GRACE_MS } from '../../../trace/programs/writes.ts';
import type { RecordedTrial, WriteBatch } from '../../../trace/trace.ts';

/**
 * Returns the lost writes of a trial, by fault. Writes that no single fault accounts for come last.
 * @param failovers all failovers of the trial, in chronological order
 */
export function attributeLostWritesToFaults(
  { plan, product }: Pick<RecordedTrial, 'plan' | 'product'>,
  failovers: readonly Failover[],
): TrialWriteLoss[] {
  if (!product?.writes?.lost) return [];
  const { confirmed: acknowledged, lost: total, batches = [] } = product.writes;
  const trialNumber = getTrialNumber(plan);
  const culprits = batches.map((_, i) => findCulprit(batches, i, failovers));
  const losses = failovers.flatMap((failover): TrialWriteLoss[] => {
    const lost = batches.filter((_, i) => culprits[i] === failover);
    if (lost.length === 0) return [];
    const storedBefore = batches.filter(
      ({ until, missingSince = Number.POSITIVE_INFINITY }, i) =>
        until < failover.at && (culprits[i]?.at ?? missingSince) >= failover.at,
    );
    const measured: WriteLoss = {
      lost: countWrites(lost),
      storedBefore: countWrites(storedBefore),
      lostBefore: countWrites(lost.filter(({ until }) => until < failover.at)),
      from: lost[0]!.from - failover.at,
      until: lost.at(-1)!.until - failover.at,
    };
    const mitigations = asClusterSystem(plan.pattern)?.lossMitigations;
    const loss = addLossCause(measured, findCause(failover, measured), mitigations);
    return [{ trialNumber, acknowledged, lost: loss.lost, fault: { failover, loss } }];
  });
  // In a trace without batches, all lost writes are unattributed.
  const unattributed = total - sumBy(losses, ({ lost }) => lost);
  return unattributed > 0 ? [...losses, { trialNumber, acknowledged, lost: unattributed }] : losses;
}

/** Adds the cause to a loss, if it is known, together with the system's mitigation for that cause. */
export function addLossCause(
  loss: WriteLoss,
  cause: WriteLossCause | undefined,
  mitigations: WriteLossMitigations = {},
): WriteLoss {
  if (cause === undefined) return loss;
  const mitigation = mitigations[cause];
  return { ...loss, cause, ...(mitigation !== undefined && { mitigation }) };
}

function countWrites(batches: readonly WriteBatch[]): number {
  return sumBy(batches, ({ count }) => count);
}

/** Returns the fault that lost a batch, or undefined if the batch was kept or several faults could have. */
function findCulprit(
  batches: readonly WriteBatch[],
  index: number,
  failovers: readonly Failover[],
): Failover | undefined {
  const { until, missingSince, lastFoundAt } = batches[index]!;
  if (missingSince === undefined) return undefined;
  const presentAt = Math.max(until, lastFoundAt ?? until);
  // A fault cannot have taken these writes if it spared writes that were acknowledged after them.
  const nextKept = batches.find((batch) => batch.missingSince === undefined && batch.from > presentAt);
  const goneAt = Math.min(missingSince, nextKept?.from ?? missingSince);
  const candidates = failovers.filter(({ at }) => presentAt < at && at <= goneAt);
  if (candidates.length === 0) return failovers.findLast(({ at }) => at <= presentAt);
  return candidates.length === 1 ? candidates[0] : undefined;
}

function findCause(failover: Failover, { from, until }: WriteLoss): WriteLossCause | undefined {
  const { kind, wasLeader, leader, healed = Number.POSITIVE_INFINITY } = failover;
  if (!wasLeader) return undefined;
  const takeover: Ms = leader?.after ?? Number.POSITIVE_INFINITY;
  const hasLostOldWrites = from < -REPLICATION_GRACE_MS;
  if (kind === 'isolated')
    return leader && !hasLostOldWrites && from < takeover && until > 0 ? 'split-brain' : undefined;
  if (kind === 'paused' || kind === 'other') return undefined;
  const endsAtCrash = Math.abs(until) <= REPLICATION_GRACE_MS;
  if (!endsAtCrash) return undefined;
  if (healed < takeover) return hasLostOldWrites ? 'restart-without-data' : undefined;
  return leader && !hasLostOldWrites ? 'replication-lag' : undefined;
}
