/**
 * Computes how much counters grew between samples. Unlike `increase()` in Prometheus, this does not
 * extrapolate.
 */
import type { Ms } from '../../../base/model/cluster.ts';
import { findMax, findMin, median, sum } from '../../../base/stats/arrays.ts';
import type { GuaranteedBounds } from './result.ts';

export interface PrometheusSeries {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  /** The samples of the series, with times in ms since the epoch. */
  readonly samples: readonly (readonly [at: number, value: number])[];
}

/** The value of a series at each sample time, or undefined where the series has no sample. */
type Column = readonly (number | undefined)[];

/** Related counters of one process, such as the buckets of a histogram. */
export interface CounterGroup<Key> {
  readonly times: readonly number[];
  readonly columns: ReadonlyMap<Key, Column>;
}

/** The interval between two consecutive samples. */
export interface ScrapeInterval {
  readonly from: number;
  readonly until: number;
  readonly isRestart: boolean;
  /**
   * Whether samples are missing in this interval. Counters keep counting meanwhile, but a restart could go
   * unseen.
   */
  readonly isGap: boolean;
}

/** The increase of a group of counters in each interval between samples. */
export interface CounterIncreases<Key> {
  readonly stretches: readonly ScrapeInterval[];
  /**
   * For each counter, the bounds on its increase in each interval between samples, in the order of
   * `stretches`.
   */
  readonly counts: ReadonlyMap<Key, readonly GuaranteedBounds[]>;
}

/**
 * Groups series that differ only in the given label. If two series have the same key, as with `le="1"` and
 * `le="1.0"`, the higher value is used, since it is the more recent.
 */
export function groupCountersByLabel<Key>(
  series: readonly PrometheusSeries[],
  label: string,
  keyOf: (value: string) => Key,
): CounterGroup<Key>[] {
  const groups = Map.groupBy(series, ({ labels }) =>
    JSON.stringify(
      Object.entries(labels)
        .filter(([name]) => name !== label)
        .sort(),
    ),
  );
  return Array.from(groups.values(), (group) => {
    const times = [...new Set(group.flatMap(({ samples }) => samples.map(([at]) => at)))].sort(
      (a, b) => a - b,
    );
    const rows = new Map(times.map((at, row) => [at, row]));
    const columns = new Map<Key, (number | undefined)[]>();
    for (const { labels, samples } of group) {
      const key = keyOf(labels[label] ?? '');
      const column = columns.get(key) ?? Array.from(times, (): number | undefined => undefined);
      for (const [at, value] of samples) column[rows.get(at)!] = Math.max(value, column[rows.get(at)!] ?? 0);
      columns.set(key, column);
    }
    return { times, columns };
  });
}

/** The time range and spacing of the samples. */
export interface SampleTimeRange {
  readonly from: number;
  /** The time from the first sample to the last. 0 if there is only one sample. */
  readonly length: Ms;
  /** The median time between two consecutive samples. */
  readonly step: Ms;
}

export function computeSampleTimeRange(series: readonly PrometheusSeries[]): SampleTimeRange {
  const steps = series.flatMap(
    ({ samples }) => median(samples.slice(1).map(([at], i) => at - samples[i]![0])) ?? [],
  );
  const from = findMin(series.map(({ samples }) => samples[0]![0]));
  const length = findMax(series.map(({ samples }) => samples.at(-1)![0])) - from;
  return steps.length === 0 ? { from, length: 0, step: 0 } : { from, length, step: median(steps)! };
}

/**
 * Samples count as missing if two are further apart than this multiple of the median scrape interval. A
 * single missed scrape is therefore tolerated, but two in a row are not.
 */
const MAX_STEPS_BETWEEN_SAMPLES = 2.5;

/**
 * Computes bounds on the increase of each counter between samples. The first interval has zero length and
 * holds the count from before the first sample, if that count may belong to the analysed period.
 */
export function computeCounterIncreases<Key>(
  { times, columns }: CounterGroup<Key>,
  sampling: SampleTimeRange,
): CounterIncreases<Key> {
  const allColumns = [...columns.values()];
  const stretches = times.map((until, row): ScrapeInterval => {
    const from = times[row - 1] ?? until;
    const isRestart = allColumns.some((column) => (column[row] ?? 0) < (column[row - 1] ?? 0));
    return { from, until, isRestart, isGap: until - from > MAX_STEPS_BETWEEN_SAMPLES * sampling.step };
  });
  const isSinceStart = sampling.length === 0;
  // A series that starts late is either a new process or an old process that Prometheus had not yet
  // discovered.
  const isNew = times[0]! > sampling.from + MAX_STEPS_BETWEEN_SAMPLES * sampling.step;
  const computeIncreases = (column: Column): GuaranteedBounds[] => {
    let last = column[0] ?? 0;
    return stretches.map(({ isRestart }, row) => {
      const value = column[row];
      if (value === undefined) return ZERO_COUNT_BOUNDS;
      if (row === 0) return { least: isSinceStart ? value : 0, most: isSinceStart || isNew ? value : 0 };
      const grown = value < last ? value : value - last;
      last = value;
      return { least: grown, most: isRestart || column[row - 1] === undefined ? value : grown };
    });
  };
  return {
    stretches,
    counts: new Map(Array.from(columns, ([key, column]) => [key, computeIncreases(column)])),
  };
}

export const ZERO_COUNT_BOUNDS: GuaranteedBounds = { least: 0, most: 0 };

export function sumCountBounds(counts: readonly GuaranteedBounds[]): GuaranteedBounds {
  return { least: sum(counts.map((bounds) => bounds.least)), most: sum(counts.map((bounds) => bounds.most)) };
}
