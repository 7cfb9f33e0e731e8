/** Data of the chart of `flatline tune`: a curve for each detector, and the settings in use today. */
import { greatest, least } from '../../harness/base/stats/arrays.ts';
import { HOUR } from '../../harness/base/util/units.ts';
import {
  type Quantile,
  type Step,
  type TraceFrontiers,
  timeOf,
} from '../../harness/judge/tuning/frontier.ts';
import type { SettingResult } from '../../harness/judge/tuning/result.ts';

export interface CurveData {
  readonly curves: readonly Corner[];
  /** The best of all detectors. */
  readonly band: readonly Omit<Corner, 'detector'>[];
  readonly today: readonly TodaySetting[];
  /** The ranges of the axes, without rates of 0. */
  readonly times: readonly [low: number, high: number];
  readonly rates: readonly [low: number, high: number];
}

/** A corner of a curve. */
export interface Corner {
  readonly detector: string;
  readonly time: number;
  /** False positives per hour. */
  readonly rate: number;
}

/** A setting in use today, with its intervals. Without false positives, its rate has none. */
interface TodaySetting extends Omit<Corner, 'detector'> {
  readonly setting: string;
  readonly timeLow: number;
  readonly timeHigh: number;
  readonly rateLow: number;
  readonly rateHigh: number;
}

/** undefined if no setting has both a detection time and a rate. */
export function curveData(frontiers: TraceFrontiers, by: Quantile): CurveData | undefined {
  const { detectors, trace } = frontiers;
  const today = trace.today.filter((point) => hasPlace(point, by)).map((point) => todaySetting(point, by));
  const scale = scaleOf(frontiers, by, today);
  if (!scale) return undefined;
  return {
    curves: detectors.flatMap(({ frontier, name }) =>
      outline(frontier[by], by, scale).map((corner) => ({ detector: name, ...corner })),
    ),
    band: outline(frontiers.frontier[by], by, scale),
    today,
    ...scale,
  };
}

/** Corners closer together than this share of the chart look like one. */
const MIN_DISTANCE = 1 / 300;
/** Longer bars are cut at this factor. */
const FAR = 30;

/** Settings with more than one false positive per so many heartbeats are useless, and would fill half of the chart. */
export const FEWEST_HEARTBEATS = 20;

/** The ranges of the axes: they cover the frontier and the settings of today, but nothing slower. */
function scaleOf(
  { frontier, trace }: TraceFrontiers,
  by: Quantile,
  today: readonly TodaySetting[],
): Pick<CurveData, 'times' | 'rates'> | undefined {
  const steps = frontier[by].map(({ point }) => point).filter((point) => hasPlace(point, by));
  const useful = steps.filter(({ rate }) => rate.value! <= HOUR / (FEWEST_HEARTBEATS * trace.interval));
  const drawn = useful.length > 0 ? useful : steps;
  if (drawn.length === 0) return undefined;
  const times = [
    ...drawn.map((point) => timeOf(point, by)),
    ...today.flatMap(({ timeLow, timeHigh }) => [timeLow, timeHigh]),
  ];
  const rates = [
    ...drawn.map(({ rate }) => rate.value!),
    ...today.flatMap(({ rateLow, rateHigh }) => [rateLow, rateHigh]),
  ].filter((rate) => rate > 0);
  return {
    times: [short(least(times) / 1.06), short(greatest(times) * 1.15)],
    rates: rates.length > 0 ? [short(least(rates) / 1.3), short(greatest(rates) * 1.3)] : [1, 10],
  };
}

function hasPlace(point: SettingResult, by: Quantile): boolean {
  const time = timeOf(point, by);
  return time > 0 && Number.isFinite(time) && point.rate.value !== null;
}

function todaySetting(point: SettingResult, by: Quantile): TodaySetting {
  const time = timeOf(point, by);
  const rate = point.rate.value!;
  const bounds = point.detection.intervals?.[by];
  const { low, high } = point.rate;
  return {
    setting: point.spec,
    time: short(time),
    rate: short(rate),
    timeLow: short(bounds ? Math.max(bounds.low ?? 0, time / FAR) : time),
    timeHigh: short(bounds?.high ?? time),
    rateLow: short(Math.max(low ?? rate, rate / FAR)),
    rateHigh: short(rate > 0 ? (high ?? rate) : 0),
  };
}

/** Steps down from setting to setting, without corners that are too close together to see. */
function outline(
  steps: readonly Step[],
  by: Quantile,
  { times, rates }: Pick<CurveData, 'times' | 'rates'>,
): Omit<Corner, 'detector'>[] {
  const corners = steps.flatMap(({ point }, i) => {
    const time = timeOf(point, by);
    const rate = point.rate.value ?? 0;
    const before = steps[i - 1]?.point.rate.value;
    return typeof before === 'number'
      ? [
          { time, rate: before },
          { time, rate },
        ]
      : [{ time, rate }];
  });
  const width = Math.log(times[1] / times[0]);
  const height = Math.log(rates[1] / rates[0]);
  const kept: typeof corners = [];
  for (const [i, corner] of corners.entries()) {
    const before = kept.at(-1);
    const far =
      !before ||
      Math.abs(Math.log(corner.time / before.time)) / width > MIN_DISTANCE ||
      Math.abs(Math.log(corner.rate / before.rate)) / height > MIN_DISTANCE;
    if (far || i === corners.length - 1) kept.push(corner);
  }
  return kept.map(({ time, rate }) => ({ time: short(time), rate: short(rate) }));
}

/** Keeps the page small, which has thousands of these numbers, and easy to listen to, because screen readers say some of them. */
function short(value: number): number {
  return Number(value.toPrecision(4));
}
