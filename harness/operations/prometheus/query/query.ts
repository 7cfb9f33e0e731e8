/** Builds PromQL queries, and parses and applies label matchers. */
import type { Ms } from '../../../base/model/cluster.ts';
import { quoteShellArgument } from '../../../base/platform/quoting.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import type { SystemPrometheusMetrics } from '../../../catalogue/systems/model/define.ts';
import type { PrometheusSeries } from '../judge/counters.ts';

export interface LabelMatcher {
  readonly label: string;
  readonly operator: string;
  readonly value: string;
}

const MATCHER = /\s*([a-z_]\w*)\s*(=~|!~|!=|=)\s*(?:"((?:[^"\\]|\\.)*)"|'([^']*)'|([^,"'\s]*))\s*(?:,|$)/giy;

/**
 * Parses label matchers in PromQL syntax, such as `namespace=shop,pod=~api-.*`. Braces and quotes are
 * optional.
 */
export function parseLabelMatchers(written: string): LabelMatcher[] {
  const text = written.trim().replace(/^\{(.*)\}$/s, '$1');
  const matches = [...text.matchAll(MATCHER)];
  if (matches.map(([whole]) => whole).join('') !== text)
    throw invalidLabelsError(`cannot parse the labels "${written}"`);
  return matches.map(([, label, operator, quoted, single, bare]) => {
    if (label === 'le' || label === 'result')
      throw invalidLabelsError(`cannot filter on ${label}: flatline needs all of its values`);
    const value = quoted?.replaceAll(/\\(["\\])/g, '$1') ?? single ?? bare!;
    return { label: label!, operator: operator!, value };
  });
}

function invalidLabelsError(what: string): FlatlineError {
  return new FlatlineError('invalid-value', what, {
    where: 'flag --labels',
    fix: 'write them like this: --labels "namespace=shop,pod=~api-.*"',
  });
}

/**
 * Returns a predicate that applies a label matcher as Prometheus would. Used for series that were read from a
 * file.
 */
export function createSeriesFilter({
  label,
  operator,
  value,
}: LabelMatcher): (series: PrometheusSeries) => boolean {
  const pattern = operator.endsWith('~') ? compileAnchored(value) : undefined;
  return ({ labels: { [label]: actual = '' } }) =>
    (pattern?.test(actual) ?? actual === value) !== operator.startsWith('!');
}

function compileAnchored(pattern: string): RegExp {
  try {
    return new RegExp(`^(?:${pattern})$`);
  } catch {
    throw invalidLabelsError(`"${pattern}" is not a valid regular expression`);
  }
}

/** Returns matchers for the fixed labels that identify a system's series. */
export function systemLabelMatchers({ labels = {} }: SystemPrometheusMetrics): LabelMatcher[] {
  return Object.entries(labels).map(([label, value]) => ({ label, operator: '=', value }));
}

/**
 * Formats the selector for one metric, as in `name{label="value"}`. Each metric is selected by its exact
 * name, because Google's Managed Service for Prometheus rejects a regular expression on `__name__`.
 */
export function formatSeriesSelector(name: string, matchers: readonly LabelMatcher[]): string {
  const labels = matchers.map(({ label, operator, value }) => label + operator + JSON.stringify(value));
  return labels.length > 0 ? `${name}{${labels.join(',')}}` : name;
}

/**
 * The number of samples to request per series. For a week, that is one sample every five minutes. Counters
 * are cumulative, so skipping samples loses no increments. The raw samples of etcd would exceed 100 MB.
 */
const SAMPLES_PER_SERIES = 2016;

/**
 * Builds a PromQL query that divides the period `last` into equal steps, and returns the last raw sample of
 * each step. The newest step is skipped, because some of its histogram buckets may not have arrived yet.
 */
export function buildSamplesQuery(name: string, matchers: readonly LabelMatcher[], last: Ms): string {
  const seconds = Math.ceil(last / 1000);
  const step = `${Math.ceil(seconds / SAMPLES_PER_SERIES)}s`;
  return `last_over_time(${formatSeriesSelector(name, matchers)}[${step}])[${seconds}s:${step}] offset ${step}`;
}

/** Formats one curl command per query, each on its own line. Together they save all responses in one file. */
export function formatCurlCommands(queries: readonly string[]): string {
  const commands = queries.map((query, i) => {
    const data = quoteShellArgument(`query=${query}`);
    return `\n  curl http://localhost:9090/api/v1/query --data-urlencode ${data} ${i === 0 ? '>' : '>>'} answer.json`;
  });
  return commands.join('');
}

/**
 * The labels by which series are grouped. Series that differ in such a label must not be summed: they come
 * from different clusters, or are copies from several Prometheus replicas.
 */
const GROUPING_LABELS = [
  'cluster',
  'job',
  'namespace',
  'service',
  'prometheus',
  'prometheus_replica',
  'replica',
];

/**
 * Returns the labels by which a system's series are grouped, such as `cluster` and `job`. Series from
 * different groups must not be summed.
 */
export function listGroupingLabels({ apart = [] }: SystemPrometheusMetrics): string[] {
  return [...GROUPING_LABELS, ...apart];
}

const MAX_LISTED_CHOICES = 10;

/**
 * Returns the `--labels` values from which the user can choose, such as `namespace=shop`. There is one value
 * per group of series, since each group may run with different settings.
 */
export function listLabelChoices(
  series: readonly PrometheusSeries[],
  metrics: SystemPrometheusMetrics,
): string[] {
  const differing = listGroupingLabels(metrics).filter(
    (label) => new Set(series.map(({ labels }) => labels[label])).size > 1,
  );
  const names =
    differing.length > 0
      ? differing
      : listGroupingLabels(metrics).filter((label) => series[0]?.labels[label]);
  const quote = (value = ''): string => (/^[^,"'\s]*$/.test(value) ? value : JSON.stringify(value));
  const choices = series.map(({ labels }) =>
    names.map((label) => `${label}=${quote(labels[label])}`).join(','),
  );
  return [...new Set(choices)].sort();
}

export function formatLabelChoices(choices: readonly string[]): string {
  const shown = choices
    .slice(0, MAX_LISTED_CHOICES)
    .map((choice) => `\n  --labels ${quoteShellArgument(choice)}`);
  return (
    shown.join('') +
    (choices.length > MAX_LISTED_CHOICES ? `\n  and ${choices.length - MAX_LISTED_CHOICES} more` : '')
  );
}
