/** Gives a complete trace the plan of a scenario that differs only in its number of trials. */
import { existsSync, renameSync, rmSync } from 'node:fs';
import type { PlannedScenario } from '../base/model/planned-scenario.ts';
import { ScenarioTraceReader, ScenarioTraceWriter, scenarioTracePath } from './run-traces.ts';

/**
 * Writes the trials anew, so that the file has the bytes that `planned` would have written. An unfinished
 * trace stays as it is.
 * @param run the run directory
 */
export function replaceTracePlan(run: string, planned: PlannedScenario): void {
  const path = scenarioTracePath(run, planned.id);
  if (!existsSync(path)) return;
  const original = `${path}.original`;
  renameSync(path, original);
  try {
    const reader = new ScenarioTraceReader(original);
    const writer = ScenarioTraceWriter.create(run, planned, reader.run.engine);
    for (const trial of reader.trials()) writer.add(trial);
    if (reader.earlyStop) writer.endEarly(reader.earlyStop);
    writer.finish();
  } catch (error) {
    renameSync(original, path);
    throw error;
  }
  rmSync(original);
}
