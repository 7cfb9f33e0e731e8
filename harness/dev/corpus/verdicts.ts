/** Reduces each scenario of a run to one word. */
import type { Result, ScenarioResult } from '../../base/result.ts';

/** Returns the verdict of each scenario of a project by the scenario's name. Skipped scenarios are absent. */
export function getProjectVerdicts({ scenarios }: Result, projectName: string): Record<string, string> {
  const ofProject = scenarios.filter(({ project }) => project === projectName);
  return Object.fromEntries(ofProject.map((scenario) => [scenario.name, toVerdict(scenario)]));
}

function toVerdict({ state, checks }: ScenarioResult): string {
  if (state !== 'complete') return state;
  const failed = checks.filter(({ verdict }) => verdict === 'fail');
  if (failed.length > 0) return failed.some(({ level }) => level === 'fail') ? 'fail' : 'warn';
  return checks.length > 0 && checks.every(({ verdict }) => verdict === 'pass') ? 'pass' : 'inconclusive';
}
