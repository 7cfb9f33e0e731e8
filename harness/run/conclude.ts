/**
 * Turns scores into final verdicts. Every result comes through here, whether its run was whole, stopped
 * early, merged or recovered.
 */
import type { Result, ScenarioResult } from '../base/result.ts';
import { concludeWithTwin, type TwinOutcome } from '../judge/scoring/checks/twin.ts';
import { redirectHints, voidDependentPasses } from '../judge/scoring/programs/prerequisites.ts';
import { invalidateIfEdited, type WatchedSources } from './edited-files.ts';
import { acceptKnownFailures } from './known-failures.ts';

type Scores = Pick<Result, 'scenarios' | 'pooled'>;

/**
 * Lets the twins decide the open checks of their live scenarios, and then voids the scenarios whose code was
 * edited meanwhile.
 * @param twins by the ID of the live scenario
 */
export function concludeTrials(
  { scenarios, pooled }: Scores,
  twins: ReadonlyMap<string, TwinOutcome>,
  sources: WatchedSources = new Map(),
): Scores {
  const decided = scenarios.map((scenario) => concludeWithTwin(scenario, twins.get(scenario.id)));
  return invalidateIfEdited({ scenarios: decided, pooled }, sources);
}

/**
 * Turns failed checks into warnings if their causes are listed as known failures. A run finds the causes by
 * replaying trials, and a merge takes them from the results that it merges.
 */
export type KnownCauseJudge = (scored: ScenarioResult) => ScenarioResult | Promise<ScenarioResult>;

/** The judge for scenarios whose trials cannot show a cause, such as those of detectors. */
export const acceptNoCause: KnownCauseJudge = (scored) => scored;

/**
 * Applies the known failures to one scenario. Entries that name a cause are applied first, because causes are
 * sought only for checks that still fail.
 */
export async function concludeScenario(
  scored: ScenarioResult,
  knownFailures: readonly string[] | undefined,
  acceptKnownCauses: KnownCauseJudge,
): Promise<ScenarioResult> {
  return acceptKnownFailures([await acceptKnownCauses(scored)], knownFailures)[0]!;
}

/** Replaces the hints and voids the passes of scenarios whose prerequisites have failed. */
export function concludeAcrossScenarios(concluded: readonly ScenarioResult[]): ScenarioResult[] {
  return voidDependentPasses(redirectHints(concluded));
}

export async function concludeRun(
  scored: readonly ScenarioResult[],
  knownFailures: readonly string[] | undefined,
  acceptKnownCauses: KnownCauseJudge,
): Promise<ScenarioResult[]> {
  const concluded: ScenarioResult[] = [];
  for (const scenario of scored)
    concluded.push(await concludeScenario(scenario, knownFailures, acceptKnownCauses));
  return concludeAcrossScenarios(concluded);
}
