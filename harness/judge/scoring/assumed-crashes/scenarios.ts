/** Decides where assumed crashes take the place of real ones. */
import type { Threshold } from '../../../base/model/checks.ts';
import type { PlannedScenario } from '../../../base/model/planned-scenario.ts';

/** Whether `detection_time` comes from assumed crashes. A protocol always needs real ones. */
export function assumesCrashes({
  scenario,
  cluster,
}: Pick<PlannedScenario, 'scenario' | 'cluster'>): boolean {
  return scenario.assumeCrashes === true && cluster === 'simulated';
}

/** A fit on a recording is ranked by assumed crashes too, but its metrics keep those of the script. */
export function isRankedByAssumedCrashes(planned: {
  readonly scenario: PlannedScenario['scenario'];
  readonly cluster: PlannedScenario['cluster'];
  readonly fit?: PlannedScenario['fit'] | undefined;
}): boolean {
  return assumesCrashes(planned) || planned.fit?.assumesCrashes === true;
}

/** Whether a threshold is judged on assumed crashes where a run has them. Phases keep their real crashes. */
export function acceptsAssumedCrashes({ metric, tags }: Pick<Threshold, 'metric' | 'tags'>): boolean {
  return metric === 'detection_time' && tags.phase === undefined;
}

/** Whether a threshold needs no real crashes, because every configuration has assumed ones. */
export function isJudgedOnAssumedCrashes(
  planned: Pick<PlannedScenario, 'cluster' | 'candidates' | 'trials' | 'planOf'>,
  threshold: Threshold,
): boolean {
  const { cluster, candidates, trials, planOf } = planned;
  if (!acceptsAssumedCrashes(threshold) || candidates.some(({ pattern }) => pattern)) return false;
  return assumesCrashes({ cluster, scenario: planOf(trials[0] ?? 0).scenario });
}
