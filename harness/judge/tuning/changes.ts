/** Settings that differ from another one in a single value. */
import type { DetectorDefinition } from '../../base/detector.ts';
import type { Ms } from '../../base/model.ts';
import { loadDetector } from '../candidates/load.ts';
import { isWhole, short, writtenParams } from './grid.ts';
import type { DetectorSetting, ReplayTask } from './replay-input.ts';

/** Every setting that differs from today’s in a single value of the detector’s grid. */
export async function changesOf(
  task: ReplayTask,
  interval: Ms,
): Promise<{ task: ReplayTask; texts: Map<string, string> }> {
  const definition = await loadDetector(task);
  const variants = task.settings.flatMap((setting) =>
    Object.entries(definition.grid({ interval })).flatMap(([param, values]) =>
      (values as readonly unknown[])
        .map(short)
        .filter((value) => value !== short(setting.params[param]))
        .map((value) => variant(task, definition, setting, param, value)),
    ),
  );
  const settings = variants.flatMap((one) => one.task.settings);
  return {
    task: { ...task, together: false, intervals: false, settings },
    texts: new Map(variants.map((one) => [one.task.settings[0]!.spec, one.change])),
  };
}

/** For the parameter of a curve. Others move to the next value of their grid. */
const FACTORS = [0.8, 1.25] as const;

interface Variant {
  /** `threshold 8 → 10` */
  readonly change: string;
  readonly task: ReplayTask;
}

/** How sensitive a setting is: every parameter a little lower and a little higher. */
export async function around(task: ReplayTask, interval: Ms): Promise<Variant[]> {
  const definition = await loadDetector(task);
  const [setting] = task.settings;
  return Object.entries(definition.grid({ interval })).flatMap(([param, grid]) =>
    neighbours(definition, param, grid as readonly unknown[], setting!.params[param]).map((value) =>
      variant(task, definition, setting!, param, value),
    ),
  );
}

function neighbours(
  definition: DetectorDefinition,
  param: string,
  grid: readonly unknown[],
  value: unknown,
): unknown[] {
  if (typeof value !== 'number') return grid.filter((other) => other !== value);
  const numbers = grid
    .map(short)
    .filter((other) => typeof other === 'number' && other !== short(value)) as number[];
  if (param === definition.family?.param && value > 0) {
    const moved = FACTORS.map((factor) =>
      isWhole(definition, param)
        ? Math.max(1, Math.round(factor * value))
        : Number((factor * value).toPrecision(3)),
    );
    return moved.filter((other) => other !== value);
  }
  const below = numbers.filter((other) => other < value).sort((a, b) => b - a);
  const above = numbers.filter((other) => other > value).sort((a, b) => a - b);
  return [...below.slice(0, 1), ...above.slice(0, 1)];
}

function variant(
  { halves: _, ...task }: ReplayTask,
  definition: DetectorDefinition,
  { detector, spec, params }: DetectorSetting,
  param: string,
  value: unknown,
): Variant {
  const changed = { ...params, [param]: value };
  const text = (all: DetectorSetting['params']): string => String(writtenParams(definition, all)[param]);
  const settings = [{ detector, spec: specWith(spec, param, text(changed)), params: changed }];
  return {
    change: `${param} ${text({ ...params, [param]: short(params[param]) })} → ${text(changed)}`,
    task: { ...task, intervals: false, settings },
  };
}

/** Replaces one parameter in a setting as typed, or adds it. */
export function specWith(spec: string, param: string, value: string): string {
  const set = new RegExp(`([:,]${param}=)[^,]*`);
  if (set.test(spec)) return spec.replace(set, (_, name: string) => `${name}${value}`);
  return `${spec}${/=[^=]*$/.test(spec) ? ',' : ':'}${param}=${value}`;
}
