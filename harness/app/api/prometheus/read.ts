/** Reads series: an answer of the API of Prometheus, or the text that a process offers at /metrics. */
import { FlatlineError } from '../../../base/util/errors.ts';
import type { Series } from '../../../judge/tuning/prometheus/counters.ts';
import { splitDocuments } from './documents.ts';

/** Of an answer or a file, which is read at once. */
export const MOST_BYTES = 100e6;

export function tooLarge(where: string): FlatlineError {
  return new FlatlineError('too-large', `the Prometheus response is larger than ${MOST_BYTES / 1e6} MB`, {
    where,
    fix: 'select fewer series with --labels, such as pod=~api-1.*',
  });
}

/** @returns series without samples too, such as native histograms */
export function readSeries(written: string, where: string, fix: string): Series[] {
  const text = written.trim();
  const invalid = (what: string): FlatlineError => new FlatlineError('invalid-file', what, { where, fix });
  if (text === '') throw invalid('expected a Prometheus response, but the input is empty');
  if (text.startsWith('<')) throw invalid('expected a Prometheus response, but got a web page');
  const series = /^[{[]/.test(text) ? fromAnswers(text, invalid) : fromMetrics(text);
  if (series) return series;
  throw invalid('this is neither a Prometheus API response nor /metrics output');
}

interface ApiAnswer {
  readonly status?: unknown;
  readonly error?: unknown;
  readonly isPartial?: unknown;
  readonly warnings?: unknown;
  readonly data?: { readonly result?: unknown };
}

function parsed(text: string): ApiAnswer | undefined {
  try {
    return JSON.parse(text) ?? undefined;
  } catch {
    return undefined;
  }
}

/** Why Prometheus refused a query, if it says so. */
export function refusalIn(text: string): string | undefined {
  const error = parsed(text)?.error;
  return typeof error === 'string' ? error : undefined;
}

/** A file has one answer, or one for each metric name. */
function fromAnswers(text: string, invalid: (what: string) => FlatlineError): Series[] | undefined {
  const answers: Series[][] = [];
  const seen = new Set<string>();
  for (const document of splitDocuments(text)) {
    const series = fromApi(document, invalid);
    if (!series) return undefined;
    const keys = series.map(({ name, labels }) => JSON.stringify([name, Object.entries(labels).sort()]));
    const repeated = series.find(({ name }, i) => name !== '' && seen.has(keys[i]!));
    if (repeated) throw invalid(`${repeated.name} appears in two responses and would be counted twice`);
    for (const key of keys) seen.add(key);
    answers.push(series);
  }
  return answers.flat();
}

function fromApi(text: string, invalid: (what: string) => FlatlineError): Series[] | undefined {
  const answer = parsed(text);
  if (!answer) throw invalid('this JSON is malformed or truncated');
  if (answer.status === 'error') throw invalid(`Prometheus rejected the query: ${String(answer.error)}`);
  // Thanos and VictoriaMetrics answer without the stores that are down
  const [warning] = Array.isArray(answer.warnings) ? answer.warnings : [];
  if (answer.isPartial === true || warning !== undefined)
    throw invalid(`this response may be incomplete: ${String(warning ?? 'isPartial is set')}`);
  const result = answer.data?.result;
  if (!Array.isArray(result) || !result.every((one) => one?.metric instanceof Object)) return undefined;
  return result.map(
    ({ metric: { __name__: name = '', ...labels }, value, values = value ? [value] : [] }) => {
      if (!Array.isArray(values) || !values.every((one) => Array.isArray(one) && Number.isFinite(one[0])))
        throw invalid(`the samples of ${name} are not [timestamp, value] pairs`);
      const samples = values.map(([at, count]): [number, number] => [Math.round(1000 * at), Number(count)]);
      return {
        name: String(name),
        labels: Object.fromEntries(Object.entries(labels).map(([label, own]) => [label, String(own)])),
        // NaN marks the end of a series
        samples: samples.filter(([, count]) => !Number.isNaN(count)).sort(([a], [b]) => a - b),
      };
    },
  );
}

const LINE =
  /^\s*([a-z_:][\w:]*)(?:\{((?:[^"}]|"(?:[^"\\]|\\.)*")*)\})?\s+([-+]?[\d.]+(?:e[-+]?\d+)?)(?:\s|$)/i;
const LABEL = /\b(\w+)="((?:[^"\\]|\\.)*)"/g;
/** No series of a histogram has more. */
const LONGEST_LINE = 10_000;

function fromMetrics(text: string): Series[] | undefined {
  const seen = new Map<string, number>();
  const series = text.split(/\r\n?|\n/).flatMap((line): Series[] => {
    const [, name, written = '', value] = (line.length < LONGEST_LINE && LINE.exec(line)) || [];
    if (name === undefined) return [];
    // the texts of several processes can follow one another
    const process = (seen.get(name + written) ?? 0) + 1;
    seen.set(name + written, process);
    const labels = Object.fromEntries(Array.from(written.matchAll(LABEL), ([, label, own]) => [label, own]));
    return [{ name, labels: { ...labels, __process__: String(process) }, samples: [[0, Number(value)]] }];
  });
  return series.length > 0 ? series : undefined;
}
