/** Summarizes a run of releases: one word for each scenario, and how many of its trials were valid. */
import { isConnectionRule } from '../../base/model/rules.ts';
import type { Result, ScenarioResult } from '../../base/result.ts';
import { sum } from '../../base/stats/arrays.ts';
import type { ReleasesRun } from './run-releases.ts';

/** Returns the verdict of each scenario of a project by the scenario's name. Skipped scenarios are absent. */
export function getProjectVerdicts({ scenarios }: Result, projectName: string): Record<string, string> {
  const ofProject = scenarios.filter(({ project }) => project === projectName);
  return Object.fromEntries(ofProject.map((scenario) => [scenario.name, toVerdict(scenario)]));
}

/** From best to worst. Any other verdict, such as `invalid`, is worse than these. */
export const CONCLUSIVE_VERDICTS: readonly string[] = ['pass', 'warn', 'fail'];

/**
 * Returns a verdict for the own checks of each scenario of a project, and one for each rule over all scenarios.
 * A crash ends a trial before its checks are decided, so it counts as a failure of its scenario.
 */
export function getScenarioAndRuleVerdicts(result: Result, projectName: string): Record<string, string> {
  const verdicts: Record<string, string> = {};
  const rank = (verdict: string): number =>
    CONCLUSIVE_VERDICTS.includes(verdict) ? CONCLUSIVE_VERDICTS.indexOf(verdict) : Infinity;
  function keepWorst(name: string, verdict: string): void {
    if (rank(verdict) >= rank(verdicts[name] ?? 'pass')) verdicts[name] = verdict;
  }

  for (const scenario of result.scenarios.filter(({ project }) => project === projectName)) {
    for (const { name } of scenario.heldRules ?? []) {
      if (name !== 'no-crash') keepWorst(name, 'pass');
    }
    const checksByName = Object.groupBy(scenario.checks, ({ rule }) =>
      isConnectionRule(rule) && rule.name !== 'no-crash' ? rule.name : scenario.name,
    );
    if (scenario.checks.length === 0) keepWorst(scenario.name, toVerdict(scenario));
    for (const [name, checks = []] of Object.entries(checksByName)) {
      keepWorst(name, toVerdict({ ...scenario, checks }));
    }
  }
  return verdicts;
}

function toVerdict({ state, invalid, checks }: ScenarioResult): string {
  if (invalid.length > 0) return 'invalid';
  if (state !== 'complete') return state;
  const failed = checks.filter(({ verdict }) => verdict === 'fail');
  if (failed.length > 0) return failed.some(({ level }) => level === 'fail') ? 'fail' : 'warn';
  return checks.length > 0 && checks.every(({ verdict }) => verdict === 'pass') ? 'pass' : 'inconclusive';
}

/** Returns what a project's checks measured, for the message of a failed assertion. */
export function describeProjectChecks(result: Result, projectName: string): string {
  const scenarios = result.scenarios.filter(({ project }) => project === projectName);
  return JSON.stringify(
    scenarios.map(({ name, invalid, checks }) => ({ name, invalid, checks: checks.map(({ why }) => why) })),
  );
}

/** Returns the reason for each repeat and each invalid scenario, and then a line with their numbers. */
export function describeTrialValidity({ result: { scenarios }, repeats }: ReleasesRun): string[] {
  const countTrials = (of: readonly ScenarioResult[]): number =>
    sum(of.map(({ trialCount }) => trialCount.planned));
  const spoiled = scenarios.filter(({ state, invalid }) => state !== 'complete' || invalid.length > 0);
  return [
    ...repeats,
    ...spoiled.map(
      ({ project, name, state, invalid }) => `${project} ${name}: ${invalid.join('; ') || state}`,
    ),
    `trials: ${countTrials(scenarios)}, invalid: ${countTrials(spoiled)}, repeats: ${repeats.length}`,
  ];
}

/** Returns the rule of each failure of a project, or undefined for a failure without a diagnosis. */
export function listProjectDiagnoses(
  { scenarios, failures = [] }: Result,
  projectName: string,
): (string | undefined)[] {
  const ids = scenarios.filter(({ project }) => project === projectName).map(({ id }) => id);
  return failures
    .filter(({ checks }) => checks.some(({ scenario }) => ids.includes(scenario)))
    .map(({ diagnosis }) => diagnosis?.rule);
}
