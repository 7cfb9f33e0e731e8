/** Parses series from a Prometheus API response, or from the text that a process exposes at /metrics. */
import { FlatlineError } from '../../../base/util/errors.ts';
import type { PrometheusSeries } from '../judge/counters.ts';
import { splitJsonDocuments } from './documents.ts';

/** The size limit for a response or a saved file, which is read into memory in one piece. */
export const MAX_PROMETHEUS_RESPONSE_BYTES = 100e6;

export function responseTooLargeError(where: string): FlatlineError {
  return new FlatlineError(
    'too-large',
    `the Prometheus response is larger than ${MAX_PROMETHEUS_RESPONSE_BYTES / 1e6} MB`,
    {
      where,
      fix: 'select fewer series with --labels, such as pod=~api-1.*',
    },
  );
}

/**
 * Parses an API response or /metrics output. The result includes series without samples, such as native
 * histograms.
 */
export function parsePrometheusSeries(input: string, where: string, fix: string): PrometheusSeries[] {
  const text = input.trim();
  const invalid: Refusal = (what, ownFix = fix) =>
    new FlatlineError('invalid-file', what, { where, fix: ownFix });
  if (text === '') throw invalid('expected a Prometheus response, but the input is empty');
  if (text.startsWith('<')) throw invalid('expected a Prometheus response, but got a web page');
  const series = /^[{[]/.test(text) ? parseApiResponses(text, invalid) : parseMetricsText(text);
  if (series) return series;
  throw invalid('this is neither a Prometheus API response nor /metrics output');
}

type Refusal = (what: string, fix?: string) => FlatlineError;

interface ApiResponse {
  readonly status?: unknown;
  readonly error?: unknown;
  readonly isPartial?: unknown;
  readonly warnings?: unknown;
  readonly data?: { readonly result?: unknown };
}

function tryParseJson(text: string): ApiResponse | undefined {
  try {
    return JSON.parse(text) ?? undefined;
  } catch {
    return undefined;
  }
}

/** Returns the error message in the response to a rejected query, or undefined if there is none. */
export function extractQueryError(text: string): string | undefined {
  const error = tryParseJson(text)?.error;
  return typeof error === 'string' ? error : undefined;
}

/** Parses a text that holds either one API response, or one response per metric name. */
function parseApiResponses(text: string, invalid: Refusal): PrometheusSeries[] | undefined {
  const seriesByResponse: PrometheusSeries[][] = [];
  const seen = new Set<string>();
  for (const document of splitJsonDocuments(text)) {
    const series = parseApiResponse(document, invalid);
    if (!series) return undefined;
    const keys = series.map(({ name, labels }) => JSON.stringify([name, Object.entries(labels).sort()]));
    const repeated = series.find(({ name }, i) => name !== '' && seen.has(keys[i]!));
    if (repeated) throw invalid(`${repeated.name} appears in two responses and would be counted twice`);
    for (const key of keys) seen.add(key);
    seriesByResponse.push(series);
  }
  return seriesByResponse.flat();
}

function parseApiResponse(text: string, invalid: Refusal): PrometheusSeries[] | undefined {
  const response = tryParseJson(text);
  if (!response) throw invalid('this JSON is malformed or truncated');
  if (response.status === 'error') throw invalid(`Prometheus rejected the query: ${String(response.error)}`);
  // Thanos and VictoriaMetrics return partial results when some of their stores are down.
  const [warning] = Array.isArray(response.warnings) ? response.warnings : [];
  if (response.isPartial === true || warning !== undefined)
    throw invalid(
      `this response may be incomplete: ${String(warning ?? 'isPartial is set')}`,
      'query again when all stores behind the server are up',
    );
  const result = response.data?.result;
  if (!Array.isArray(result) || !result.every((entry) => entry?.metric instanceof Object)) return undefined;
  return result.map(
    ({ metric: { __name__: name = '', ...labels }, value, values = value ? [value] : [] }) => {
      if (
        !Array.isArray(values) ||
        !values.every((sample) => Array.isArray(sample) && Number.isFinite(sample[0]))
      )
        throw invalid(`the samples of ${name} are not [timestamp, value] pairs`);
      const samples = values.map(([at, count]): [number, number] => [Math.round(1000 * at), Number(count)]);
      return {
        name: String(name),
        labels: Object.fromEntries(
          Object.entries(labels).map(([label, labelValue]) => [label, String(labelValue)]),
        ),
        // Prometheus marks the end of a series with NaN.
        samples: samples.filter(([, count]) => !Number.isNaN(count)).sort(([a], [b]) => a - b),
      };
    },
  );
}

const LINE =
  /^\s*([a-z_:][\w:]*)(?:\{((?:[^"}]|"(?:[^"\\]|\\.)*")*)\})?\s+([-+]?[\d.]+(?:e[-+]?\d+)?)(?:\s|$)/i;
const LABEL = /\b(\w+)="((?:[^"\\]|\\.)*)"/g;
/**
 * Lines of /metrics output with this many characters or more are skipped. No line of a histogram is that
 * long.
 */
const MAX_LINE_LENGTH = 10_000;

function parseMetricsText(text: string): PrometheusSeries[] | undefined {
  const seen = new Map<string, number>();
  const series = text.split(/\r\n?|\n/).flatMap((line): PrometheusSeries[] => {
    const [, name, labelText = '', value] = (line.length < MAX_LINE_LENGTH && LINE.exec(line)) || [];
    if (name === undefined) return [];
    // The file may concatenate the output of several processes, so a repeated series belongs to the next
    // process.
    const process = (seen.get(name + labelText) ?? 0) + 1;
    seen.set(name + labelText, process);
    const labels = Object.fromEntries(
      Array.from(labelText.matchAll(LABEL), ([, label, labelValue]) => [label, labelValue]),
    );
    return [{ name, labels: { ...labels, __process__: String(process) }, samples: [[0, Number(value)]] }];
  });
  return series.length > 0 ? series : undefined;
}
