/** The setting that is used today, and the shorter and longer ones beside it. */
import type { Detector } from '../../base/detector.ts';
import type { Candidate, Ms } from '../../base/model.ts';
import { asWritten } from '../../base/util/params.ts';
import type { System, Values } from '../../catalogue/systems/model/define.ts';
import { parsedParams } from '../../catalogue/systems/model/modelled-detector.ts';
import { tunable } from '../../catalogue/systems/model/suggested-values.ts';
import { writeValue } from '../../catalogue/systems/settings/value.ts';
import { loadDetector } from '../candidates/load.ts';
import { namedCandidate } from '../candidates/resolve.ts';
import { valuesBeside } from '../tuning/answer.ts';

export interface WatchedSetting {
  /** Short, for tables and labels: `5s`, or `8` for a threshold. */
  readonly name: string;
  readonly isToday: boolean;
  /**
   * @param interval of the heartbeats (default: the nominal one)
   * @param phase of periodic checks, as for detectors
   */
  create(interval?: Ms, phase?: number): Detector;
}

export interface WatchedSettings {
  /** What the names are values of, such as `timeout`. */
  readonly param: string;
  /** From fast to slow. */
  readonly all: readonly WatchedSetting[];
}

const FLAG = 'flag --detector';
const EACH_SIDE = 2;

/**
 * The values that `tune` would compare, and that the system accepts.
 * @param eachSide so many shorter and longer ones
 */
export async function settingsOfSystem(
  system: System,
  today: Values,
  eachSide = EACH_SIDE,
): Promise<{ interval: Ms; settings: WatchedSettings }> {
  const options = valuesBeside(system, today);
  const at = options.indexOf(today);
  const near = options.slice(Math.max(0, at - eachSide), at + eachSide + 1);
  const [main = Object.keys(system.settings)[0]!] = tunable(system);
  const { interval, holder } = system.model(today);
  const all = near.map(async (values) => {
    const model = system.model(values);
    // the holder of a lease gives up before others notice
    const { use, ...own } = model.holder ?? model;
    const definition = await loadDetector({ detector: use });
    const params = parsedParams({ use, ...own });
    return {
      name: writeValue(system.settings[main]!, values[main]!),
      isToday: values === today,
      create: (_?: Ms, phase = 0) => definition.create(params, { interval: own.interval, phase }),
    };
  });
  return {
    interval: holder?.interval ?? interval,
    settings: { param: main, all: await Promise.all(all) },
  };
}

/** @param today as `--detector` takes it: `fixed:timeout=5s` or `phi` */
export async function settingsAround(today: string, interval: Ms): Promise<WatchedSettings> {
  return settingsBeside(await namedCandidate(today, interval, FLAG), interval);
}

export async function settingsBeside(
  candidate: Candidate,
  interval: Ms,
  eachSide = EACH_SIDE,
): Promise<WatchedSettings> {
  const definition = await loadDetector(candidate);
  const grid = definition.grid({ interval }) as Readonly<Record<string, readonly unknown[]>>;
  const numeric = Object.keys(grid).find((name) => typeof candidate.params[name] === 'number');
  const param = definition.family?.param ?? numeric ?? '';
  const current = candidate.params[param];
  const values = (grid[param] ?? []).filter((value) => typeof value === 'number');
  const near =
    typeof current === 'number'
      ? [
          ...values.filter((value) => value < current).slice(-eachSide),
          current,
          ...values.filter((value) => value > current).slice(0, eachSide),
        ]
      : [current];
  const all = near.map((value) => {
    const params = param === '' ? candidate.params : { ...candidate.params, [param]: value };
    return {
      name: String(asWritten(definition.params, params)[param] ?? candidate.label),
      isToday: value === current,
      create: (own = interval, phase = 0) => definition.create(params, { interval: own, phase }),
    };
  });
  return { param, all };
}
