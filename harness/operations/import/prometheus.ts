/**
 * Imports a saved response of the Prometheus `query_range` API, for a metric that is 1 while a target is up.
 */

import { FlatlineError, getErrorMessage } from '../../base/util/errors.ts';
import type { ImportFormat, ImportJob } from './define.ts';
import type { TextLogSource } from './lines.ts';
import { DEFAULT_SENDER_NAME } from './probes/prepare.ts';

const MAX_RESPONSE_BYTES = 100 * 2 ** 20;
const UP_METRIC = /(?:^|[_:])(?:up|probe_success)$/;
const QUERY_HINT =
  'save the response of /api/v1/query_range for probe_success or up, with the scrape interval as step';

interface Labels {
  readonly __name__?: string;
  readonly instance?: string;
  readonly [label: string]: string | undefined;
}

interface Series {
  readonly labels: Labels;
  /** The samples in time order. Times are in microseconds. */
  readonly samples: readonly { readonly at: number; readonly isUp: boolean }[];
}

interface ApiResponse {
  readonly status?: unknown;
  readonly error?: unknown;
  readonly warnings?: unknown;
  readonly data?: { readonly resultType?: unknown; readonly result?: unknown };
}

const prometheus: ImportFormat = {
  description:
    'a saved Prometheus query_range response for probe_success or up; zeros and missing samples count as lost heartbeats',
  options: [],
  recognize: (head) =>
    /^\s*\{/.test(head[0] ?? '') &&
    /"resultType"\s*:\s*"(?:matrix|vector|scalar|string)"|"errorType"\s*:|"result"\s*:\s*\[\s*\{\s*"metric"/.test(
      head.join(''),
    ),
  async read(job) {
    const allSeries = parseAllSeries(await readResponse(job.log), job);
    const step = estimateStep(allSeries);
    const names = senderNames(allSeries);
    for (const [i, { samples }] of allSeries.entries()) {
      const series = job.probes.start(names[i]);
      series.interval = step && step / 1000;
      for (const { at, isUp } of samples) series.add({ isLost: !isUp, time: at });
    }
    return {
      numbering: 'schedule',
      times: { kind: 'alone' },
      clock: 'the Prometheus server’s clock',
      method:
        'one attempt per step of the query, which can hide shorter outages; 0 and missing samples are lost heartbeats',
    };
  },
};
export default prometheus;

async function readResponse(log: TextLogSource): Promise<ApiResponse> {
  const { file } = log;
  let text = '';
  for await (const chunk of log.read()) {
    text += chunk;
    if (text.length > MAX_RESPONSE_BYTES)
      throw new FlatlineError('too-large', 'the response is larger than 100 MB', {
        where: file,
        fix: 'query fewer series or a shorter range',
      });
  }
  try {
    return JSON.parse(text) ?? {};
  } catch (error) {
    throw invalidResponseError(file, `the file is not one complete JSON value: ${getErrorMessage(error)}`);
  }
}

function parseAllSeries({ status, error, warnings, data }: ApiResponse, { log, warn }: ImportJob): Series[] {
  const { file } = log;
  if (status === 'error') throw invalidResponseError(file, `the query failed: ${String(error)}`);
  if (data?.resultType === 'vector' || data?.resultType === 'scalar' || data?.resultType === 'string')
    throw invalidResponseError(
      file,
      `the result is a ${data.resultType} from an instant query, which has no history`,
    );
  if (data?.resultType !== 'matrix' || !Array.isArray(data.result))
    throw invalidResponseError(file, 'expected a matrix in data.result');
  if (Array.isArray(warnings) && warnings.length > 0) warn(`Prometheus warned: ${warnings.join('; ')}`);
  const allSeries = data.result.map((entry) => parseSeries(entry ?? {}, file));
  if (allSeries.length === 0)
    throw new FlatlineError('not-enough-data', 'the query matched no series', {
      where: file,
      fix: QUERY_HINT,
    });
  if (allSeries.some(({ labels }) => labels.__name__ === undefined))
    warn('the series have no metric name; assuming that 1 is up and 0 is down');
  return allSeries;
}

function parseSeries({ metric, values }: { metric?: Labels | null; values?: unknown }, file: string): Series {
  const labels = metric ?? {};
  const name = labels.__name__;
  if (name !== undefined && !UP_METRIC.test(name))
    throw invalidResponseError(file, `the metric ${name} does not indicate whether a target is up`);
  if (!Array.isArray(values) || values.length === 0)
    throw invalidResponseError(file, 'a series has no "values"');
  const samples = values.map((sample: unknown) => {
    const [time, value] = Array.isArray(sample) ? sample : [];
    const number = /^[01](?:\.0+)?$/.test(String(value)) ? Number(value) : undefined;
    if (typeof time !== 'number' || (number === undefined && value !== 'NaN'))
      throw invalidResponseError(
        file,
        `expected a sample with a time and a value of 0 or 1, not ${JSON.stringify(sample).slice(0, 60)}`,
      );
    return { at: 1000 * Math.round(1000 * time), isUp: number === 1 };
  });
  return { labels, samples: samples.sort((a, b) => a.at - b.at) };
}

/**
 * Estimates the step as the median gap between samples, in microseconds. A median is needed because a range
 * selector such as `up[1h]` returns raw samples, which have jitter.
 */
function estimateStep(allSeries: readonly Series[]): number | undefined {
  const gaps = allSeries.flatMap(({ samples }) => samples.slice(1).map(({ at }, i) => at - samples[i]!.at));
  const sorted = Float64Array.from(gaps.filter((gap) => gap > 0)).sort();
  // Exclude the longer gaps, which span missing samples.
  const singleSteps = sorted.filter((gap) => gap < 1.5 * sorted[Math.floor(sorted.length / 10)]!);
  return singleSteps[Math.floor(singleSteps.length / 2)];
}

/**
 * Returns a sender name for each series: the `instance` label if it is unique, or else the values of all
 * labels that differ.
 */
function senderNames(allSeries: readonly Series[]): string[] {
  const instances = allSeries.map(({ labels }) => labels.instance);
  if (new Set(instances).size === allSeries.length)
    return instances.map((name) => String(name ?? DEFAULT_SENDER_NAME));
  const keys = new Set(allSeries.flatMap(({ labels }) => Object.keys(labels)));
  const differing = [...keys].filter((key) =>
    allSeries.some(({ labels }) => labels[key] !== allSeries[0]!.labels[key]),
  );
  return allSeries.map(
    ({ labels }) => differing.flatMap((key) => labels[key] ?? []).join('/') || DEFAULT_SENDER_NAME,
  );
}

function invalidResponseError(file: string, message: string): FlatlineError {
  return new FlatlineError('invalid-file', message, { where: file, fix: QUERY_HINT });
}
