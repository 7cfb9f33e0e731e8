/**
 * Implements `flatline tune --prometheus`, which evaluates a system's settings from its Prometheus metrics.
 */
import { findMax } from '../../../base/stats/arrays.ts';
import { flatlineVersion } from '../../../base/util/host.ts';
import type { SystemPrometheusMetrics } from '../../../catalogue/systems/model/define.ts';
import {
  chooseRecordingInterval,
  listAlternativeValues,
  listTunableSettings,
} from '../../../catalogue/systems/model/suggested-values.ts';
import type { SystemWithCurrentValues } from '../../../catalogue/systems/settings/current.ts';
import { decideWithinBounds } from '../../../judge/tuning/decision.ts';
import type { TuneTarget } from '../../../judge/tuning/targets.ts';
import { describeChangesAndFailover } from '../../tune/judge/answer.ts';
import {
  type CounterIncreases,
  computeCounterIncreases,
  computeSampleTimeRange,
  groupCountersByLabel,
  type PrometheusSeries,
} from './counters.ts';
import { findSlowScrapeIntervals, parseHistogramBuckets, summarizeHistogramBuckets } from './histogram.ts';
import { countLeaderChanges, filterChangesNearSlowIntervals, findLeaderChanges } from './leaders.ts';
import { evaluateValuesAgainstCounts } from './options.ts';
import { summarizeProbeCounters } from './probes.ts';
import { PROMETHEUS_RESULT_SCHEMA, type PrometheusResult } from './result.ts';

export interface PrometheusSeriesAnalysisRequest extends SystemWithCurrentValues {
  readonly metrics: SystemPrometheusMetrics;
  readonly source: string;
  /** The time series to analyse. There is at least one series, and each has at least one sample. */
  readonly series: readonly PrometheusSeries[];
  readonly targets: readonly TuneTarget[];
}

/**
 * If the observed probe interval differs from the configured interval by more than this factor, the probes
 * are assumed to run with other settings, and no decision is made. The value is a judgement call.
 */
const MAX_PROBE_INTERVAL_RATIO = 1.2;

export function recommendFromPrometheusSeries(request: PrometheusSeriesAnalysisRequest): PrometheusResult {
  const { name, system, today, metrics, series, targets } = request;
  const sampling = computeSampleTimeRange(series);
  const seriesByName = Map.groupBy(series, (entry) => entry.name);
  const counters = (counter = ''): CounterIncreases<string>[] =>
    groupCountersByLabel(seriesByName.get(counter) ?? [], 'result', String).map((group) =>
      computeCounterIncreases(group, sampling),
    );
  const histograms = new Map(
    Object.keys(metrics.histograms)
      .filter((histogram) => seriesByName.has(`${histogram}_bucket`))
      .map((histogram) => [
        histogram,
        parseHistogramBuckets(seriesByName.get(`${histogram}_bucket`)!, sampling),
      ]),
  );
  const nodes = counters(metrics.leaders);
  const containers = counters(metrics.probes?.counter);
  const changes = findLeaderChanges(nodes);
  const { interval } = system.model(today);
  const probes = containers.length > 0 ? summarizeProbeCounters(containers, interval) : undefined;
  const isOtherInterval =
    probes !== undefined &&
    Number.isFinite(probes.interval) &&
    sampling.length > 10 * interval &&
    Math.max(probes.interval / interval, interval / probes.interval) > MAX_PROBE_INTERVAL_RATIO;
  const [inUse, ...others] = [today, ...listAlternativeValues(system, today)].map((values) =>
    evaluateValuesAgainstCounts({ ...request, histograms, probes }, values),
  );
  const isUsable = probes !== undefined && Number.isFinite(probes.interval) && !isOtherInterval;
  const length = isUsable ? Math.min(sampling.length, probes.observedTime) : 0;
  const { decision, chosen } = decideWithinBounds(inUse!, others, length);
  // Every process exports every metric, so any one metric is enough to find restarts and missing samples.
  const processes: readonly CounterIncreases<unknown>[] = [containers, nodes, ...histograms.values()].find(
    (growths) => growths.length > 0,
  )!;
  const stretches = processes.flatMap((growth) => growth.stretches);
  return {
    schema: PROMETHEUS_RESULT_SCHEMA,
    flatline: flatlineVersion(),
    system: name,
    title: system.title,
    today,
    source: request.source,
    ...(sampling.length > 0 && { period: sampling }),
    restarts: stretches.filter(({ isRestart }) => isRestart).length,
    longestGap: findMax([0, ...stretches.map(({ from, until, isGap }) => (isGap ? until - from : 0))]),
    missing: listRequiredSeriesNames(metrics).filter((seriesName) => !seriesByName.has(seriesName)),
    histograms: Array.from(histograms, ([histogram, buckets]) => {
      const { over, stretches: slow } = findSlowScrapeIntervals(buckets, today[metrics.timeout]!);
      const near = { count: countLeaderChanges(filterChangesNearSlowIntervals(changes, slow)), over };
      return {
        name: histogram,
        what: metrics.histograms[histogram]!,
        ...summarizeHistogramBuckets(buckets),
        ...(changes.length > 0 && sampling.length > 0 && { nearLeaderChanges: near }),
      };
    }),
    ...(nodes.length > 0 && { leaderChanges: countLeaderChanges(changes) }),
    ...(probes && {
      probes: {
        failed: probes.failed,
        observedTime: probes.observedTime,
        ...(isOtherInterval && { otherInterval: probes.interval }),
      },
    }),
    targets: targets.map(({ text }) => text),
    decision,
    changes: chosen ? describeChangesAndFailover(system, today, chosen.values).changes : {},
    interval: chooseRecordingInterval(system, today),
    options: [inUse!, ...others.filter((option) => option.changed === 1 || option === chosen)]
      .map(({ values, changed, distance, ...bounds }) => ({
        ...describeChangesAndFailover(system, today, values),
        ...bounds,
      }))
      .sort((a, b) =>
        listTunableSettings(system).reduce(
          (order, setting) => order || a.values[setting]! - b.values[setting]!,
          0,
        ),
      ),
  };
}

/** Returns the names of all Prometheus series that are read for a system. */
export function listRequiredSeriesNames({ histograms, leaders, probes }: SystemPrometheusMetrics): string[] {
  const counters = [leaders, probes?.counter].filter((counter) => counter !== undefined);
  return [...Object.keys(histograms).map((histogram) => `${histogram}_bucket`), ...counters];
}
