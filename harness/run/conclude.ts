/**
 * Turns scores into final verdicts. Every result comes through here, whether its run was whole, stopped early,
 * merged or recovered.
 */
import type { ScenarioResult } from '../base/result.ts';
import { redirectHints, voidDependentPasses } from '../judge/scoring/real-systems/prerequisites.ts';
import { acceptKnownFailures } from './known-failures.ts';

/** Lowers the failed checks whose causes the user has listed. A run replays trials, and a merge asks its parts. */
export type KnownCauseJudge = (scored: ScenarioResult) => ScenarioResult | Promise<ScenarioResult>;

/** For scenarios whose trials cannot show a cause, such as those of detectors. */
export const acceptNoCause: KnownCauseJudge = (scored) => scored;

/** Gives one scenario its verdicts. Causes come first, because they are sought only for checks that still fail. */
export async function concludeScenario(
  scored: ScenarioResult,
  knownFailures: readonly string[] | undefined,
  acceptKnownCauses: KnownCauseJudge,
): Promise<ScenarioResult> {
  return acceptKnownFailures([await acceptKnownCauses(scored)], knownFailures)[0]!;
}

/** Applies what concluded scenarios mean for those that build on them. */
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
