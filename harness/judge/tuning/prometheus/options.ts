/** Evaluates one set of values for a system's settings against its Prometheus counts. */
import type { SettingValues, SystemPrometheusMetrics } from '../../../catalogue/systems/model/define.ts';
import type { SystemWithCurrentValues } from '../../../catalogue/systems/settings/current.ts';
import type { BoundedOption } from '../decision.ts';
import { distanceOf, spareFactor } from '../judge.ts';
import type { Target } from '../targets.ts';
import { totalOf } from './counters.ts';
import { type Buckets, longerThan } from './histogram.ts';
import { type CountedProbes, mostRuns } from './probes.ts';
import type { PrometheusOption } from './result.ts';
import { verdictWithin } from './verdict.ts';

interface PrometheusCounts extends SystemWithCurrentValues {
  readonly metrics: SystemPrometheusMetrics;
  readonly targets: readonly Target[];
  readonly histograms: ReadonlyMap<string, Buckets>;
  readonly probes: CountedProbes | undefined;
}

export function judgeWithin(
  counts: PrometheusCounts,
  values: SettingValues,
): BoundedOption & Pick<PrometheusOption, 'values' | 'longer' | 'mostFalsePositives'> {
  const { system, today, metrics, targets, histograms, probes } = counts;
  // A failed probe may have taken any amount of time, so it may have exceeded the timeout.
  const failed = { least: 0, most: probes?.failed.most ?? 0 };
  const longer = Array.from(histograms, ([name, buckets]) => [
    name,
    totalOf([longerThan(buckets, values[metrics.timeout]!), failed]),
  ]);
  const changed = Object.keys(values).filter((name) => values[name] !== today[name]).length;
  const maxRestarts = probes && boundRestarts(counts, values, probes);
  const verdict =
    probes && maxRestarts !== undefined
      ? verdictWithin(targets, {
          model: system.model(values),
          isToday: changed === 0,
          most:
            changed === 0 ? maxRestarts : boundRestarts(counts, applySilenceMargin(counts, values), probes)!,
          probes,
        })
      : 'inconclusive';
  return {
    values,
    changed,
    distance: distanceOf(values, today),
    longer: Object.fromEntries(longer),
    ...(maxRestarts !== undefined && { mostFalsePositives: maxRestarts }),
    ...(targets.length > 0 && { verdict }),
  };
}

/**
 * Lowers the number of consecutive failures that are needed, to simulate longer silences. As with a trace, a
 * change must meet the targets even if every silence had lasted longer.
 */
function applySilenceMargin(
  { system, metrics, targets }: PrometheusCounts,
  values: SettingValues,
): SettingValues {
  const { inRow } = metrics.probes!;
  const model = system.model(values);
  const failures = Math.floor(Number(model.with['timeout']) / (spareFactor(targets) * model.interval));
  return { ...values, [inRow]: Math.max(1, Math.min(values[inRow]!, failures)) };
}

/**
 * Returns an upper bound on the restarts that these values would have caused, or undefined if that needs a
 * histogram that is missing.
 */
function boundRestarts(
  { today, metrics, histograms }: PrometheusCounts,
  values: SettingValues,
  probes: CountedProbes,
): number | undefined {
  const timeout = metrics.timeout;
  const inRow = metrics.probes!.inRow;
  // A restart cut off each run of failures at the current threshold, so the run might have been longer.
  const runs = mostRuns(probes, Math.min(values[inRow]!, today[inRow]!));
  const slow = longerThan([...histograms.values()].flat(), values[timeout]!);
  if (values[timeout]! >= today[timeout]! && slow.least === 0) return runs;
  // Each response that would miss this timeout could complete another run of failures.
  return histograms.size > 0 ? runs + slow.most : undefined;
}
