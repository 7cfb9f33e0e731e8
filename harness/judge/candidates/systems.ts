/** Turns real systems, such as `system:akka`, into the detectors that model them. */
import type { Ms } from '../../base/model.ts';
import { type ErrorDetails, messageOf } from '../../base/util/errors.ts';
import { defaultsOf, type System, settingNamed, type Values } from '../../catalogue/systems/model/define.ts';
import { findSystem } from '../../catalogue/systems/model/load.ts';
import { scaledParams } from '../../catalogue/systems/model/modelled-detector.ts';
import { readValue } from '../../catalogue/systems/settings/check.ts';
import { type CandidateSpec, combinations, SYSTEM } from './lineups.ts';

interface SystemCandidate {
  /** Without settings of the system, which are in the label. */
  readonly written: CandidateSpec;
  readonly spec: CandidateSpec & { readonly label: string };
  /** The names of all its settings, for messages. */
  readonly settings: readonly string[];
}

interface SystemProblem {
  readonly message: string;
  readonly key?: string;
  readonly error?: ErrorDetails;
}

/**
 * One candidate for each combination of the system's own settings. If the heartbeat interval differs from that of the system, all
 * durations are scaled by the same factor, so the timeout stays the same number of intervals. `scale: 1` keeps the original durations.
 */
export async function systemCandidates(
  spec: CandidateSpec,
  interval: Ms,
  folder: string,
): Promise<SystemCandidate[] | SystemProblem> {
  const found = await findSystem(spec.use.slice(SYSTEM.length), folder);
  if ('message' in found) {
    const { message, error } = found;
    return error.code === 'unknown-name' ? { message } : { message, error };
  }
  const { system } = found;
  const { scale, ...params } = spec.with;
  if (scale !== undefined && !(typeof scale === 'number' && scale > 0))
    return { message: `expected a number above 0, not "${String(scale)}"`, key: 'scale' };
  const [settings, others] = split(system, params);
  const [settingsGrid, othersGrid] = split(system, spec.grid);
  const written = { ...spec, with: others, grid: othersGrid };
  const candidates: SystemCandidate[] = [];
  for (const own of combinations({ with: settings, grid: settingsGrid })) {
    const read = valuesOf(system, own);
    if ('message' in read) return read;
    const model = system.model(read.values);
    const factor = scale ?? interval / model.interval;
    const label = [
      spec.use,
      ...(factor === 1 ? [] : [`×${scale ?? Number(factor.toPrecision(3))}`]),
      ...Object.entries(own).map(([name, value]) => `${name}=${String(value)}`),
    ].join(' ');
    const all = { ...scaledParams(model, factor), ...others };
    const known = Object.keys(system.settings);
    candidates.push({ written, spec: { ...written, use: model.use, with: all, label }, settings: known });
  }
  return candidates;
}

/** The system's own settings, and parameters of its detector. */
function split<T>(
  system: System,
  params: Readonly<Record<string, T>>,
): [Record<string, T>, Record<string, T>] {
  const { settings = [], others = [] } = Object.groupBy(Object.entries(params), ([name]) =>
    settingNamed(system, name) === undefined ? 'others' : 'settings',
  );
  return [Object.fromEntries(settings), Object.fromEntries(others)];
}

export function valuesOf(
  system: System,
  written: Readonly<Record<string, unknown>>,
): { readonly values: Values } | SystemProblem {
  const values: Record<string, number> = { ...defaultsOf(system) };
  for (const [key, value] of Object.entries(written)) {
    const name = settingNamed(system, key)!;
    try {
      values[name] = readValue(system, name, String(value), { code: 'invalid-value', where: name });
    } catch (error) {
      return { message: messageOf(error).replace(`${name} `, ''), key };
    }
  }
  const problem = system.problem?.(values);
  return problem === undefined ? { values } : { message: problem };
}
