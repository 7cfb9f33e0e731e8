import type { ScenarioResult } from '../../harness/base/result.ts';
import { groupsOf, type Setting } from '../../harness/judge/scoring/summary.ts';

/** The settings of a scenario with their short names, the best trades first. Also of an invalid one. */
export function settingsOf(scenario: ScenarioResult): Setting[] {
  const settings = groupsOf([{ ...scenario, invalid: [] }]).flatMap((group) => group.settings);
  return settings.sort((a, b) => Number(b.isBest) - Number(a.isBest));
}

/** The short name of a row of a scenario. */
export function namesIn(scenario: ScenarioResult): (label: string) => string {
  const names = new Map(settingsOf(scenario).map(({ label, name }) => [label, name]));
  return (label) => names.get(label) ?? label;
}
