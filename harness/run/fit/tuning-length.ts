/** Decides how many trials of each scenario tune the detectors. */
import type { PlannedScenario } from '../../base/model.ts';
import { findMin, sumBy } from '../../base/stats/arrays.ts';
import { HOUR } from '../../base/util/units.ts';
import { DECISIVE_FALSE_POSITIVES } from '../../judge/scoring/choice.ts';
import { sumScoredPhases } from '../scenario/adapt.ts';

/**
 * Tuning ends when a setting at the budget would have this many false positives in each scenario, on average.
 * Its rate is then known to ±16%, which moves a timeout by about 1%.
 */
const AMPLE_FALSE_POSITIVES = 150;
/** A high budget needs little time, but the mean detection time still needs crashes. A judgement call. */
const MIN_TUNING_TRIALS = 8;
/** The heartbeats up to which tuning may be longer than a short run. They take seconds to search. */
const MAX_ADDED_HEARTBEATS = 2_000_000;
/** The heartbeats are kept in memory, at 20 bytes each. */
const MAX_TUNING_HEARTBEATS = 8_000_000;

/**
 * Tuning is as long as the run, unless the budget needs more or far less. All scenarios are scaled alike, so that
 * they keep their weights.
 */
export function countTuningTrials(scenarios: readonly PlannedScenario[], budget: number): number[] {
  const sizes = scenarios.map(({ scenario, planOf }) => {
    const { links, end } = planOf(0);
    const { trials } = scenario;
    return {
      trials,
      falsePositives: (budget * trials * links.length * sumScoredPhases(scenario)) / HOUR,
      heartbeats: (trials * links.length * end) / scenario.heartbeat.interval,
    };
  });
  const falsePositives = sumBy(sizes, (size) => size.falsePositives) / sizes.length;
  const heartbeats = sumBy(sizes, (size) => size.heartbeats);
  const forCrashes = MIN_TUNING_TRIALS / findMin(sizes.map(({ trials }) => trials));
  const needed = Math.max(DECISIVE_FALSE_POSITIVES / falsePositives, forCrashes);
  const factor = Math.min(
    Math.max(1, Math.min(needed, MAX_ADDED_HEARTBEATS / heartbeats)),
    Math.max(AMPLE_FALSE_POSITIVES / falsePositives, forCrashes),
    MAX_TUNING_HEARTBEATS / heartbeats,
  );
  return sizes.map(({ trials }) => Math.max(1, Math.round(factor * trials)));
}
