/** `flatline tune --prometheus`: what the metrics of a system say about its settings. */
import { greatest } from '../../../base/stats/arrays.ts';
import { version } from '../../../base/util/host.ts';
import type { SystemMetrics } from '../../../catalogue/systems/model/define.ts';
import {
  otherValues,
  recordingInterval,
  tunable,
} from '../../../catalogue/systems/model/suggested-values.ts';
import type { SystemInUse } from '../../../catalogue/systems/settings/current.ts';
import { offered } from '../answer.ts';
import { decideWithinBounds } from '../decision.ts';
import type { Target } from '../targets.ts';
import { countersOf, type Growth, growthOf, type Series, samplingOf } from './counters.ts';
import { bucketsOf, slowStretches, summaryOf } from './histogram.ts';
import { changesNear, countOf, leaderChangesOf } from './leaders.ts';
import { judgeWithin } from './options.ts';
import { probesOf } from './probes.ts';
import { PROMETHEUS_SCHEMA, type PrometheusResult } from './result.ts';

export interface SeriesRequest extends SystemInUse {
  readonly metrics: SystemMetrics;
  readonly source: string;
  /** Not empty, and each has samples. */
  readonly series: readonly Series[];
  readonly targets: readonly Target[];
}

/** Probes that come more or less often by this factor have other settings. */
const OTHER_INTERVAL = 1.2;

export function adviseFromSeries(request: SeriesRequest): PrometheusResult {
  const { name, system, today, metrics, series, targets } = request;
  const sampling = samplingOf(series);
  const named = Map.groupBy(series, (one) => one.name);
  const counters = (counter = ''): Growth<string>[] =>
    countersOf(named.get(counter) ?? [], 'result', String).map((one) => growthOf(one, sampling));
  const histograms = new Map(
    Object.keys(metrics.histograms)
      .filter((one) => named.has(`${one}_bucket`))
      .map((one) => [one, bucketsOf(named.get(`${one}_bucket`)!, sampling)]),
  );
  const members = counters(metrics.leaders);
  const containers = counters(metrics.probes?.counter);
  const changes = leaderChangesOf(members);
  const { interval } = system.model(today);
  const probes = containers.length > 0 ? probesOf(containers, interval) : undefined;
  const isOtherInterval =
    probes !== undefined &&
    Number.isFinite(probes.interval) &&
    sampling.length > 10 * interval &&
    Math.max(probes.interval / interval, interval / probes.interval) > OTHER_INTERVAL;
  const [inUse, ...others] = [today, ...otherValues(system, today)].map((values) =>
    judgeWithin({ ...request, histograms, probes }, values),
  );
  const isUsable = probes !== undefined && Number.isFinite(probes.interval) && !isOtherInterval;
  const length = isUsable ? Math.min(sampling.length, probes.observedTime) : 0;
  const { decision, chosen } = decideWithinBounds(inUse!, others, length);
  // each process has every metric
  const processes: readonly Growth<unknown>[] = [containers, members, ...histograms.values()].find(
    (all) => all.length > 0,
  )!;
  const stretches = processes.flatMap((one) => one.stretches);
  return {
    schema: PROMETHEUS_SCHEMA,
    flatline: version(),
    system: name,
    title: system.title,
    today,
    source: request.source,
    ...(sampling.length > 0 && { period: sampling }),
    restarts: stretches.filter(({ isRestart }) => isRestart).length,
    longestGap: greatest([0, ...stretches.map(({ from, until, isGap }) => (isGap ? until - from : 0))]),
    missing: seriesNames(metrics).filter((one) => !named.has(one)),
    histograms: Array.from(histograms, ([own, buckets]) => {
      const { over, stretches: slow } = slowStretches(buckets, today[metrics.timeout]!);
      const near = { count: countOf(changesNear(changes, slow)), over };
      return {
        name: own,
        what: metrics.histograms[own]!,
        ...summaryOf(buckets),
        ...(changes.length > 0 && sampling.length > 0 && { nearLeaderChanges: near }),
      };
    }),
    ...(members.length > 0 && { leaderChanges: countOf(changes) }),
    ...(probes && {
      probes: {
        failed: probes.failed,
        observedTime: probes.observedTime,
        ...(isOtherInterval && { otherInterval: probes.interval }),
      },
    }),
    targets: targets.map(({ text }) => text),
    decision,
    changes: chosen ? offered(system, today, chosen.values).changes : {},
    interval: recordingInterval(system, today),
    options: [inUse!, ...others.filter((one) => one.changed === 1 || one === chosen)]
      .map(({ values, changed, distance, ...bounds }) => ({ ...offered(system, today, values), ...bounds }))
      .sort((a, b) => tunable(system).reduce((order, one) => order || a.values[one]! - b.values[one]!, 0)),
  };
}

/** Of all series that are read. */
export function seriesNames({ histograms, leaders, probes }: SystemMetrics): string[] {
  const counters = [leaders, probes?.counter].filter((one) => one !== undefined);
  return [...Object.keys(histograms).map((one) => `${one}_bucket`), ...counters];
}
