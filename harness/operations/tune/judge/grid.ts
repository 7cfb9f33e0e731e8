/** Expands the detectors that the user named into grids of configurations to replay. */

import { detectorWrappers } from '../../../../detectors/wrappers/index.ts';
import { type DetectorDefinition, dropFamilyIfWrapped } from '../../../base/detector.ts';
import type { Candidate } from '../../../base/model/candidate.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import { toScenarioParamSyntax } from '../../../base/util/params.ts';
import { type CandidateSpec, countConfigurations } from '../../../candidates/loading/lineups.ts';
import {
  formatDetectorParamValues,
  isIntegerParameter,
  readDetectorGrid,
  roundToThreeDigits,
} from '../../../candidates/loading/param-values.ts';
import type { SystemWithCurrentValues } from '../../../catalogue/systems/settings/current.ts';
import type { ReplayPoolOptions } from '../../../judge/tuning/pool-options.ts';
import { describeReplayedSubject } from '../../../judge/tuning/recording.ts';
import type {
  DetectorConfigurationToReplay,
  ReplayOptions,
  ReplayTask,
} from '../../../judge/tuning/replay-input.ts';
import { type DetectorArgument, formatSpec, type NamedDetector } from './named-detectors.ts';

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
  readonly named: NamedDetector;
  readonly setting: string;
  readonly param?: string;
  readonly tasks: readonly ReplayTask[];
}

type Params = Readonly<Record<string, unknown>>;

/** The most combinations of one detector's parameters, each of which is a replay of the whole trace. */
export const MAX_GRID_COMBINATIONS = 10_000;

/**
 * Expands one detector into its grids of configurations.
 * @param minPoints the minimum number of points per curve, if the detector has a curve
 */
export function expandIntoGrids(named: NamedDetector, minPoints: number): SettingGrid[] {
  const { use, candidates, interval, pinned } = named;
  const first = candidates[0]!;
  const task = (together: boolean, settings: readonly DetectorConfigurationToReplay[]): ReplayTask => ({
    ...describeReplayedSubject(first),
    together,
    intervals: false,
    settings,
  });
  const setting = (candidate: Candidate, names: readonly string[] = []): DetectorConfigurationToReplay => ({
    detector: first.detector,
    spec: formatSpec(named, candidate, names),
    params: candidate.params,
  });
  // The model of a system has only the configurations that the user wrote.
  if (first.modelledSystem !== undefined)
    return [{ named, setting: '', tasks: candidates.map((model) => task(false, [setting(model)])) }];
  const definition = dropFamilyIfWrapped(named.definition, first.params, detectorWrappers);
  const { family } = definition;
  const given = listAxes(named);
  const axes =
    first.file === undefined || family ? given : densifyFirstAxis(given, use, definition, minPoints);
  const varied = family && axes.has(family.param) ? family.param : undefined;
  const others = [...axes].filter(([param]) => param !== varied);
  const constant = pinned.filter((name) => name in use.with);
  const chosen = [...constant, ...others.map(([param]) => param)];
  const describeShape = (params: Params, names: readonly string[]): string => {
    const texts = formatDetectorParamValues(definition, params);
    return names.flatMap((name) => (name in texts ? `${name}=${texts[name]}` : [])).join(' ');
  };
  const count = countConfigurations([{ grid: Object.fromEntries(others) }]);
  if (count > MAX_GRID_COMBINATIONS)
    throw new FlatlineError(
      'too-large',
      `the grid of ${use.use} has ${count} combinations (maximum: ${MAX_GRID_COMBINATIONS})`,
      { fix: 'list fewer values in its `grid`, or set some parameters to one value' },
    );
  const combinations = cartesianProduct(first.params, others);
  if (varied === undefined) {
    const settings = combinations.map((params) => setting({ ...first, params }, chosen));
    const tasks = settings.map((alone) => task(false, [alone]));
    return [{ named, setting: describeShape(first.params, constant), tasks }];
  }
  const values =
    varied in use.grid
      ? axes.get(varied)!
      : densify(axes.get(varied)! as number[], minPoints, isIntegerParameter(definition, varied));
  const marginOf = ({ params }: DetectorConfigurationToReplay): number =>
    family!.margin({ ...params }, { interval });
  return combinations.map((params) => {
    const settings = values
      .map((value) => setting({ ...first, params: { ...params, [varied]: value } }, [varied, ...chosen]))
      .sort((a, b) => marginOf(a) - marginOf(b));
    return { named, setting: describeShape(params, chosen), param: varied, tasks: [task(true, settings)] };
  });
}

/** Returns the parameters to vary and their values: the user's sweep, or else the detector's own grid. */
function listAxes({
  use,
  definition,
  candidates,
  interval,
  pinned,
}: NamedDetector): Map<string, readonly unknown[]> {
  const axes = new Map<string, readonly unknown[]>();
  for (const [param, values] of Object.entries(readDetectorGrid(definition, interval))) {
    if (!(param in use.with)) axes.set(param, values);
  }
  for (const param of pinned.filter((name) => name in use.grid)) {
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
