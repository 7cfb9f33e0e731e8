/** Turns detectors as typed into settings to try. */
import * as z from 'zod';
import { wrappers } from '../../../detectors/wrappers/index.ts';
import { asWrapped, type DetectorDefinition } from '../../base/detector.ts';
import type { Candidate, Ms } from '../../base/model.ts';
import { oncePer } from '../../base/stats/once.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { formatDurationExact } from '../../base/util/format-time.ts';
import { asWritten } from '../../base/util/params.ts';
import { type Problem, typedProblem } from '../../base/util/problems.ts';
import { problemLines } from '../../base/util/text.ts';
import type { SystemInUse } from '../../catalogue/systems/settings/current.ts';
import { type CandidateSpec, expandLineup, SYSTEM } from '../candidates/lineups.ts';
import { loadDetector } from '../candidates/load.ts';
import {
  type DetectorInput,
  parseDetectors,
  rejectBrokenFiles,
  resolveCandidates,
} from '../candidates/resolve.ts';
import type { PoolOptions } from './pool.ts';
import type { DetectorSetting, ReplayOptions, ReplayTask } from './replay-input.ts';
import type { DetectorCurve, SettingResult } from './result.ts';

/** A detector as typed on the command line. */
export interface TypedDetector {
  readonly use: CandidateSpec;
  readonly written: string;
}

export function typedDetectors(given: readonly DetectorInput[], folder: string): TypedDetector[] {
  const { uses, written } = parseDetectors(given, folder);
  return uses.map((use, i) => ({ use, written: written[i]! }));
}

export interface ReplayRequest extends ReplayOptions, PoolOptions {
  readonly detectors: readonly TypedDetector[];
  /** Detectors in use today. */
  readonly from: readonly TypedDetector[];
  /** Real systems in use today. */
  readonly systems: readonly SystemInUse[];
  /** Minimum number of points per curve. */
  readonly thresholds: number;
  /** Paths of detector files are relative to this folder. */
  readonly folder: string;
}

/** Settings that form one curve. */
interface SettingGrid {
  readonly title: string;
  readonly setting: string;
  readonly param?: string;
  readonly tasks: readonly ReplayTask[];
}

/** All settings to try of these detectors. Throws one error with all problems. */
export async function gridsFor(
  named: readonly TypedDetector[],
  { folder, thresholds }: Pick<ReplayRequest, 'folder' | 'thresholds'>,
  interval: Ms,
): Promise<SettingGrid[]> {
  return collect(
    named.flatMap(({ use, written }) =>
      expandLineup(use, interval).map((member) => ({
        written,
        found: gridsOf(member, interval, folder, thresholds),
      })),
    ),
  );
}

/** The settings as typed, each with intervals. Throws one error with all problems. */
export async function settingsFor(
  named: readonly TypedDetector[],
  { folder }: Pick<ReplayRequest, 'folder'>,
  interval: Ms,
): Promise<ReplayTask[]> {
  return collect(
    named.map(({ use, written }) => ({ written, found: exactSettings(use, written, interval, folder) })),
  );
}

async function collect<T>(
  pending: readonly { written: string; found: Promise<{ results: T[]; problems: Problem[] }> }[],
): Promise<T[]> {
  const messages: string[] = [];
  const all: T[] = [];
  for (const { written, found } of pending) {
    const { results, problems } = await found;
    all.push(...results);
    rejectBrokenFiles(problems, 'detectors');
    messages.push(...problems.map((problem) => typedProblem(problem, [written])));
  }
  if (messages.length === 0) return all;
  const fix = 'run flatline list detectors or flatline list systems to see all names';
  throw new FlatlineError('invalid-value', problemLines(messages), { where: 'detectors', fix });
}

async function exactSettings(
  use: CandidateSpec,
  written: string,
  interval: Ms,
  folder: string,
): Promise<{ results: ReplayTask[]; problems: Problem[] }> {
  const { candidates, problems } = await resolveCandidates([use], interval, folder);
  const results = candidates.map(
    ({ label, detector, file, params }): ReplayTask => ({
      detector,
      ...(file && { file }),
      together: false,
      intervals: true,
      settings: [{ detector, spec: candidates.length === 1 ? written : label, params }],
    }),
  );
  return { results, problems };
}

/** Splits settings that are replayed one by one, so that threads share the work. */
const REPLAYS_PER_TASK = 8;

type Params = Readonly<Record<string, unknown>>;

/** @param thresholds minimum number of points per curve, if the detector has a curve */
async function gridsOf(
  use: CandidateSpec,
  interval: Ms,
  folder: string,
  thresholds: number,
): Promise<{ results: SettingGrid[]; problems: Problem[] }> {
  const { candidates, problems } = await resolveCandidates([use], interval, folder);
  const [first] = candidates;
  if (problems.length > 0 || !first) return { results: [], problems };
  const definition = asWrapped(await loadDetector(first), first.params, wrappers);
  const { family } = definition;
  const given = axesOf(use, definition, candidates, interval);
  const axes = first.file === undefined || family ? given : withMore(given, use, definition, thresholds);
  const varied = family && axes.has(family.param) ? family.param : undefined;
  const others = [...axes].filter(([param]) => param !== varied);
  const chosen = [...Object.keys(use.with), ...others.map(([param]) => param)];
  const written = (params: Params, names: readonly string[], between: string): string => {
    const texts = writtenParams(definition, params);
    return names
      .filter((name) => name in texts)
      .map((name) => `${name}=${texts[name]}`)
      .join(between);
  };
  const specOf = (params: Params, names: readonly string[]): string =>
    [use.use, written(params, names, ',')].filter(Boolean).join(':');
  const setting = (params: Params, names: readonly string[]): DetectorSetting => ({
    detector: first.detector,
    spec: specOf(params, names),
    params,
  });
  const task = (together: boolean, settings: readonly DetectorSetting[]): ReplayTask => ({
    detector: first.detector,
    ...(first.file && { file: first.file }),
    together,
    intervals: false,
    settings,
  });
  const named = (names: readonly string[], params: Params) => ({
    title: definition.title,
    setting: written(params, names, ' '),
  });
  const combinations = combined(first.params, others);
  if (varied === undefined) {
    const settings = combinations.map((params) => setting(params, chosen));
    const tasks = chunks(settings, REPLAYS_PER_TASK).map((part) => task(false, part));
    return { results: [{ ...named(Object.keys(use.with), first.params), tasks }], problems };
  }
  const values =
    varied in use.grid
      ? axes.get(varied)!
      : dense(axes.get(varied)! as number[], thresholds, isWhole(definition, varied));
  const marginOf = ({ params }: DetectorSetting): number => family!.margin({ ...params }, { interval });
  const results = combinations.map((params) => {
    const settings = values
      .map((value) => setting({ ...params, [varied]: value }, [varied, ...chosen]))
      .sort((a, b) => marginOf(a) - marginOf(b));
    return { ...named(chosen, params), param: varied, tasks: [task(true, settings)] };
  });
  return { results, problems };
}

/** Parameters to vary, with their values: those typed, or else the detector's own grid. Systems have none. */
function axesOf(
  use: CandidateSpec,
  definition: DetectorDefinition,
  candidates: readonly Candidate[],
  interval: Ms,
): Map<string, readonly unknown[]> {
  const axes = new Map<string, readonly unknown[]>();
  if (use.use.startsWith(SYSTEM)) return axes;
  for (const [param, values] of Object.entries(definition.grid({ interval }))) {
    if (!(param in use.with) && values) axes.set(param, values.map(short));
  }
  for (const param of Object.keys(use.grid)) {
    axes.set(param, [...new Set(candidates.map(({ params }) => params[param]))]);
  }
  return axes;
}

/** Detectors of users have no curve at once, but as many settings as others. Those that somebody typed stay alone. */
function withMore(
  axes: ReadonlyMap<string, readonly unknown[]>,
  { grid }: CandidateSpec,
  definition: DetectorDefinition,
  count: number,
): ReadonlyMap<string, readonly unknown[]> {
  const isNumeric = (values: readonly unknown[]): boolean =>
    values.every((value) => typeof value === 'number');
  const [param, values] = [...axes].find(([name, all]) => !(name in grid) && isNumeric(all)) ?? [];
  if (param === undefined) return axes;
  const others = [...axes].reduce(
    (product, [name, all]) => (name === param ? product : product * all.length),
    1,
  );
  const more = dense(values as number[], Math.max(2, Math.ceil(count / others)), isWhole(definition, param));
  const valid = more.filter((value) => values!.includes(value) || accepts(definition, param, value));
  return new Map(axes).set(param, valid);
}

/** Whether the parameter can have this value, if all others have their defaults. */
function accepts({ params }: DetectorDefinition, param: string, value: number): boolean {
  return params.safeParse(asWritten(params, { [param]: value })).success;
}

function combined(base: Params, axes: readonly [string, readonly unknown[]][]): Params[] {
  let list: Params[] = [base];
  for (const [param, values] of axes) {
    list = list.flatMap((params) => values.map((value) => ({ ...params, [param]: value })));
  }
  return list;
}

/** Adds at least `count` values between the lowest and the highest, evenly spaced on a log scale. */
function dense(grid: readonly number[], count: number, whole: boolean): number[] {
  const positive = grid.filter((value) => value > 0);
  const low = Math.min(...positive);
  const high = Math.max(...positive);
  if (!(low < high)) return [...grid];
  const more = Array.from({ length: count }, (_, i) => low * (high / low) ** (i / (count - 1)));
  return [
    ...new Set([...grid, ...more.map((value) => (whole ? Math.round(value) : (short(value) as number)))]),
  ].sort((a, b) => a - b);
}

/** Rounds to three digits, which keeps settings readable. */
export function short(value: unknown): unknown {
  return typeof value === 'number' ? Number(value.toPrecision(3)) : value;
}

function chunks<T>(items: readonly T[], size: number): T[][] {
  return Array.from({ length: Math.ceil(items.length / size) }, (_, i) =>
    items.slice(i * size, (i + 1) * size),
  );
}

export function curvesOf(
  grids: readonly SettingGrid[],
  found: ReadonlyMap<ReplayTask, readonly SettingResult[]>,
): DetectorCurve[] {
  return grids.map(({ title, setting, param, tasks }) => ({
    detector: tasks[0]!.detector,
    title,
    setting,
    ...(param && { param }),
    points: tasks.flatMap((task) => found.get(task)!),
  }));
}

// Parameters as text that `--detector` and scenario files accept.

type Written = string | number | boolean;

export function writtenParams(
  { params: schema }: Pick<DetectorDefinition, 'params'>,
  params: Readonly<Record<string, unknown>>,
): Record<string, Written> {
  const all = propertiesOf(schema);
  const given = Object.entries(params).filter(([, value]) => value !== undefined);
  return Object.fromEntries(given.map(([name, value]) => [name, writtenValue(value, all.get(name)?.unit)]));
}

export function isWhole({ params: schema }: Pick<DetectorDefinition, 'params'>, param: string): boolean {
  return propertiesOf(schema).get(param)?.type === 'integer';
}

interface Property {
  readonly unit?: unknown;
  readonly type?: unknown;
}

/** One detector has thousands of settings. */
const propertiesOf = oncePer((schema: DetectorDefinition['params']): Map<string, Property> => {
  const { properties = {} } = z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any' });
  return new Map(Object.entries(properties) as [string, Property][]);
});

function writtenValue(value: unknown, unit: unknown): Written {
  if (typeof value === 'object') {
    const { keep, limit = 0 } = value as Policy;
    return {
      all: 'keep',
      unsuspected: 'skip-if-suspected',
      below: `drop-above:${formatDurationExact(limit)}`,
      clamped: `clamp:${formatDurationExact(limit)}`,
    }[keep];
  }
  if (unit === 'ms') return formatDurationExact(value as number);
  if (unit === '%') return `${Number((100 * (value as number)).toPrecision(12))}%`;
  return value as Written;
}

/** The parameter `samples`, the only one that is neither text nor number. */
type Policy = { readonly keep: 'all' | 'unsuspected' | 'below' | 'clamped'; readonly limit?: Ms };
