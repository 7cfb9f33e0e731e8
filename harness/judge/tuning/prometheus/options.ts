/** What the counts say about one set of values. */
import type { SystemMetrics, Values } from '../../../catalogue/systems/model/define.ts';
import type { SystemInUse } from '../../../catalogue/systems/settings/current.ts';
import type { BoundedOption } from '../decision.ts';
import { distanceOf, spareFactor } from '../judge.ts';
import type { Target } from '../targets.ts';
import { totalOf } from './counters.ts';
import { type Buckets, longerThan } from './histogram.ts';
import { type CountedProbes, mostRuns } from './probes.ts';
import type { PrometheusOption } from './result.ts';
import { verdictWithin } from './verdict.ts';

interface Counted extends SystemInUse {
  readonly metrics: SystemMetrics;
  readonly targets: readonly Target[];
  readonly histograms: ReadonlyMap<string, Buckets>;
  readonly probes: CountedProbes | undefined;
}

export function judgeWithin(
  counted: Counted,
  values: Values,
): BoundedOption & Pick<PrometheusOption, 'values' | 'longer' | 'mostFalsePositives'> {
  const { system, today, metrics, targets, histograms, probes } = counted;
  // a probe that failed may have taken any time
  const failed = { least: 0, most: probes?.failed.most ?? 0 };
  const longer = Array.from(histograms, ([name, buckets]) => [
    name,
    totalOf([longerThan(buckets, values[metrics.timeout]!), failed]),
  ]);
  const changed = Object.keys(values).filter((name) => values[name] !== today[name]).length;
  const most = probes && mostRestarts(counted, values, probes);
  const verdict =
    probes && most !== undefined
      ? verdictWithin(targets, {
          model: system.model(values),
          isToday: changed === 0,
          most: changed === 0 ? most : mostRestarts(counted, withLongerSilences(counted, values), probes)!,
          probes,
        })
      : 'inconclusive';
  return {
    values,
    changed,
    distance: distanceOf(values, today),
    longer: Object.fromEntries(longer),
    ...(most !== undefined && { mostFalsePositives: most }),
    ...(targets.length > 0 && { verdict }),
  };
}

/** A change must hold if every silence had lasted longer, as on a recording. Then fewer failures in a row are enough. */
function withLongerSilences({ system, metrics, targets }: Counted, values: Values): Values {
  const { inRow } = metrics.probes!;
  const model = system.model(values);
  const failures = Math.floor(Number(model.with['timeout']) / (spareFactor(targets) * model.interval));
  return { ...values, [inRow]: Math.max(1, Math.min(values[inRow]!, failures)) };
}

/** Undefined if it takes a histogram that is missing. */
function mostRestarts(
  { today, metrics, histograms }: Counted,
  values: Values,
  probes: CountedProbes,
): number | undefined {
  const timeout = metrics.timeout;
  const inRow = metrics.probes!.inRow;
  // the restart ends a run of failures, which might have gone on
  const runs = mostRuns(probes, Math.min(values[inRow]!, today[inRow]!));
  const slow = longerThan([...histograms.values()].flat(), values[timeout]!);
  if (values[timeout]! >= today[timeout]! && slow.least === 0) return runs;
  // each answer that would be too late now can complete a run
  return histograms.size > 0 ? runs + slow.most : undefined;
}
