/** The settings in use today, and the heartbeats on which they are judged and compared with others. */
import type { Ms } from '../../base/model.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { type System, settingNamed } from '../../catalogue/systems/model/define.ts';
import { findSystem } from '../../catalogue/systems/model/load.ts';
import { tunable } from '../../catalogue/systems/model/suggested-values.ts';
import { type SystemInUse, systemToday } from '../../catalogue/systems/settings/current.ts';
import { overTcp } from '../../trace/over-tcp.ts';
import type { Trace } from '../../trace/trace.ts';
import { combinations, SYSTEM } from '../candidates/lineups.ts';
import { parseDetector } from '../candidates/parse.ts';
import type { DetectorInput } from '../candidates/resolve.ts';
import { type ReplayRequest, typedDetectors } from './grid.ts';
import { prepareReplay, type ReplayInput, type ReplayOptions } from './replay-input.ts';
import { SystemRecording } from './system-replay.ts';
import { thinningFor } from './thinning.ts';

export interface NamedTrace {
  /** As typed. */
  readonly file: string;
  readonly trace: Trace;
}

/**
 * @param from as people name them: detectors, and systems as for `--system`
 * @param recorded the heartbeat interval of each recording
 */
export async function settingsInUse(
  from: readonly DetectorInput[],
  folder: string,
  recorded: readonly Ms[] = [],
): Promise<Pick<ReplayRequest, 'from' | 'systems'>> {
  const isShown = ({ system, today }: SystemInUse): boolean =>
    tunable(system).length > 0 &&
    recorded.every((interval) => thinningFor(system.model(today).interval, interval) !== undefined);
  const detectors: DetectorInput[] = [];
  const systems: SystemInUse[] = [];
  for (const one of from) {
    const names = (await systemsIn(one, folder)) ?? [];
    const own = names.map(async (name) => ({
      ...(await systemToday(name, undefined, { folder, where: 'flag --from' })),
      name,
    }));
    const found = await Promise.all(own);
    // the model of a system is a detector too, and fits any recording
    if (found.length > 0 && found.every(isShown)) systems.push(...found);
    else detectors.push(one);
  }
  return { from: typedDetectors(detectors, folder), systems };
}

/** As `--system` takes them, one for each combination of values. Undefined if it is a detector: the model with other parameters. */
async function systemsIn(given: DetectorInput, folder: string): Promise<string[] | undefined> {
  if (typeof given !== 'string' || !given.startsWith(SYSTEM)) return undefined;
  const written = given.slice(SYSTEM.length);
  const spec = parseDetector(given);
  const name = spec.use.slice(SYSTEM.length);
  const found = await findSystem(name, folder);
  if ('message' in found) return [written];
  const isSetting = (key: string): boolean => settingNamed(found.system, key) !== undefined;
  if (!Object.keys({ ...spec.with, ...spec.grid }).every(isSetting)) return undefined;
  if (Object.keys(spec.grid).length === 0) return [written];
  return combinations(spec).map((values) => {
    const all = Object.entries(values).map(([key, value]) => `${key}=${String(value)}`);
    return `${name}:${all.join(',')}`;
  });
}

/** The recording as the system would have received it. Throws if none can judge its settings. */
export function recordingFor(
  { name, system }: SystemInUse,
  { trace, file }: NamedTrace,
  options: Pick<ReplayOptions, 'warmup' | 'shares'>,
): SystemRecording {
  if (tunable(system).length === 0) throw nothingToCompare(name, system);
  return new SystemRecording(system.transport === 'stream' ? overTcp(trace) : trace, file, options);
}

function nothingToCompare(name: string, { title, redelivery }: System): FlatlineError {
  const why =
    redelivery === undefined
      ? `flatline has no other values to compare for ${title}`
      : `a trace cannot evaluate ${redelivery} of ${title}: only task duration matters`;
  return new FlatlineError('unsupported', why, {
    where: 'flag --system',
    fix: `evaluate the settings without a trace: flatline tune --system ${name}`,
  });
}

export interface Heartbeats {
  /** For detectors. */
  readonly input: ReplayInput;
  /** It has every so many heartbeats of the trace. */
  readonly every: number;
  /** For each system in use. */
  readonly recordings: readonly SystemRecording[];
}

/** If a system is all that is in use, detectors get the heartbeats that it would have received, and all of them otherwise. */
export function heartbeatsFor(
  { systems, from, interval, warmup, shares }: ReplayRequest,
  { trace, file }: NamedTrace,
): Heartbeats {
  const about = { ...trace.about, interval: interval ?? trace.about.interval };
  const source = { file, trace: { ...trace, about } };
  const recordings = systems.map((one) => recordingFor(one, source, { warmup, shares }));
  const [alone] = systems.length === 1 && from.length === 0 ? systems : [];
  if (!alone) return { input: prepareReplay(source.trace, file, { warmup, shares }), every: 1, recordings };
  const own = alone.system.model(alone.today).interval;
  return { input: recordings[0]!.input(own), every: recordings[0]!.every(own)!, recordings };
}
