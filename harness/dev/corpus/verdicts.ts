/** Summarizes a run of releases: one word for each scenario, and how many of its trials were valid. */
import type { Result, ScenarioResult } from '../../base/result.ts';
import { sum } from '../../base/stats/arrays.ts';
import type { ReleasesRun } from './run-releases.ts';

/** Returns the verdict of each scenario of a project by the scenario's name. Skipped scenarios are absent. */
export function getProjectVerdicts({ scenarios }: Result, projectName: string): Record<string, string> {
  const ofProject = scenarios.filter(({ project }) => project === projectName);
  return Object.fromEntries(ofProject.map((scenario) => [scenario.name, toVerdict(scenario)]));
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
