/**
 * Turns scores into final verdicts. Every result comes through here, whether its run was whole, stopped
 * early, merged or recovered.
 */
import type { ScenarioResult } from '../base/result.ts';
import { redirectHints, voidDependentPasses } from '../judge/scoring/programs/prerequisites.ts';
import { acceptKnownFailures } from './known-failures.ts';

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
