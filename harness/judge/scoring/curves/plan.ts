/**
 * Decides which trade-off curves a scenario gets, and the settings of each. That follows from the scenario's
 * plan alone, so that all threads, workers and shards measure the same points.
 */
import { detectorWrappers } from '../../../../detectors/wrappers/index.ts';
import type { DetectorDefinition, Family, FamilyState } from '../../../base/detector.ts';
import type { Candidate } from '../../../base/model/candidate.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import type { CurveDensity, NoCurveReason } from '../../../base/result/curves.ts';
import { findMax, findMin, partitionPoint, unique } from '../../../base/stats/arrays.ts';
import { isExternalProgram } from '../../../candidates/loading/kinds.ts';
import { formatDetectorParamValues, roundToThreeDigits } from '../../../candidates/loading/param-values.ts';
import { type DetectorParams, listMarginValues, ParamRanges } from '../margins/ranges.ts';
import {
  type CurveReplay,
  createFamilyReplay,
  createInterpolatedReplay,
  createReplayPerSetting,
  createShiftedReplay,
} from './replays.ts';
import type { CurveRequest } from './request.ts';

/** How to measure the trade-off curve that some configurations share, or why they get none. */
export type CurvePlan = { readonly rows: readonly Candidate[] } & (
  | MeasurableCurvePlan
  | { readonly kind: 'none'; readonly reason: NoCurveReason }
);

/** The parameter that a trade-off curve varies, its values, and how to replay them. */
export interface MeasurableCurvePlan {
  readonly kind: 'measured';
  readonly definition: DetectorDefinition;
  readonly param: string;
  /** The values of the parameter, in ascending order. */
  readonly values: readonly number[];
  /**
   * For each of `values`, the margin that the detector's `family` derives from it, or else the value itself.
   */
  readonly margins: Float64Array;
  readonly density: CurveDensity;
  readonly replay: CurveReplay;
  /** The most heartbeats of the scenario on which the curve is measured. */
  readonly maxHeartbeats: number;
}

/**
 * The most heartbeats that one curve replays. If each setting needs its own replay, the settings share them.
 */
const MAX_HEARTBEATS_PER_CURVE = 8_000_000;
/** The most heartbeats that one curve replays for an external program or a `level` detector. */
const MAX_HEARTBEATS_PER_SLOW_CURVE = 1_000_000;
/** The most curves of a scenario. More would not be readable. */
const MAX_CURVES = 16;
/**
 * For built-in detectors without a `family`: the parameter that is added to each deadline, which
 * `createShiftedReplay` can vary.
 */
const SHIFTING_PARAMS: Readonly<Record<string, string>> = { akka: 'pause' };
/** The multiples of the varied parameter's value that a curve tries, if each setting needs its own replay. */
const MARGIN_FACTORS = [0.25, 0.5, 0.7, 0.85, 1, 1.25, 1.6, 2.5];

/**
 * Plans one curve for each group of configurations that differ only in the parameter which the curve varies.
 */
export function planCurves(
  candidates: readonly Candidate[],
  definitions: readonly DetectorDefinition[],
  request: CurveRequest,
): CurvePlan[] {
  const rows = candidates.flatMap((candidate, i) => {
    // A model gets no curve, because its settings are those of its system. Nor does a fit's reference row.
    if (candidate.modelledSystem !== undefined || request.references.includes(candidate.label)) return [];
    // The curve of an observer is made of rows.
    if (candidate.pattern) return [];
    const definition = definitions[i]!;
    return { candidate, definition, margin: chooseMargin(candidate, definition, request) };
  });
  const groups = Map.groupBy(rows, ({ candidate: { detector, file, params }, margin }) =>
    JSON.stringify([detector, file, 'param' in margin ? { ...params, [margin.param]: undefined } : margin]),
  );
  return [...groups.values()].map((group, index): CurvePlan => {
    const { definition, margin } = group[0]!;
    const own = group.map(({ candidate }) => candidate);
    if ('reason' in margin) return { rows: own, kind: 'none', reason: margin.reason };
    if (index >= MAX_CURVES) return { rows: own, kind: 'none', reason: 'too many curves' };
    try {
      return { rows: own, ...planCurve(own, definition, margin.param, request) };
    } catch {
      // An error only voids the curve, because a user's detector need not work with values that the user did
      // not write.
      return { rows: own, kind: 'none', reason: 'failed' };
    }
  });
}

function chooseMargin(
  candidate: Candidate,
  definition: DetectorDefinition,
  { interval, isFitted }: CurveRequest,
): { readonly param: string } | { readonly reason: NoCurveReason } {
  const { detector, file, params } = candidate;
  if (isSlowToReplay(file, definition) && !isFitted) return { reason: 'slow to replay' };
  try {
    const param =
      findShiftingParam(candidate) ??
      definition.family?.param ??
      new ParamRanges(definition, { detector, params, pinned: [], ...(file && { file }) }, interval)
        .marginParam;
    return param !== undefined && typeof params[param] === 'number' ? { param } : { reason: 'no margin' };
  } catch {
    return { reason: 'failed' };
  }
}

function isSlowToReplay(file: string | undefined, { isPolled }: DetectorDefinition): boolean {
  return isExternalProgram(file) || isPolled === true;
}

function findShiftingParam({ detector, file }: Candidate): string | undefined {
  return file === undefined ? SHIFTING_PARAMS[detector] : undefined;
}

function planCurve(
  rows: readonly Candidate[],
  definition: DetectorDefinition,
  param: string,
  { interval, hasClockFaults }: CurveRequest,
): MeasurableCurvePlan {
  const [first] = rows as [Candidate];
  const { params, detector, file } = first;
  const withValue = (value: number): DetectorParams => ({ ...params, [param]: value });
  const written = rows.map((row) => row.params[param] as number);
  const isPlain = !hasClockFaults && detectorWrappers.every(({ name }) => params[name] === undefined);
  const shared = {
    kind: 'measured',
    density: 'dense',
    definition,
    param,
    maxHeartbeats: MAX_HEARTBEATS_PER_CURVE,
  } as const;
  const { family } = definition;
  const toMargins = (values: readonly number[]): Float64Array =>
    Float64Array.from(values, (value) => family?.margin(withValue(value), { interval }) ?? value);

  if (isPlain && family && !family.reactsToPauses?.(params)) {
    const values = listFamilyValues(definition, family, first, written, interval);
    const margins = toMargins(values);
    return { ...shared, values, margins, replay: createFamilyReplay(family, params, margins) };
  }
  if (isPlain && findShiftingParam(first) !== undefined) {
    const values = listShifts(written, interval);
    const margins = toMargins(values);
    return { ...shared, values, margins, replay: createShiftedReplay(definition, withValue, margins) };
  }
  const ranges = new ParamRanges(definition, { detector, params, pinned: Object.keys(params) }, interval);
  const around = listSparseValues(written, definition.grid({ interval })[param] ?? []);
  const rounded = around.map((value) => (written.includes(value) ? value : ranges.round(param, value)));
  const values = sortUnique(rounded).filter((value) => ranges.isValid(withValue(value)));
  const total = isSlowToReplay(file, definition) ? MAX_HEARTBEATS_PER_SLOW_CURVE : MAX_HEARTBEATS_PER_CURVE;
  const mayInterpolate = isPlain && isExternalProgram(file) && !definition.threshold && values.length > 3;
  return {
    ...shared,
    values,
    margins: toMargins(values),
    density: 'sparse',
    replay: mayInterpolate
      ? createInterpolatedReplay(definition, withValue, values)
      : createReplayPerSetting(definition, values.map(withValue)),
    maxHeartbeats: total / MARGIN_FACTORS.length,
  };
}

/**
 * Returns a few values of a parameter, from below the smallest that the user wrote to above the largest. If
 * the user wrote only 0, the detector's grid gives the scale.
 */
function listSparseValues(written: readonly number[], grid: readonly unknown[]): number[] {
  const isPositive = (value: unknown): value is number => typeof value === 'number' && value > 0;
  const given = (written.some(isPositive) ? written : grid).filter(isPositive);
  if (given.length === 0) return [...written];
  const smallest = findMin(given);
  const step = (findMax(given) / smallest) ** (1 / (MARGIN_FACTORS.length - 1));
  return MARGIN_FACTORS.map((factor, i) => factor * smallest * step ** i);
}

function listFamilyValues(
  definition: DetectorDefinition,
  family: Family<DetectorParams>,
  { params, file }: Candidate,
  written: readonly number[],
  interval: Ms,
): number[] {
  const { param } = family;
  const grid = definition.grid({ interval })[param] ?? [];
  const given = [...written, ...grid].filter((value) => typeof value === 'number');
  const all = listMarginValues(definition, param, given, file === undefined);
  const valid = keepValidRange(all, written[0]!, (value) =>
    isValid(definition, { ...params, [param]: value }),
  );
  const { timeout, spread } = probePunctualHeartbeats(family.create(params, { interval }), interval);
  // The shortest timeout on the curve. Below it, about every other heartbeat would be a false positive, and
  // each takes time to count.
  const shortest = interval + Math.min(spread, MIN_MARGIN_IN_INTERVALS * interval);
  const isTooShort = (i: number): boolean =>
    timeout + family.margin({ ...params, [param]: valid[i] }, { interval }) * spread < shortest;
  return valid.slice(partitionPoint(valid.length - 1, isTooShort));
}

const MIN_MARGIN_IN_INTERVALS = 0.005;

/**
 * The values that a curve tries for a parameter that is added to each deadline, in heartbeat intervals. Each
 * small value can need a replay of its own, so the steps are coarser than for a detector with a `family`.
 */
const SHIFTS_IN_INTERVALS = [
  ...Array.from({ length: 15 }, (_, i) => (i + 1) / 4),
  ...Array.from({ length: 24 }, (_, i) => 4 * 1.12 ** i),
];

function listShifts(written: readonly Ms[], interval: Ms): Ms[] {
  const steps = SHIFTS_IN_INTERVALS.map((intervals) => roundToThreeDigits(intervals * interval) as Ms);
  return sortUnique([...written, ...steps]);
}

function sortUnique(values: readonly number[]): number[] {
  return unique(values).sort((a, b) => a - b);
}

function isValid(definition: DetectorDefinition, params: DetectorParams): boolean {
  return definition.params.safeParse(formatDetectorParamValues(definition, params)).success;
}

/** Returns the unbroken range of accepted values around `inside`. Its ends are found by bisection. */
function keepValidRange(
  values: readonly number[],
  inside: number,
  accepts: (value: number) => boolean,
): number[] {
  const from = partitionPoint(values.indexOf(inside), (i) => !accepts(values[i]!));
  const count = partitionPoint(values.length - from, (i) => accepts(values[from + i]!));
  return values.slice(from, from + count);
}

/**
 * The number of punctual heartbeats after which a detector's timeout is read. Most detectors have forgotten
 * their first estimate by then.
 */
const PROBE_HEARTBEATS = 100;

/**
 * Returns a detector's timeout after punctual heartbeats at a margin of 0, and the time that each unit of
 * margin adds.
 */
function probePunctualHeartbeats(state: FamilyState, interval: Ms): { timeout: Ms; spread: Ms } {
  for (let seq = 0; seq <= PROBE_HEARTBEATS; seq++) state.heartbeat(seq * interval, seq, seq * interval);
  return { timeout: state.centre - PROBE_HEARTBEATS * interval, spread: state.spread };
}
