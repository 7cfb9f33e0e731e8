/** Draws the parts of a detector's context that real deployments leave to chance. Each has its own stream. */
import { type Link, linkName } from '../../base/model/cluster.ts';
import { getOwnTrialIndex } from '../../base/model/parts.ts';
import type { TrialPlan } from '../../base/model/trial-plan.ts';
import { Rng } from '../../base/stats/random.ts';
import { getStreamName } from '../../base/stream-name.ts';

/**
 * Some detectors check their deadline only periodically. Returns the offset of those checks on one link, as a
 * fraction of the period. The offset is random, but derived from the seed.
 */
export function derivePeriodicCheckPhase(plan: TrialPlan, link: Link): number {
  const { seed, scenario } = plan;
  return new Rng(seed, getStreamName(scenario), 'checks', getOwnTrialIndex(plan), linkName(link)).float();
}
