/** Expands the detectors that the user named into grids of configurations to replay. */
import { detectorWrappers } from '../../../../detectors/wrappers/index.ts';
import { type DetectorDefinition, dropFamilyIfWrapped } from '../../../base/detector.ts';
import type { Candidate } from '../../../base/model/candidate.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import { toScenarioParamSyntax } from '../../../base/util/params.ts';
import { formatDetectorFlagProblem, type ValidationProblem } from '../../../base/util/problems.ts';
import { formatProblemList } from '../../../base/util/text.ts';
import type { SystemWithCurrentValues } from '../../../catalogue/systems/settings/current.ts';
import { formatWrittenParams } from '../../../judge/candidates/label.ts';
import {
  type CandidateSpec,
  countConfigurations,
  expandDetectorPreset,
} from '../../../judge/candidates/lineups.ts';
import { loadDetector } from '../../../judge/candidates/load.ts';
import {
  formatDetectorParamValues,
  isIntegerParameter,
  readDetectorGrid,
  roundToThreeDigits,
} from '../../../judge/candidates/param-values.ts';
import {
  type DetectorInput,
  parseDetectorInputs,
  rejectUnloadableDetectorFiles,
  resolveCandidates,
} from '../../../judge/candidates/resolve.ts';
import { assignBareValues } from '../../../judge/candidates/shorthands.ts';
import type { ReplayPoolOptions } from '../../../judge/tuning/pool-options.ts';
import type {
  DetectorConfigurationToReplay,
  ReplayOptions,
  ReplayTask,
} from '../../../judge/tuning/replay-input.ts';
import { REPLAY_RUN, rejectUnfitModel } from '../../../judge/tuning/replayed-models.ts';
import type { ConfigurationReplayResult, DetectorCurve } from '../../../judge/tuning/result.ts';

/** A detector argument from the command line, both parsed and as the user wrote it. */
export interface DetectorArgument {
  readonly use: CandidateSpec;
  readonly written: string;
}

export function parseDetectorArguments(given: readonly DetectorInput[], folder: string): DetectorArgument[] {
  const { uses, written } = parseDetectorInputs(given, folder);
  return uses.map((use, i) => ({ use, written: written[i]! }));
}

export interface DetectorReplayRequest extends ReplayOptions, ReplayPoolOptions {
  readonly detectors: readonly DetectorArgument[];
  /** The detectors that are currently in use (`--from`). */
  readonly from: readonly DetectorArgument[];
  /** The real systems that are currently in use. */
  readonly systems: readonly SystemWithCurrentValues[];
  /** The minimum number of points per curve. */
  readonly thresholds: number;
  /** The directory against which the paths of detector files are resolved. */
  readonly folder: string;
}

/** The configurations that form one trade-off curve. */
export interface SettingGrid {
  /** The detector argument, or the member of a preset, that the grid belongs to. */
  readonly use: CandidateSpec;
  readonly title: string;
  readonly setting: string;
  readonly param?: string;
  readonly tasks: readonly ReplayTask[];
}

/** Expands each detector into all configurations to replay. Throws a single error that lists all problems. */
export async function buildConfigurationGrids(
  named: readonly DetectorArgument[],
  { folder, thresholds }: Pick<DetectorReplayRequest, 'folder' | 'thresholds'>,
  interval: Ms,
): Promise<SettingGrid[]> {
  return collectOrThrow(
    named.flatMap(({ use, written }) =>
      expandDetectorPreset(use, interval).map((member) => ({
        written,
        found: expandDetector(member, interval, folder, thresholds),
      })),
    ),
  );
}

/**
 * Creates replay tasks, with confidence intervals, for exactly the configurations that the user specified.
 * Throws a single error that lists all problems.
 */
export async function buildExactReplayTasks(
  named: readonly DetectorArgument[],
  { folder }: Pick<DetectorReplayRequest, 'folder'>,
  interval: Ms,
): Promise<ReplayTask[]> {
  return collectOrThrow(
    named.map(({ use, written }) => ({ written, found: createExactTasks(use, written, interval, folder) })),
  );
}

async function resolveForReplay(spec: CandidateSpec, interval: Ms, folder: string) {
  const resolved = await resolveCandidates([spec], interval, folder, undefined, REPLAY_RUN);
  for (const candidate of resolved.candidates) rejectUnfitModel(candidate, interval, 'the replayed trace');
  return resolved;
}

async function collectOrThrow<T>(
  pending: readonly { written: string; found: Promise<{ results: T[]; problems: ValidationProblem[] }> }[],
): Promise<T[]> {
  const messages: string[] = [];
  const collected: T[] = [];
  for (const { written, found } of pending) {
    const { results, problems } = await found;
    collected.push(...results);
    rejectUnloadableDetectorFiles(problems, 'detectors');
    messages.push(...problems.map((problem) => formatDetectorFlagProblem(problem, [written])));
  }
  if (messages.length === 0) return collected;
  const fix = 'run flatline list detectors or flatline list systems to see all names';
  throw new FlatlineError('invalid-value', formatProblemList(messages), { where: 'detectors', fix });
}

async function createExactTasks(
  use: CandidateSpec,
  written: string,
  interval: Ms,
  folder: string,
): Promise<{ results: ReplayTask[]; problems: ValidationProblem[] }> {
  const { candidates, problems } = await resolveForReplay(use, interval, folder);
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

/**
 * Configurations that are replayed individually are split into tasks of this size, so that threads share the
 * work.
 */
const MAX_REPLAYS_PER_TASK = 8;

/** The model of a system has only the configurations that the user wrote. */
function buildModelGrid(use: CandidateSpec, title: string, models: readonly Candidate[]): SettingGrid {
  const tasks = models.map(({ detector, params, writtenParams, scale }): ReplayTask => {
    const written = formatWrittenParams({
      ...writtenParams,
      ...(scale !== undefined && { scale: String(scale) }),
    });
    const spec = [use.use, written.join(',')].filter(Boolean).join(':');
    return { detector, together: false, intervals: false, settings: [{ detector, spec, params }] };
  });
  return { use, title, setting: '', tasks };
}

type Params = Readonly<Record<string, unknown>>;

/** The most combinations of one detector's parameters, each of which is a replay of the whole trace. */
export const MAX_GRID_COMBINATIONS = 10_000;

/**
 * Expands one detector into its grids of configurations.
 * @param minPoints the minimum number of points per curve, if the detector has a curve
 */
async function expandDetector(
  spec: CandidateSpec,
  interval: Ms,
  directory: string,
  minPoints: number,
): Promise<{ results: SettingGrid[]; problems: ValidationProblem[] }> {
  const { candidates, problems } = await resolveForReplay(spec, interval, directory);
  const [first] = candidates;
  if (problems.length > 0 || !first) return { results: [], problems };
  const loaded = await loadDetector(first);
  if (first.modelledSystem !== undefined)
    return { results: [buildModelGrid(spec, loaded.title, candidates)], problems };
  const use = assignBareValues(spec, loaded);
  const definition = dropFamilyIfWrapped(loaded, first.params, detectorWrappers);
  const { family } = definition;
  const given = listAxes(use, definition, candidates, interval);
  const axes =
    first.file === undefined || family ? given : densifyFirstAxis(given, use, definition, minPoints);
  const varied = family && axes.has(family.param) ? family.param : undefined;
  const others = [...axes].filter(([param]) => param !== varied);
  const chosen = [...Object.keys(use.with), ...others.map(([param]) => param)];
  const formatParams = (params: Params, names: readonly string[], separator: string): string => {
    const texts = formatDetectorParamValues(definition, params);
    return names
      .filter((name) => name in texts)
      .map((name) => `${name}=${texts[name]}`)
      .join(separator);
  };
  const formatSpec = (params: Params, names: readonly string[]): string =>
    [use.use, formatParams(params, names, ',')].filter(Boolean).join(':');
  const setting = (params: Params, names: readonly string[]): DetectorConfigurationToReplay => ({
    detector: first.detector,
    spec: formatSpec(params, names),
    params,
  });
  const task = (together: boolean, settings: readonly DetectorConfigurationToReplay[]): ReplayTask => ({
    detector: first.detector,
    ...(first.file && { file: first.file }),
    together,
    intervals: false,
    settings,
  });
  const named = (names: readonly string[], params: Params) => ({
    use,
    title: definition.title,
    setting: formatParams(params, names, ' '),
  });
  const count = countConfigurations([{ grid: Object.fromEntries(others) }]);
  if (count > MAX_GRID_COMBINATIONS)
    throw new FlatlineError(
      'too-large',
      `the grid of ${use.use} has ${count} combinations (maximum: ${MAX_GRID_COMBINATIONS})`,
      { fix: 'list fewer values in its `grid`, or set some parameters to one value' },
    );
  const combinations = cartesianProduct(first.params, others);
  if (varied === undefined) {
    const settings = combinations.map((params) => setting(params, chosen));
    const tasks = chunks(settings, MAX_REPLAYS_PER_TASK).map((part) => task(false, part));
    return { results: [{ ...named(Object.keys(use.with), first.params), tasks }], problems };
  }
  const values =
    varied in use.grid
      ? axes.get(varied)!
      : densify(axes.get(varied)! as number[], minPoints, isIntegerParameter(definition, varied));
  const marginOf = ({ params }: DetectorConfigurationToReplay): number =>
    family!.margin({ ...params }, { interval });
  const results = combinations.map((params) => {
    const settings = values
      .map((value) => setting({ ...params, [varied]: value }, [varied, ...chosen]))
      .sort((a, b) => marginOf(a) - marginOf(b));
    return { ...named(chosen, params), param: varied, tasks: [task(true, settings)] };
  });
  return { results, problems };
}

/**
 * Returns the parameters to vary and their values: the user's sweep, or else the detector's own grid. The
 * model of a system has no parameters to vary.
 */
function listAxes(
  use: CandidateSpec,
  definition: DetectorDefinition,
  candidates: readonly Candidate[],
  interval: Ms,
): Map<string, readonly unknown[]> {
  const axes = new Map<string, readonly unknown[]>();
  for (const [param, values] of Object.entries(readDetectorGrid(definition, interval))) {
    if (!(param in use.with)) axes.set(param, values);
  }
  for (const param of Object.keys(use.grid)) {
    axes.set(param, [...new Set(candidates.map(({ params }) => params[param]))]);
  }
  return axes;
}

/**
 * Adds values to the first numeric parameter of a custom detector that has no single-pass curve, so that it
 * gets as many configurations as other detectors. A sweep that the user specified is left unchanged.
 */
function densifyFirstAxis(
  axes: ReadonlyMap<string, readonly unknown[]>,
  { grid }: CandidateSpec,
  definition: DetectorDefinition,
  count: number,
): ReadonlyMap<string, readonly unknown[]> {
  const isNumeric = (values: readonly unknown[]): boolean =>
    values.every((value) => typeof value === 'number');
  const [param, values] =
    [...axes].find(([name, axisValues]) => !(name in grid) && isNumeric(axisValues)) ?? [];
  if (param === undefined) return axes;
  const others = [...axes].reduce(
    (product, [name, axisValues]) => (name === param ? product : product * axisValues.length),
    1,
  );
  const more = densify(
    values as number[],
    Math.max(2, Math.ceil(count / others)),
    isIntegerParameter(definition, param),
  );
  const valid = more.filter((value) => values!.includes(value) || isValidValue(definition, param, value));
  return new Map(axes).set(param, valid);
}

/** Whether the detector accepts this value for the parameter, with all other parameters at their defaults. */
function isValidValue({ params }: DetectorDefinition, param: string, value: number): boolean {
  return params.safeParse(toScenarioParamSyntax(params, { [param]: value })).success;
}

function cartesianProduct(base: Params, axes: readonly [string, readonly unknown[]][]): Params[] {
  let list: Params[] = [base];
  for (const [param, values] of axes) {
    list = list.flatMap((params) => values.map((value) => ({ ...params, [param]: value })));
  }
  return list;
}

/**
 * Adds `count` values from the lowest to the highest positive value of a grid, evenly spaced on a log scale.
 */
function densify(grid: readonly number[], count: number, whole: boolean): number[] {
  const positive = grid.filter((value) => value > 0);
  const low = Math.min(...positive);
  const high = Math.max(...positive);
  if (!(low < high)) return [...grid];
  const more = Array.from({ length: count }, (_, i) => low * (high / low) ** (i / (count - 1)));
  return [
    ...new Set([
      ...grid,
      ...more.map((value) => (whole ? Math.round(value) : (roundToThreeDigits(value) as number))),
    ]),
  ].sort((a, b) => a - b);
}

function chunks<T>(items: readonly T[], size: number): T[][] {
  return Array.from({ length: Math.ceil(items.length / size) }, (_, i) =>
    items.slice(i * size, (i + 1) * size),
  );
}

/** Groups replay results into one trade-off curve per grid. */
export function groupResultsIntoCurves(
  grids: readonly SettingGrid[],
  resultsByTask: ReadonlyMap<ReplayTask, readonly ConfigurationReplayResult[]>,
): DetectorCurve[] {
  return grids.map(({ title, setting, param, tasks }) => ({
    detector: tasks[0]!.detector,
    title,
    setting,
    ...(param && { param }),
    points: tasks.flatMap((task) => resultsByTask.get(task)!),
  }));
}
