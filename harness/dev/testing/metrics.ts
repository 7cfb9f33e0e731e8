/**
 * Builds the Prometheus metrics that a kubelet would export for a liveness probe, and the API responses that
 * carry them.
 */
import type { Ms } from '../../base/model/cluster.ts';
import type { PrometheusSeries } from '../../operations/prometheus/judge/counters.ts';

/** The upper bounds in seconds of Prometheus's default histogram buckets, which the kubelet uses. */
const BUCKET_BOUNDS_SECONDS = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, Infinity];

interface ProbeHistory {
  /** The response time of each probe, or Infinity if the probe got no response. */
  readonly answers: ArrayLike<Ms>;
  readonly interval?: Ms;
  readonly timeout?: Ms;
  /** The number of liveness probes between two Prometheus samples. */
  readonly every?: number;
  /** The indexes of the probes before which the kubelet restarts and resets its counters. */
  readonly restarts?: readonly number[];
  readonly container?: string;
}

/**
 * Builds the kubelet's probe counters and its histogram of probe durations. As in the kubelet, a series
 * appears only after its first event.
 */
export function buildKubeletProbeSeries(history: ProbeHistory): PrometheusSeries[] {
  const {
    answers,
    interval = 10_000,
    timeout = 1000,
    every = 30,
    restarts = [],
    container = 'api',
  } = history;
  const counter = (
    name: string,
    extraLabels: PrometheusSeries['labels'],
    counts: (answer: Ms) => boolean,
    exists = counts,
  ): PrometheusSeries => {
    const samples: [number, number][] = [];
    let count: number | undefined;
    for (let i = 0; i < answers.length; i++) {
      if (restarts.includes(i)) count = undefined;
      if (exists(answers[i]!)) count = (count ?? 0) + Number(counts(answers[i]!));
      if (count !== undefined && (i % every === 0 || i === answers.length - 1))
        samples.push([i * interval, count]);
    }
    return {
      name,
      labels: { probe_type: 'Liveness', namespace: 'shop', container, ...extraLabels },
      samples,
    };
  };
  const isInTime = (answer: Ms): boolean => answer <= timeout;
  return [
    counter('prober_probe_total', { result: 'successful' }, isInTime),
    counter('prober_probe_total', { result: 'failed' }, (answer) => !isInTime(answer)),
    ...BUCKET_BOUNDS_SECONDS.map((edge) =>
      counter(
        'prober_probe_duration_seconds_bucket',
        { le: edge < Infinity ? String(edge) : '+Inf' },
        (answer) => answer <= Math.min(timeout, 1000 * edge),
        isInTime,
      ),
    ),
  ].filter(({ samples }) => samples.length > 0);
}

/** Formats series as the JSON response of a Prometheus range query. */
export function formatPrometheusApiResponse(series: readonly PrometheusSeries[]): string {
  const result = series.map(({ name, labels, samples }) => ({
    metric: { ...(name && { __name__: name }), ...labels },
    values: samples.map(([at, value]) => [at / 1000, String(value)]),
  }));
  return JSON.stringify({ status: 'success', data: { resultType: 'matrix', result } });
}
