/** Skips a scenario for one system of a run, and keeps it for the others. */
import type { PlannedScenario, SkippedRow } from '../base/model/planned-scenario.ts';
import { addSkippedScenario, type RunManifest, type ScenarioManifest } from '../trace/run-folder.ts';

/**
 * Returns the manifest in which one more system skips a scenario. When no system is left, the whole scenario
 * is skipped. If several trials give a reason, the first counts.
 */
export function addSkippedRow(
  manifest: RunManifest,
  planned: PlannedScenario,
  added: SkippedRow,
): RunManifest {
  const earlier = findSkippedRows(manifest.scenarios, planned.id);
  // Trials end in any order, and the result must not depend on it.
  const inTrials = planned.candidates.flatMap(
    ({ label }) => [...earlier, added].find(({ row }) => row === label) ?? [],
  );
  const skippedRows = [...inTrials, ...earlier.filter(({ hasNoTrials }) => hasNoTrials)];
  if (isSkippedByAll(planned, skippedRows))
    return addSkippedScenario(manifest, planned, skippedRows[0]!.reason);
  const scenarios = manifest.scenarios.map((scenario) =>
    scenario.id === planned.id ? { ...scenario, skippedRows } : scenario,
  );
  return { ...manifest, scenarios };
}

export function isSkippedByAll(planned: PlannedScenario, skippedRows: readonly SkippedRow[]): boolean {
  return skippedRows.length > 0 && omitSkippedRows(planned, skippedRows).candidates.length === 0;
}

export function findSkippedRows(scenarios: readonly ScenarioManifest[], id: string): readonly SkippedRow[] {
  return scenarios.find((scenario) => scenario.id === id)?.skippedRows ?? [];
}

/** Returns the scenario to score, without the systems that skipped it. Scoring passes over their trials. */
export function omitSkippedRows(
  planned: PlannedScenario,
  skippedRows: readonly SkippedRow[],
): PlannedScenario {
  if (skippedRows.length === 0) return planned;
  const candidates = planned.candidates.filter(
    ({ label, modelOf }) => !skippedRows.some(({ row }) => row === (modelOf ?? label)),
  );
  // Every candidate has the same number of trials.
  const trials = Math.ceil((planned.scenario.trials * candidates.length) / planned.candidates.length);
  return { ...planned, candidates, skippedRows, scenario: { ...planned.scenario, trials } };
}
