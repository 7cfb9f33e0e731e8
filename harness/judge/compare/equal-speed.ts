/**
 * Compares two versions of a detector at equal detection times. The same setting can be faster in one version and more nervous
 * in turn, which is no improvement.
 *
 * Each side has a curve of points (detection time, false positives), one per setting. Between points, ln(false positives) is
 * interpolated linearly. The figure of a side is the geometric mean along its curve, over all detection times of either side
 * that both curves reach.
 */
import type { Cells } from '../../base/result.ts';
import { sum } from '../../base/stats/arrays.ts';
import { hourlyRate } from '../../base/stats/mistakes.ts';
import { crashesOf } from '../scoring/paired-crashes.ts';
import { amounts, type Measured } from './measures.ts';
import type { ScenarioPair } from './pairs.ts';
import type { SideRow, SideScenario } from './result.ts';

export interface MatchedMeasure {
  readonly detector: string;
  readonly unmatched?: string;
  readonly times?: readonly number[];
  readonly measured?: Measured;
}

interface Point {
  readonly time: number;
  readonly falsePositives: Cells;
  readonly count: number;
}

/** One comparison for each detector. Those without several settings on both sides get the reason. */
export function matchedIn(pair: ScenarioPair, paired: boolean): MatchedMeasure[] {
  const rows = [...pair.a.rows, ...pair.b.rows];
  const detectors = [...new Set(rows.map(({ detector }) => detector))];
  const own = (side: SideScenario, detector: string): SideRow[] =>
    side.rows.filter((row) => row.detector === detector);
  return detectors.flatMap((detector) => {
    const a = own(pair.a, detector);
    const b = own(pair.b, detector);
    if (a.length === 0 || b.length === 0) return [];
    if (a.length < 2 || b.length < 2)
      return [{ detector, unmatched: 'at least one side ran only one configuration of the detector' }];
    const several = [varied(a), varied(b)].find((names) => names.length !== 1);
    if (several) return [{ detector, unmatched: `the configurations differ in ${several.join(' and ')}` }];
    return [{ detector, ...matchedCurves(pair, curveOf(pair.a, a), curveOf(pair.b, b), paired) }];
  });
}

/** Names of parameters that differ between rows. */
function varied(rows: readonly SideRow[]): string[] {
  const names = [...new Set(rows.flatMap(({ params }) => Object.keys(params)))];
  return names.filter((name) => new Set(rows.map(({ params }) => JSON.stringify(params[name]))).size > 1);
}

/** Fastest first. Settings without false positives are left out: they have no logarithm. */
function curveOf(side: SideScenario, rows: readonly SideRow[]): Point[] {
  return rows
    .flatMap((row): Point[] => {
      const noticed = [...crashesOf(side, row).values()].flatMap(({ views }) =>
        views.filter(({ kind }) => kind === 'detected').map(({ time }) => time),
      );
      const { falsePositives } = row.trials!;
      const count = sum(falsePositives.flat());
      return noticed.length === 0 || count === 0
        ? []
        : [{ time: sum(noticed) / noticed.length, falsePositives, count }];
    })
    .sort((x, y) => x.time - y.time);
}

function matchedCurves(
  pair: ScenarioPair,
  a: readonly Point[],
  b: readonly Point[],
  paired: boolean,
): Pick<MatchedMeasure, 'unmatched' | 'times' | 'measured'> {
  const times = [...new Set([...a, ...b].map(({ time }) => time))]
    .filter((time) => within(a, time) && within(b, time))
    .sort((x, y) => x - y);
  if (times.length === 0)
    return { unmatched: 'the configurations with false positives do not overlap in detection time' };
  const found = amounts(pair, interpolate(a, times), interpolate(b, times), paired);
  if (!found) return { unmatched: 'no time with a live peer was scored' };
  const { totals, observedTimes, test, identical } = found;
  const rate = (side: 0 | 1): number => hourlyRate(totals[side], observedTimes[side]);
  const measured: Measured = {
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

function within(curve: readonly Point[], time: number): boolean {
  return curve.length > 1 && curve[0]!.time <= time && time <= curve.at(-1)!.time;
}

/**
 * The false positives of that geometric mean, split over blocks of time so that `ratioTest` can see how they vary.
 *
 * With weights w of the settings and their counts N, the mean is M = exp(Σ w·ln N). If block i has n of the N events of a
 * setting, its part of M is, to first order (delta method), dM = M · Σ w·n / N. These parts add up to M, since Σ w = 1.
 */
function interpolate(curve: readonly Point[], times: readonly number[]): Cells {
  const weights = new Map<Point, number>();
  const add = (point: Point, weight: number): void => {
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
    const share = gap === 0 ? 0.5 : (time - before.time) / gap;
    add(before, 1 - share);
    add(after, share);
  }
  const parts = [...weights];
  const count = Math.exp(sum(parts.map(([point, weight]) => weight * Math.log(point.count))));
  return parts[0]![0].falsePositives.map((trial, i) =>
    trial.map((_, j) =>
      sum(
        parts.map(
          ([{ falsePositives, count: own }, weight]) => (count * weight * falsePositives[i]![j]!) / own,
        ),
      ),
    ),
  );
}
