/** Draws the parts of a detector's context that real deployments leave to chance. Each has its own stream. */

import { type Link, linkName, type Ms } from '../../base/model/cluster.ts';
import { getOwnTrialIndex } from '../../base/model/parts.ts';
import type { TrialPlan } from '../../base/model/trial-plan.ts';
import { GOLDEN_RATIO_CONJUGATE, Rng } from '../../base/stats/random.ts';
import { getStreamName } from '../../base/stream-name.ts';
import { DAY, MINUTE } from '../../base/util/units.ts';

/**
 * Some detectors check their deadline only periodically. Returns the offset of those checks on one link, as a
 * fraction of the period. The offset is random, but derived from the seed.
 */
export function derivePeriodicCheckPhase(plan: TrialPlan, link: Link): number {
  const { seed, scenario } = plan;
  return new Rng(seed, getStreamName(scenario), 'checks', getOwnTrialIndex(plan), linkName(link)).float();
}

/**
 * Returns the time of day at which a trial starts, in whole minutes. The trials of a run spread evenly over the
 * day, so that a detector that is lenient at night does not pass by that.
 */
export function drawTimeOfDay(plan: TrialPlan): Ms {
  const first = new Rng(plan.seed, getStreamName(plan.scenario), 'time of day').float();
  const fraction = (first + getOwnTrialIndex(plan) * GOLDEN_RATIO_CONJUGATE) % 1;
  return MINUTE * Math.floor((fraction * DAY) / MINUTE);
}
