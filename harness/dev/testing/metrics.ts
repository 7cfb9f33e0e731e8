/** The metrics that a kubelet would have about a liveness probe, and how Prometheus hands out series. */
import type { Ms } from '../../base/model.ts';
import type { Series } from '../../judge/tuning/prometheus/counters.ts';

/** In seconds: the default buckets, which the kubelet uses. */
const EDGES = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, Infinity];

interface Probed {
  /** How long each answer took; infinite if there was none. */
  readonly answers: ArrayLike<Ms>;
  readonly interval?: Ms;
  readonly timeout?: Ms;
  /** So many probes are between two samples. */
  readonly every?: number;
  /** Before these probes, the kubelet starts again. */
  readonly restarts?: readonly number[];
  readonly container?: string;
}

/** As in the kubelet, a series exists only once it has counted something. */
export function kubeletSeries(probed: Probed): Series[] {
  const { answers, interval = 10_000, timeout = 1000, every = 30, restarts = [], container = 'api' } = probed;
  const counter = (
    name: string,
    own: Series['labels'],
    counts: (answer: Ms) => boolean,
    exists = counts,
  ): Series => {
    const samples: [number, number][] = [];
    let count: number | undefined;
    for (let i = 0; i < answers.length; i++) {
      if (restarts.includes(i)) count = undefined;
      if (exists(answers[i]!)) count = (count ?? 0) + Number(counts(answers[i]!));
      if (count !== undefined && (i % every === 0 || i === answers.length - 1))
        samples.push([i * interval, count]);
    }
    return { name, labels: { probe_type: 'Liveness', namespace: 'shop', container, ...own }, samples };
  };
  const isInTime = (answer: Ms): boolean => answer <= timeout;
  return [
    counter('prober_probe_total', { result: 'successful' }, isInTime),
    counter('prober_probe_total', { result: 'failed' }, (answer) => !isInTime(answer)),
    ...EDGES.map((edge) =>
      counter(
        'prober_probe_duration_seconds_bucket',
        { le: edge < Infinity ? String(edge) : '+Inf' },
        (answer) => answer <= Math.min(timeout, 1000 * edge),
        isInTime,
      ),
    ),
  ].filter(({ samples }) => samples.length > 0);
}

export function apiAnswer(series: readonly Series[]): string {
  const result = series.map(({ name, labels, samples }) => ({
    metric: { ...(name && { __name__: name }), ...labels },
    values: samples.map(([at, value]) => [at / 1000, String(value)]),
  }));
  return JSON.stringify({ status: 'success', data: { resultType: 'matrix', result } });
}
