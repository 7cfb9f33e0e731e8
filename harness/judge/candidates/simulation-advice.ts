/** Tells the user how to simulate the model of a real system, with the system's real timeouts. */
import type { Ms } from '../../base/model.ts';
import type { UnreadInputOptions } from '../../base/unread.ts';
import { quoteShellArgument } from '../../base/util/escape.ts';
import { formatDurationExact } from '../../base/util/format-time.ts';
import { hasModel } from '../../catalogue/systems/model/missing.ts';
import { formatSystemSpec } from '../../catalogue/systems/model/parse-spec.ts';
import { resolveStartableSystemSpec } from '../../catalogue/systems/run/shared/startable.ts';
import { loadSystemWithCurrentValues } from '../../catalogue/systems/settings/current.ts';
import { SYSTEM_MODEL_PREFIX } from './lineups.ts';

/**
 * Formats the flags that simulate models at their own heartbeat interval. At any other interval, a model's
 * timeouts would be scaled, but the scenario's pauses and delays would not.
 * @param specs the systems, in the syntax of `--system`
 */
export function formatModelSimulationFlags(specs: readonly string[], interval: Ms): string {
  const detectors = specs.map((spec) => `-d ${quoteShellArgument(SYSTEM_MODEL_PREFIX + spec)}`);
  return `--simulate --interval ${formatDurationExact(interval)} ${[...new Set(detectors)].join(' ')}`;
}

/**
 * Returns the fix for an attempt to simulate real systems. `-d` knows neither versions nor settings files, so
 * the fix omits the former and spells out the values of the latter.
 * @param specs the systems, in the syntax of `--system` and without sweeps
 * @param settings the path of their settings file
 */
export async function suggestModelSimulation(
  specs: readonly string[],
  settings: string | undefined,
  options: { readonly folder: string; readonly reading: UnreadInputOptions },
): Promise<string> {
  const specsByInterval = new Map<Ms, string[]>();
  for (const spec of specs) {
    const { system: written } = resolveStartableSystemSpec(spec);
    const { name, system, today } = await loadSystemWithCurrentValues(written, settings, options);
    if (!hasModel(system)) return `run it in real time, because ${name} has no model to simulate`;
    const { interval } = system.model(today);
    const modelSpec = formatSystemSpec(written.replace(/:[^:=]+=.*$/, ''), system, today);
    specsByInterval.set(interval, [...(specsByInterval.get(interval) ?? []), modelSpec]);
  }
  const runs = [...specsByInterval].map(([interval, models]) => formatModelSimulationFlags(models, interval));
  return runs.length === 1
    ? `run its model instead: ${runs[0]}`
    : `run the models instead, once for each heartbeat interval: ${runs.join('; ')}`;
}
