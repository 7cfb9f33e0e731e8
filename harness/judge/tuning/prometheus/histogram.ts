/** What the buckets of a histogram say for sure. Nothing is assumed about the times within a bucket, as `histogram_quantile()` would. */
import type { Ms } from '../../../base/model.ts';
import { greatest, least } from '../../../base/stats/arrays.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import { wholeMicroseconds } from '../../../base/util/units.ts';
import {
  type CounterGroup,
  countersOf,
  type Growth,
  growthOf,
  type SampleStretch,
  type Sampling,
  type Series,
  totalOf,
} from './counters.ts';
import type { Between, HistogramSummary } from './result.ts';

/** For each process and edge of a bucket, how many took longer. All took longer than 0. */
export type Buckets = readonly Growth<Ms>[];

export function bucketsOf(series: readonly Series[], sampling: Sampling): Buckets {
  const edgeOf = (le: string): Ms => {
    if (/^\+?inf(inity)?$/i.test(le)) return Infinity;
    if (Number(le) > 0) return wholeMicroseconds(1000 * Number(le));
    throw unusable(series, le === '' ? 'a bucket has no le label' : `a bucket has the invalid bound "${le}"`);
  };
  return countersOf(series, 'le', edgeOf).map((counters) => {
    if (!counters.columns.has(Infinity)) throw unusable(series, 'the bucket le="+Inf" is missing');
    return growthOf(aboveEdges(counters), sampling);
  });
}

function unusable([first]: readonly Series[], why: string): FlatlineError {
  return new FlatlineError('invalid-file', `${first!.name} is not a complete histogram: ${why}`, {
    where: 'flag --prometheus',
    fix: 'keep all buckets, both in the query and in the relabeling rules',
  });
}

/** Only edges that exist all the time can be compared. */
function aboveEdges({ times, columns }: CounterGroup<Ms>): CounterGroup<Ms> {
  const all = columns.get(Infinity)!;
  const rows = [...times.keys()].filter((row) => all[row] !== undefined);
  const above = [...columns]
    .filter(([edge, column]) => edge < Infinity && rows.every((row) => column[row]! <= all[row]!))
    .sort(([a], [b]) => a - b)
    .map(([edge, column]) => [edge, rows.map((row) => all[row]! - column[row]!)] as const);
  return {
    times: rows.map((row) => times[row]!),
    columns: new Map([[0, rows.map((row) => all[row]!)], ...above]),
  };
}

function edgesOf({ counts }: Growth<Ms>): Ms[] {
  return [...counts.keys()];
}

function above({ counts }: Growth<Ms>, edge: Ms | undefined): Between {
  return totalOf(edge === undefined ? [] : counts.get(edge)!);
}

function edgeUpTo(one: Growth<Ms>, limit: Ms): Ms {
  return edgesOf(one).findLast((edge) => edge <= limit)!;
}

/** At least those beyond the next edge, and at most those beyond the last one. */
export function longerThan(buckets: Buckets, limit: Ms): Between {
  return totalOf(
    buckets.map((one) => {
      const next = edgesOf(one).find((edge) => edge >= limit);
      return { least: above(one, next).least, most: above(one, edgeUpTo(one, limit)).most };
    }),
  );
}

/** The time that a share of them exceeds, in the slowest process. */
function exceededBy(buckets: Buckets, share: number): HistogramSummary['longest'] {
  const each = buckets.map((one) => {
    const all = above(one, 0);
    return {
      least: edgesOf(one).findLast((edge) => above(one, edge).least > share * all.most) ?? 0,
      most: edgesOf(one).find((edge) => above(one, edge).most <= share * all.least) ?? Infinity,
    };
  });
  const most = greatest(each.map((one) => one.most));
  return { least: greatest(each.map((one) => one.least)), most: most < Infinity ? most : null };
}

export function summaryOf(buckets: Buckets): Pick<HistogramSummary, 'count' | 'typical' | 'longest'> {
  return {
    count: longerThan(buckets, 0),
    typical: exceededBy(buckets, 0.5),
    longest: exceededBy(buckets, 0),
  };
}

/** When some took longer than the last edge up to the limit. */
export function slowStretches(buckets: Buckets, limit: Ms): { over: Ms; stretches: SampleStretch[] } {
  const over = least(buckets.map((one) => edgeUpTo(one, limit)));
  const stretches = buckets.flatMap((one) => {
    const counts = one.counts.get(edgeUpTo(one, limit))!;
    return one.stretches.filter(({ isGap }, i) => !isGap && counts[i]!.least > 0);
  });
  return { over, stretches };
}
