/**
 * The frontier: settings that no other setting beats. A setting is better if it detects crashes sooner or has fewer false positives.
 * All settings of a trace have the same observed time, so counts of false positives are comparable.
 */

import { sumBy } from '../../base/stats/arrays.ts';
import type { SettingResult, TraceCurves } from './result.ts';

/** Which quantile of detection time to compare. */
export type Quantile = 'p50' | 'p99';
export const QUANTILES: readonly Quantile[] = ['p50', 'p99'];

/** Settings that suspect live peers more than half of the time are not compared: they would detect crashes before they happen. */
export const LEAST_ACCURACY = 0.5;

/** Detection times that agree in so many digits are equal. */
export const DIGITS = 4;

/** A setting on a frontier, and others that are equally good. */
export interface Step {
  readonly point: SettingResult;
  readonly ties: readonly SettingResult[];
}

/** Fastest first; each step has fewer false positives than the one before. */
export function frontier(points: readonly SettingResult[], by: Quantile): Step[] {
  const placed = points
    .filter((point) => comparable(point, by))
    .map((point) => ({ point, time: timeOf(point, by) }))
    .sort((a, b) => a.time - b.time || a.point.falsePositives - b.point.falsePositives);
  const steps: { point: SettingResult; time: number; ties: SettingResult[] }[] = [];
  for (const { point, time } of placed) {
    const last = steps.at(-1);
    if (!last || point.falsePositives < last.point.falsePositives) steps.push({ point, time, ties: [] });
    // a setting may be in the list twice
    else if (
      time === last.time &&
      point.falsePositives === last.point.falsePositives &&
      [last.point, ...last.ties].every(({ spec }) => spec !== point.spec)
    )
      last.ties.push(point);
  }
  return steps.map(({ point, ties }) => ({ point, ties }));
}

/** Whether `a` is nowhere worse than `b`, and better somewhere. */
export function beats(a: SettingResult, b: SettingResult, by: Quantile): boolean {
  const faster = timeOf(b, by) - timeOf(a, by);
  const fewer = b.falsePositives - a.falsePositives;
  return faster >= 0 && fewer >= 0 && faster + fewer > 0;
}

/** false: detects too few crashes, or suspects most of the time. */
export function comparable(point: SettingResult, by: Quantile): boolean {
  const time = timeOf(point, by);
  return time > 0 && time < Number.POSITIVE_INFINITY && point.accuracy >= LEAST_ACCURACY;
}

/** In ms; Infinity if crashes are not detected. */
export function timeOf({ detection }: SettingResult, by: Quantile): number {
  return rounded(detection[by] ?? Number.POSITIVE_INFINITY);
}

function rounded(ms: number): number {
  return Number(ms.toPrecision(DIGITS));
}

/** The setting with the fewest false positives among those that detect crashes within `limit` ms. */
export function bestWithin(steps: readonly Step[], by: Quantile, limit: number): Step | undefined {
  return steps.findLast(({ point }) => timeOf(point, by) <= rounded(limit));
}

// The data that reports show for a trace.

export interface TraceFrontiers {
  readonly trace: TraceCurves;
  /** In the order given. */
  readonly detectors: readonly DetectorFrontier[];
  /** Of all settings, including those of today. */
  readonly frontier: Readonly<Record<Quantile, readonly Step[]>>;
  /** Number of settings that are not comparable. */
  readonly leftOut: number;
}

export interface DetectorFrontier {
  readonly detector: string;
  /** For people; no other detector has it. */
  readonly name: string;
  /** Number of its settings. */
  readonly tried: number;
  readonly frontier: Readonly<Record<Quantile, readonly Step[]>>;
}

export function frontiersOf(trace: TraceCurves): TraceFrontiers {
  const tried = trace.curves.flatMap(({ points }) => points);
  const all = [...trace.today, ...tried];
  const detectors = [...Map.groupBy(trace.curves, ({ detector }) => detector)].map(
    ([detector, own]): DetectorFrontier => ({
      detector,
      name: nameOf(own[0]!, trace),
      tried: sumBy(own, ({ points }) => points.length),
      frontier: both(all.filter((point) => point.detector === detector)),
    }),
  );
  return {
    trace,
    detectors,
    frontier: both(all),
    leftOut: tried.filter((point) => !comparable(point, 'p50') || !comparable(point, 'p99')).length,
  };
}

function both(points: readonly SettingResult[]): Record<Quantile, readonly Step[]> {
  return { p50: frontier(points, 'p50'), p99: frontier(points, 'p99') };
}

/** Custom detectors may share a title. */
function nameOf({ detector, title }: TraceCurves['curves'][number], { curves }: TraceCurves): string {
  const alone = curves.every((other) => other.title !== title || other.detector === detector);
  return alone ? title : `${title} (${detector})`;
}

/** Detectors in the order in which charts emphasise them: today's first, then by their share of the frontiers. */
export function prominence(traces: readonly TraceFrontiers[]): string[] {
  const listed = traces.flatMap(({ detectors }) => detectors.map(({ detector }) => detector));
  const today = traces.flatMap(({ trace }) => trace.today.map(({ detector }) => detector));
  const held = new Map<string, number>();
  for (const frontiers of traces) {
    for (const by of QUANTILES) {
      const steps = frontiers.frontier[by];
      const along = places(steps, by);
      steps.forEach(({ point: { detector } }, i) => {
        const share = (along[i + 1] ?? 1) - along[i]!;
        held.set(detector, (held.get(detector) ?? 0) + share);
      });
    }
  }
  const holds = (detector: string): number => held.get(detector) ?? 0;
  const rest = [...new Set(listed)].sort((a, b) => holds(b) - holds(a));
  return [...new Set([...today.filter((detector) => listed.includes(detector)), ...rest])];
}

// Detectors compared at the detection time of a setting. Their parameters cannot be compared; detection times can.

/** The alternatives at the detection time of a setting. */
export interface Matched {
  readonly today: SettingResult;
  readonly by: Quantile;
  /** The best of each detector that has a better one: fewest false positives first, and of equals the fastest. */
  readonly better: readonly Best[];
  readonly others: readonly Best[];
  /** Detectors without a setting that is as fast. */
  readonly slower: readonly DetectorFrontier[];
}

interface Best extends Step {
  readonly detector: DetectorFrontier;
}

/** undefined if the setting itself is not comparable. */
export function matched(
  { detectors }: TraceFrontiers,
  today: SettingResult,
  by: Quantile,
): Matched | undefined {
  if (!comparable(today, by)) return undefined;
  const limit = timeOf(today, by);
  const best = detectors
    .flatMap((detector): Best[] => {
      const step = bestWithin(detector.frontier[by], by, limit);
      return step ? [{ detector, ...step }] : [];
    })
    .sort(
      (a, b) => a.point.falsePositives - b.point.falsePositives || timeOf(a.point, by) - timeOf(b.point, by),
    );
  const isBetter = ({ point }: Best): boolean => beats(point, today, by);
  return {
    today,
    by,
    better: best.filter(isBetter),
    others: best.filter((one) => !isBetter(one)),
    slower: detectors.filter((detector) => best.every((one) => one.detector !== detector)),
  };
}

// Selecting a few steps or detection times to show.

/** Selects at most `most` steps, evenly along the frontier, including both ends. */
export function thinned(steps: readonly Step[], by: Quantile, most: number): readonly Step[] {
  if (steps.length <= most) return steps;
  const along = places(steps, by);
  let many = 0;
  let few = 1;
  for (let i = 0; i < HALVINGS; i++) {
    const gap = (many + few) / 2;
    if (apart(along, gap).length > most) many = gap;
    else few = gap;
  }
  return apart(along, few).map((i) => steps[i]!);
}

const HALVINGS = 30;

/** Indexes of places that are at least `gap` apart, including both ends. */
function apart(places: readonly number[], gap: number): number[] {
  const kept = [0];
  const last = places.length - 1;
  for (let i = 1; i < last; i++) {
    if (places[i]! - places[kept.at(-1)!]! >= gap && places[last]! - places[i]! >= gap) kept.push(i);
  }
  return [...kept, last];
}

/** Position of 0 false positives on a logarithmic axis. */
const ZERO_POSITION = 0.5;

/** Position of each step along the frontier, from 0 to 1, as on a chart with logarithmic axes. */
function places(steps: readonly Step[], by: Quantile): number[] {
  const at = steps.map(({ point }) => [
    Math.log(timeOf(point, by)),
    Math.log(point.falsePositives || ZERO_POSITION),
  ]);
  const first = at[0]!;
  const last = at.at(-1)!;
  const share = (from: number[], to: number[], axis: 0 | 1): number =>
    Math.abs(to[axis]! - from[axis]!) / (Math.abs(last[axis]! - first[axis]!) || 1);
  let along = 0;
  const sums = at.map((here, i) => {
    const before = at[i - 1] ?? here;
    along += share(before, here, 0) + share(before, here, 1);
    return along;
  });
  return sums.map((sum) => sum / (along || 1));
}

/** Round numbers, from coarse to fine. */
const SCALES = [[1, 2, 5], [1, 1.5, 2, 3, 5, 7], Array.from({ length: 36 }, (_, i) => 1 + i / 4)];
/** The number of times needed to show the shape of a curve. */
const MIN_LEVELS = 4;

/** At most `most` round detection times in ms, evenly on a log scale. All settings are fast enough for the last one. */
export function levels(steps: readonly Step[], by: Quantile, most: number): number[] {
  if (steps.length === 0) return [];
  const fastest = timeOf(steps[0]!.point, by);
  const slowest = timeOf(steps.at(-1)!.point, by);
  const scales = SCALES.map((factors) => roundBetween(fastest, slowest, factors));
  const all = scales.find(({ length }) => length >= MIN_LEVELS) ?? scales.at(-1)!;
  const kept = Math.min(most, all.length);
  return Array.from({ length: kept }, (_, i) => all[Math.round((i * (all.length - 1)) / (kept - 1 || 1))]!);
}

function roundBetween(low: number, high: number, factors: readonly number[]): number[] {
  const first = Math.floor(Math.log10(low));
  const count = Math.ceil(Math.log10(high)) - first + 2;
  const all = Array.from({ length: count }, (_, i) => 10 ** (first + i)).flatMap((power) =>
    factors.map((factor) => Number((factor * power).toPrecision(3))),
  );
  const enough = all.find((time) => time >= high)!;
  return all.filter((time) => time >= low && time <= enough);
}
