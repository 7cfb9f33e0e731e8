/** What flatline asks Prometheus, and which series it means. */
import type { Ms } from '../../../base/model.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import { shellQuoted } from '../../../base/util/escape.ts';
import type { SystemMetrics } from '../../../catalogue/systems/model/define.ts';
import type { Series } from '../../../judge/tuning/prometheus/counters.ts';

export interface Matcher {
  readonly label: string;
  readonly operator: string;
  readonly value: string;
}

const MATCHER = /\s*([a-z_]\w*)\s*(=~|!~|!=|=)\s*(?:"((?:[^"\\]|\\.)*)"|'([^']*)'|([^,"'\s]*))\s*(?:,|$)/giy;

/** As in PromQL, where braces and quotes may be left out. */
export function parseLabels(written: string): Matcher[] {
  const text = written.trim().replace(/^\{(.*)\}$/s, '$1');
  const found = [...text.matchAll(MATCHER)];
  if (found.map(([whole]) => whole).join('') !== text)
    throw wrongLabels(`cannot parse the labels "${written}"`);
  return found.map(([, label, operator, quoted, single, bare]) => {
    if (label === 'le' || label === 'result')
      throw wrongLabels(`cannot filter on ${label}: flatline needs all of its values`);
    const value = quoted?.replaceAll(/\\(["\\])/g, '$1') ?? single ?? bare!;
    return { label: label!, operator: operator!, value };
  });
}

function wrongLabels(what: string): FlatlineError {
  return new FlatlineError('invalid-value', what, {
    where: 'flag --labels',
    fix: "write them like this: --labels 'namespace=shop,pod=~api-.*'",
  });
}

/** What Prometheus does, for series in files. */
export function matching({ label, operator, value }: Matcher): (series: Series) => boolean {
  const pattern = operator.endsWith('~') ? wholeText(value) : undefined;
  return ({ labels: { [label]: own = '' } }) =>
    (pattern?.test(own) ?? own === value) !== operator.startsWith('!');
}

function wholeText(pattern: string): RegExp {
  try {
    return new RegExp(`^(?:${pattern})$`);
  } catch {
    throw wrongLabels(`"${pattern}" is not a valid regular expression`);
  }
}

export function ownLabels({ labels = {} }: SystemMetrics): Matcher[] {
  return Object.entries(labels).map(([label, value]) => ({ label, operator: '=', value }));
}

/** One metric by its name: Google's Managed Service for Prometheus refuses a regular expression on `__name__`. */
export function selectorOf(name: string, matchers: readonly Matcher[]): string {
  const labels = matchers.map(({ label, operator, value }) => label + operator + JSON.stringify(value));
  return labels.length > 0 ? `${name}{${labels.join(',')}}` : name;
}

/** A week has a sample every five minutes. Counters lose nothing by that, and all samples of etcd would be over 100 MB. */
const SAMPLES = 2016;

/** The last real sample of each step. The newest step is left out, because only some of its buckets may have arrived. */
export function samplesQuery(name: string, matchers: readonly Matcher[], last: Ms): string {
  const seconds = Math.ceil(last / 1000);
  const step = `${Math.ceil(seconds / SAMPLES)}s`;
  return `last_over_time(${selectorOf(name, matchers)}[${step}])[${seconds}s:${step}] offset ${step}`;
}

/** Commands that save the answers to these queries in one file, each on a line of its own. */
export function curlCommands(queries: readonly string[]): string {
  const commands = queries.map((query, i) => {
    const data = shellQuoted(`query=${query}`);
    return `\n  curl http://localhost:9090/api/v1/query --data-urlencode ${data} ${i === 0 ? '>' : '>>'} answer.json`;
  });
  return commands.join('');
}

/** Series that differ in these are of different clusters, or copies that would count twice. */
const APART = ['cluster', 'job', 'namespace', 'service', 'prometheus', 'prometheus_replica', 'replica'];

export function apartOf({ apart = [] }: SystemMetrics): string[] {
  return [...APART, ...apart];
}

const MOST_CHOICES = 10;

/** For `--labels`, one for each group of series that can have settings of its own. */
export function choicesIn(series: readonly Series[], metrics: SystemMetrics): string[] {
  const differing = apartOf(metrics).filter(
    (one) => new Set(series.map(({ labels }) => labels[one])).size > 1,
  );
  const names = differing.length > 0 ? differing : apartOf(metrics).filter((one) => series[0]?.labels[one]);
  const written = (value = ''): string => (/^[^,"'\s]*$/.test(value) ? value : JSON.stringify(value));
  const all = series.map(({ labels }) => names.map((one) => `${one}=${written(labels[one])}`).join(','));
  return [...new Set(all)].sort();
}

export function choicesText(choices: readonly string[]): string {
  const shown = choices.slice(0, MOST_CHOICES).map((one) => `\n  --labels ${shellQuoted(one)}`);
  return (
    shown.join('') + (choices.length > MOST_CHOICES ? `\n  and ${choices.length - MOST_CHOICES} more` : '')
  );
}
