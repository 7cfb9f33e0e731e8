/** Ends a scenario early if a threshold has failed. */
import type { EarlyStop, EarlyStopCheck, PlannedScenario } from '../../../base/model/planned-scenario.ts';
import type { ScenarioScorer } from '../score.ts';

/**
 * Returns a callback that checks the thresholds with `abortOnFail` while a scenario runs, so that no further
 * trial starts after one has failed. Returns undefined if there are no such thresholds.
 *
 * Testing repeatedly raises the chance of a wrong failure. The k-th test therefore uses the significance
 * level α / 2^k, where α = 1 − confidence (alpha spending). Since Σ α / 2^k ≤ α, all tests together stop a
 * good run with a probability of at most α, however they depend on each other (union bound).
 */
export function createEarlyStopCheck(
  planned: PlannedScenario,
  scorer: ScenarioScorer,
  onStop: (stop: EarlyStop) => void,
): EarlyStopCheck | undefined {
  const thresholds = planned.checks.thresholds.filter(({ abortOnFail }) => abortOnFail);
  if (thresholds.length === 0) return undefined;
  return async (completed, look) => {
    const stricter = thresholds.map((threshold) => ({
      ...threshold,
      confidence: 1 - (1 - threshold.confidence) / 2 ** look,
    }));
    const checks = await scorer.checkThresholdsSoFar(stricter);
    const failed = checks.find(({ verdict }) => verdict === 'fail');
    if (!failed) return false;
    onStop({ condition: failed.condition, row: failed.row, trials: completed });
    return true;
  };
}
