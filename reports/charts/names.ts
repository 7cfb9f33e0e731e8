import type { ScenarioResult } from '../../harness/base/result.ts';
import { type ConfigurationSummary, groupScenarios } from '../../harness/judge/scoring/totals/summary.ts';

/**
 * Returns the configurations of a scenario with their short names, the Pareto-optimal ones first. Works for
 * an invalid scenario too.
 */
export function listScenarioConfigurations(scenario: ScenarioResult): ConfigurationSummary[] {
  const configurations = groupScenarios([{ ...scenario, invalid: [] }]).flatMap(
    (group) => group.configurations,
  );
  return configurations.sort((a, b) => Number(b.isParetoOptimal) - Number(a.isParetoOptimal));
}

/** Returns a function that maps the label of a scenario's row to its short name. */
export function createShortNameLookup(scenario: ScenarioResult): (label: string) => string {
  const names = new Map(listScenarioConfigurations(scenario).map(({ label, name }) => [label, name]));
  return (label) => names.get(label) ?? label;
}
