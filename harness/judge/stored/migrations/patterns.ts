/** Recovers the protocols of a scenario, which up to 0.3 stood only in its text and the labels of its rows. */
import type { ScenarioResult } from '../../../base/result.ts';
import { parseDuration } from '../../../base/util/units.ts';

export function recoverPatterns(scenario: ScenarioResult): Pick<ScenarioResult, 'patterns'> {
  if (scenario.patterns || scenario.nodes === undefined || scenario.cluster === 'real') return {};
  // The label of a row names its protocol only if the scenario has several.
  const hasSeveral = /, |\|/.test(scenario.pattern);
  const rowsByPattern = Map.groupBy(scenario.rows, ({ label }) =>
    hasSeveral ? label : scenario.pattern.replace(/[:,]/g, ' '),
  );
  const patterns = [...rowsByPattern].map(([label, rows]) => ({
    label,
    name: label.split(/[ +]/)[0]!,
    interval: parseDuration(/ interval=(\S+)/.exec(label)?.[1] ?? '') ?? scenario.interval,
    rows: rows.map((row) => row.label),
  }));
  return { patterns };
}
