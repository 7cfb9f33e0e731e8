/**
 * Derives guaranteed bounds from histogram buckets. Unlike `histogram_quantile()`, this assumes nothing about
 * the distribution within a bucket.
 */
import type { Ms } from '../../../base/model/cluster.ts';
import { findMax, findMin } from '../../../base/stats/arrays.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import { roundToMicroseconds } from '../../../base/util/units.ts';
import {
  type CounterGroup,
  type CounterIncreases,
  computeCounterIncreases,
  groupCountersByLabel,
  type PrometheusSeries,
  type SampleTimeRange,
  type ScrapeInterval,
  sumCountBounds,
} from './counters.ts';
import type { GuaranteedBounds, HistogramSummary } from './result.ts';

/**
 * For each process and bucket boundary, the number of observations above that boundary. Boundary 0 counts
 * them all.
 */
export type HistogramBucketCounts = readonly CounterIncreases<Ms>[];

export function parseHistogramBuckets(
  series: readonly PrometheusSeries[],
  sampling: SampleTimeRange,
): HistogramBucketCounts {
  const parseEdge = (le: string): Ms => {
    if (/^\+?inf(inity)?$/i.test(le)) return Infinity;
    if (Number(le) > 0) return roundToMicroseconds(1000 * Number(le));
    throw incompleteHistogramError(
      series,
      le === '' ? 'a bucket has no le label' : `a bucket has the invalid bound "${le}"`,
    );
  };
  return groupCountersByLabel(series, 'le', parseEdge).map((counters) => {
    if (!counters.columns.has(Infinity))
      throw incompleteHistogramError(series, 'the bucket le="+Inf" is missing');
    return computeCounterIncreases(toCountsAboveEdges(counters), sampling);
  });
}

function incompleteHistogramError([first]: readonly PrometheusSeries[], why: string): FlatlineError {
  return new FlatlineError('invalid-file', `${first!.name} is not a complete histogram: ${why}`, {
    where: 'flag --prometheus',
    fix: 'keep all buckets, both in the query and in the relabeling rules',
  });
}

/**
 * Converts cumulative buckets to counts above each boundary. Boundaries that are missing from any sample are
 * dropped, because their counts cannot be compared.
 */
function toCountsAboveEdges({ times, columns }: CounterGroup<Ms>): CounterGroup<Ms> {
  const totals = columns.get(Infinity)!;
  const rows = [...times.keys()].filter((row) => totals[row] !== undefined);
  const above = [...columns]
    .filter(([edge, column]) => edge < Infinity && rows.every((row) => column[row]! <= totals[row]!))
    .sort(([a], [b]) => a - b)
    .map(([edge, column]) => [edge, rows.map((row) => totals[row]! - column[row]!)] as const);
  return {
    times: rows.map((row) => times[row]!),
    columns: new Map([[0, rows.map((row) => totals[row]!)], ...above]),
  };
}

function listEdges({ counts }: CounterIncreases<Ms>): Ms[] {
  return [...counts.keys()];
}

function countAbove({ counts }: CounterIncreases<Ms>, edge: Ms | undefined): GuaranteedBounds {
  return sumCountBounds(edge === undefined ? [] : counts.get(edge)!);
}

function findEdgeAtOrBelow(growth: CounterIncreases<Ms>, limit: Ms): Ms {
  return listEdges(growth).findLast((edge) => edge <= limit)!;
}

/**
 * Returns bounds on the number of observations longer than `limit`, from the bucket boundaries on either
 * side.
 */
export function countObservationsLongerThan(buckets: HistogramBucketCounts, limit: Ms): GuaranteedBounds {
  return sumCountBounds(
    buckets.map((growth) => {
      const next = listEdges(growth).find((edge) => edge >= limit);
      return {
        least: countAbove(growth, next).least,
        most: countAbove(growth, findEdgeAtOrBelow(growth, limit)).most,
      };
    }),
  );
}

/** Returns bounds on the duration that the given fraction of observations exceeds, in the slowest process. */
function boundTailQuantile(buckets: HistogramBucketCounts, fraction: number): HistogramSummary['longest'] {
  const perProcess = buckets.map((growth) => {
    const total = countAbove(growth, 0);
    return {
      least:
        listEdges(growth).findLast((edge) => countAbove(growth, edge).least > fraction * total.most) ?? 0,
      most:
        listEdges(growth).find((edge) => countAbove(growth, edge).most <= fraction * total.least) ?? Infinity,
    };
  });
  const most = findMax(perProcess.map((bounds) => bounds.most));
  return { least: findMax(perProcess.map((bounds) => bounds.least)), most: most < Infinity ? most : null };
}

export function summarizeHistogramBuckets(
  buckets: HistogramBucketCounts,
): Pick<HistogramSummary, 'count' | 'typical' | 'longest'> {
  return {
    count: countObservationsLongerThan(buckets, 0),
    typical: boundTailQuantile(buckets, 0.5),
    longest: boundTailQuantile(buckets, 0),
  };
}

/**
 * Returns the scrape intervals with an observation above the highest bucket boundary that is at most `limit`.
 * `over` is that boundary.
 */
export function findSlowScrapeIntervals(
  buckets: HistogramBucketCounts,
  limit: Ms,
): { over: Ms; stretches: ScrapeInterval[] } {
  const over = findMin(buckets.map((growth) => findEdgeAtOrBelow(growth, limit)));
  const stretches = buckets.flatMap((growth) => {
    const counts = growth.counts.get(findEdgeAtOrBelow(growth, limit))!;
    return growth.stretches.filter(({ isGap }, i) => !isGap && counts[i]!.least > 0);
  });
  return { over, stretches };
}
