/** Tells the user how to simulate the model of a real system, with the system's real timeouts. */
import type { Ms } from '../../base/model/cluster.ts';
import { quoteShellArgument } from '../../base/platform/quoting.ts';
import type { UnreadInputOptions } from '../../base/unread.ts';
import { formatDurationExact } from '../../base/util/format-time.ts';
import { MINUTE } from '../../base/util/units.ts';
import type { System } from '../../catalogue/systems/model/define.ts';
import { hasModel } from '../../catalogue/systems/model/missing.ts';
import { formatSystemSpec } from '../../catalogue/systems/model/parse-spec.ts';
import { resolveStartableSystemSpec } from '../../catalogue/systems/run/shared/startable.ts';
import { loadSystemWithCurrentValues } from '../../catalogue/systems/settings/current.ts';
import { SYSTEM_MODEL_PREFIX } from '../loading/lineups.ts';

/**
 * The longest heartbeat interval for which a simulation is suggested. The standard scenarios last up to 112
 * intervals, and a trial may last 24 hours.
 */
const MAX_SIMULATED_INTERVAL_MS: Ms = 10 * MINUTE;

/** A system with the values of its settings. */
export interface ConfiguredSystem {
  /** The system in the syntax of `--system`, without a version or a sweep. */
  readonly written: string;
  readonly system: System;
  readonly values: Readonly<Record<string, number>>;
}

/**
 * Returns the fix for an attempt to simulate real systems.
 * @param specs the systems, in the syntax of `--system` and without sweeps
 * @param settings the path of their settings file
 */
export async function suggestModelSimulation(
  specs: readonly string[],
  settings: string | undefined,
  options: { readonly folder: string; readonly reading: UnreadInputOptions },
): Promise<string> {
  const configured: ConfiguredSystem[] = [];
  for (const spec of specs) {
    const { system: written } = resolveStartableSystemSpec(spec);
    const { name, system, today } = await loadSystemWithCurrentValues(written, settings, options);
    if (!hasModel(system)) return `run it in real time, because ${name} has no model to simulate`;
    configured.push({ written, system, values: today });
  }
  return formatModelAdvice(configured);
}

/**
 * Says how to simulate models at their own heartbeat interval. At any other interval, a model's timeouts
 * would be scaled, but the scenario's pauses and delays would not. `-d` knows no settings files, so the advice
 * spells out their values.
 * @param configured systems that all have a model
 */
export function formatModelAdvice(configured: readonly ConfiguredSystem[]): string {
  const models = configured.map(({ written, system, values }) => ({
    interval: system.model(values).interval,
    spec: quoteShellArgument(
      SYSTEM_MODEL_PREFIX + formatSystemSpec(written.replace(/:[^:=]+=.*$/, ''), system, values),
    ),
  }));
  const tooSlow = models.find(({ interval }) => interval > MAX_SIMULATED_INTERVAL_MS);
  if (tooSlow)
    return `its heartbeats are too far apart to simulate, so compute its detection time instead: flatline explain ${tooSlow.spec}`;

  const runs = [...Map.groupBy(models, ({ interval }) => interval)].map(([interval, sameInterval]) => {
    const detectors = new Set(sameInterval.map(({ spec }) => `-d ${spec}`));
    return `--simulate --interval ${formatDurationExact(interval)} ${[...detectors].join(' ')}`;
  });
  return runs.length === 1
    ? `run its model instead: ${runs[0]}`
    : `run the models instead, once for each heartbeat interval: ${runs.join('; ')}`;
}
