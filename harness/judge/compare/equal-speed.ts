/**
 * Compares two versions of a detector at equal detection times. A configuration can be faster in one version
 * at the cost of more false positives, which is not an improvement.
 *
 * Each side has a curve of (detection time, false positives), with one point per configuration. Between
 * points, ln(false positives) is interpolated linearly. A side's value is the geometric mean along its curve,
 * taken at every detection time of either side that both curves cover.
 */
import type { TrialBlockValues } from '../../base/result/row.ts';
import { sum } from '../../base/stats/arrays.ts';
import { computeHourlyRate } from '../../base/stats/mistakes.ts';
import { decodeObservedCrashes } from '../scoring/totals/paired-crashes.ts';
import { prepareRateTest, type UnjudgedComparison } from './measures.ts';
import type { ScenarioPair } from './pairs.ts';
import type { ComparisonSideRow, ComparisonSideScenario } from './result.ts';

/** One detector's false-positive rates on both sides, measured at equal detection times. */
export interface EqualSpeedMeasurement {
  readonly detector: string;
  /** The reason why the detector cannot be compared at equal detection times. Absent if `measured` is set. */
  readonly unmatched?: string;
  /** The mean detection times at which the curves are compared, in ms. */
  readonly times?: readonly number[];
  readonly measured?: UnjudgedComparison;
}

interface CurvePoint {
  readonly time: number;
  readonly falsePositives: TrialBlockValues;
  readonly count: number;
}

/**
 * Measures each detector of both sides at equal detection times. A detector that cannot be measured, for
 * example because a side ran only one configuration, gets the reason instead.
 */
export function measureAtEqualSpeed(pair: ScenarioPair, paired: boolean): EqualSpeedMeasurement[] {
  const rows = [...pair.a.rows, ...pair.b.rows];
  const detectors = [...new Set(rows.map(({ detector }) => detector))];
  const selectRows = (side: ComparisonSideScenario, detector: string): ComparisonSideRow[] =>
    side.rows.filter((row) => row.detector === detector);
  return detectors.flatMap((detector) => {
    const a = selectRows(pair.a, detector);
    const b = selectRows(pair.b, detector);
    // A connection system has no curve of detection time against false positives.
    if (a.length === 0 || b.length === 0 || b[0]!.connection) return [];
    if (a.length < 2 || b.length < 2)
      return [{ detector, unmatched: 'at least one side ran only one configuration of the detector' }];
    const ambiguousParams = [findVaryingParams(a), findVaryingParams(b)].find((names) => names.length !== 1);
    if (ambiguousParams) {
      const difference = ambiguousParams.join(' and ') || 'no parameter';
      return [{ detector, unmatched: `the configurations differ in ${difference}` }];
    }
    return [{ detector, ...compareCurves(pair, buildCurve(pair.a, a), buildCurve(pair.b, b), paired) }];
  });
}

/** Returns the names of the parameters whose values differ between the rows. */
function findVaryingParams(rows: readonly ComparisonSideRow[]): string[] {
  const names = [...new Set(rows.flatMap(({ params }) => Object.keys(params)))];
  return names.filter((name) => new Set(rows.map(({ params }) => JSON.stringify(params[name]))).size > 1);
}

/**
 * Builds a detector's curve of false positives against mean detection time, with one point per configuration,
 * fastest first. Configurations without false positives are left out, because the interpolation uses
 * logarithms.
 */
function buildCurve(side: ComparisonSideScenario, rows: readonly ComparisonSideRow[]): CurvePoint[] {
  return rows
    .flatMap((row): CurvePoint[] => {
      const detectionTimes =
        row.trials!.assumedDetection ??
        [...decodeObservedCrashes(side, row).values()].flatMap(({ views }) =>
          views.filter(({ kind }) => kind === 'detected').map(({ time }) => time),
        );
      const { falsePositives } = row.trials!;
      const count = sum(falsePositives.flat());
      return detectionTimes.length === 0 || count === 0
        ? []
        : [{ time: sum(detectionTimes) / detectionTimes.length, falsePositives, count }];
    })
    .sort((x, y) => x.time - y.time);
}

function compareCurves(
  pair: ScenarioPair,
  a: readonly CurvePoint[],
  b: readonly CurvePoint[],
  paired: boolean,
): Pick<EqualSpeedMeasurement, 'unmatched' | 'times' | 'measured'> {
  const times = [...new Set([...a, ...b].map(({ time }) => time))]
    .filter((time) => coversTime(a, time) && coversTime(b, time))
    .sort((x, y) => x - y);
  if (times.length === 0)
    return { unmatched: 'the configurations with false positives do not overlap in detection time' };
  const rates = prepareRateTest(pair, interpolate(a, times), interpolate(b, times), paired);
  if (!rates) return { unmatched: 'no time with a live peer was scored' };
  const { totals, observedTimes, test, identical } = rates;
  const rate = (side: 0 | 1): number => computeHourlyRate(totals[side], observedTimes[side]);
  const measured: UnjudgedComparison = {
    metric: 'false_positive_rate_matched',
    label: 'false-positive rate at equal detection time',
    unit: '1/h',
    margin: 'rate',
    a: rate(0),
    b: rate(1),
    test,
    ratio: test.ratio,
    identical,
    evidence: `geometric mean at ${times.length} detection times, interpolated`,
  };
  return { times, measured };
}

function coversTime(curve: readonly CurvePoint[], time: number): boolean {
  return curve.length > 1 && curve[0]!.time <= time && time <= curve.at(-1)!.time;
}

/**
 * Returns the geometric mean of a curve's false positives at the given detection times, split over blocks of
 * time so that `fiellerRatioTest` can estimate its variance.
 *
 * Each configuration on the curve has an interpolation weight w and a false-positive count N. The mean is M =
 * exp(Σ w·ln N). If a block has n of a configuration's N events, its part of M is, to first order (delta
 * method), dM = M · Σ w·n / N. These parts add up to M, since Σ w = 1.
 */
function interpolate(curve: readonly CurvePoint[], times: readonly number[]): TrialBlockValues {
  const weights = new Map<CurvePoint, number>();
  const add = (point: CurvePoint, weight: number): void => {
    weights.set(point, (weights.get(point) ?? 0) + weight / times.length);
  };
  for (const time of times) {
    const next = Math.max(
      1,
      curve.findIndex((point) => point.time >= time),
    );
    const before = curve[next - 1]!;
    const after = curve[next]!;
    const gap = after.time - before.time;
    const fraction = gap === 0 ? 0.5 : (time - before.time) / gap;
    add(before, 1 - fraction);
    add(after, fraction);
  }
  const parts = [...weights];
  const count = Math.exp(sum(parts.map(([point, weight]) => weight * Math.log(point.count))));
  return parts[0]![0].falsePositives.map((trial, i) =>
    trial.map((_, j) =>
      sum(
        parts.map(
          ([{ falsePositives, count: pointCount }, weight]) =>
            (count * weight * falsePositives[i]![j]!) / pointCount,
        ),
      ),
    ),
  );
}
