/** Gets the metrics of a system from Prometheus or a file, and says what they show. */
import { existsSync } from 'node:fs';
import type { Ms } from '../../../base/model.ts';
import type { Reading } from '../../../base/unread.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import { readText, sizeOf } from '../../../base/util/files.ts';
import { formatDuration } from '../../../base/util/format-time.ts';
import { WEEK } from '../../../base/util/units.ts';
import { systems } from '../../../catalogue/systems/index.ts';
import type { SystemMetrics } from '../../../catalogue/systems/model/define.ts';
import { systemsInFile, systemToday } from '../../../catalogue/systems/settings/current.ts';
import { adviseFromSeries, seriesNames } from '../../../judge/tuning/prometheus/advice.ts';
import type { Series } from '../../../judge/tuning/prometheus/counters.ts';
import type { PrometheusResult } from '../../../judge/tuning/prometheus/result.ts';
import { checkTargets } from '../../../judge/tuning/prometheus/verdict.ts';
import { parseTargets } from '../../../judge/tuning/targets.ts';
import {
  apartOf,
  choicesIn,
  choicesText,
  curlCommands,
  type Matcher,
  matching,
  ownLabels,
  parseLabels,
  samplesQuery,
  selectorOf,
} from './query.ts';
import { MOST_BYTES, readSeries, tooLarge } from './read.ts';
import { type Access, type PrometheusServer, serverAt } from './server.ts';

export interface PrometheusRequest extends Access {
  /** An address or a file. */
  readonly prometheus: string;
  /** Default: the one in the settings file that has metrics. */
  readonly system?: string | undefined;
  readonly settings?: string | undefined;
  readonly reading?: Reading | undefined;
  readonly labels?: string | undefined;
  readonly last?: Ms | undefined;
  readonly targets?: readonly string[] | undefined;
}

export async function askPrometheus(request: PrometheusRequest) {
  const { settings, reading } = request;
  const written = request.system ?? systemWithMetrics(settings);
  const { name, system, values, today, settingsFile } = await systemToday(written, settings, { reading });
  const { metrics } = system;
  if (!metrics)
    throw new FlatlineError('unsupported', `--prometheus does not support ${system.title}`, {
      where: 'flag --prometheus',
      fix: `the supported systems are ${withMetrics().join(' and ')}. For other systems, pass a log or a trace`,
    });
  const targets = parseTargets(request.targets ?? []);
  checkTargets(targets);
  const asked = { metrics, matchers: parseLabels(request.labels ?? ''), last: request.last ?? WEEK };
  const { source, series } = await seriesFrom(request, asked);
  const result: PrometheusResult = {
    ...adviseFromSeries({
      name: Object.keys(values).length > 0 ? written : name,
      system,
      today,
      metrics,
      source,
      series,
      targets,
    }),
    ...(settingsFile && { settingsFile }),
  };
  return { result, system };
}

function withMetrics(): string[] {
  return Object.keys(systems).filter((name) => systems[name]!.metrics);
}

function systemWithMetrics(settings: string | undefined): string {
  const found = settings === undefined ? [] : systemsInFile(settings).flat();
  const [only, another] = withMetrics().filter((name) => found.includes(name));
  if (only !== undefined && another === undefined) return only;
  throw new FlatlineError('missing-value', '--prometheus needs --system', {
    where: 'flag --prometheus',
    fix: `add ${withMetrics()
      .map((name) => `--system ${name}`)
      .join(' or ')}`,
  });
}

interface Asked {
  readonly metrics: SystemMetrics;
  /** Those of the user. */
  readonly matchers: readonly Matcher[];
  readonly last: Ms;
}

async function seriesFrom(
  request: PrometheusRequest,
  asked: Asked,
): Promise<{ source: string; series: Series[] }> {
  const { prometheus: written, last } = request;
  const isFile = existsSync(written) || !/:\/\/|@|^[\w.-]+:\d+(\/|$)/.test(written);
  const server = isFile
    ? undefined
    : serverAt(written.includes('://') ? written : `http://${written}`, request);
  const source = server?.address ?? written;
  if (server && !server.isProcess) return { source, series: await queried(server, asked) };
  if (last !== undefined)
    throw new FlatlineError(
      'conflicting-options',
      '--last has no effect here: only a Prometheus server can select a period',
      {
        where: 'flag --last',
        fix: 'remove --last',
      },
    );
  const queries = seriesNames(asked.metrics).map((name) => queryOf(name, asked));
  const fix = `save the responses like this:${curlCommands(queries)}`;
  if (!server && sizeOf(written) > MOST_BYTES) throw tooLarge(written);
  const all = server
    ? await server.ask('')
    : readSeries(readText(written, 'Prometheus response').text, written, fix);
  return { source, series: chosen(all, asked, source, fix) };
}

function queryOf(name: string, { metrics, matchers, last }: Asked): string {
  return samplesQuery(name, [...ownLabels(metrics), ...matchers], last);
}

async function queried(server: PrometheusServer, asked: Asked): Promise<Series[]> {
  const { metrics, matchers, last } = asked;
  const own = ownLabels(metrics);
  const groups = (names: readonly string[], labels: readonly Matcher[]): Promise<Series[]> =>
    askForEach(
      server,
      names,
      (name) => `count by (${apartOf(metrics).join(',')}) (${selectorOf(name, labels)})`,
    );
  // before a query for all containers of a cluster keeps Prometheus busy
  const current = await groups(seriesNames(metrics), [...own, ...matchers]);
  refuseSeveral(current, metrics, server.address);
  // the server's own time, so that all metrics cover the same period
  const time = current[0]?.samples[0]?.[0];
  const answers = await askForEach(server, seriesNames(metrics), (name) => queryOf(name, asked), time);
  const series = answers.filter(({ samples }) => samples.length > 0);
  if (series.length > 0) return chosen(series, { ...asked, matchers: [] }, server.address, SCRAPE);
  const others = matchers.length > 0 ? await groups(seriesNames(metrics), own) : [];
  if (others.length > 0) throw noneWithLabels(others, metrics, server.address);
  if ((await groups(Object.keys(metrics.histograms), own)).length > 0) throw onlyNative(server.address);
  throw new FlatlineError(
    'not-enough-data',
    `Prometheus has no samples from the last ${formatDuration(last)} for ${seriesNames(metrics).join(', ')}`,
    { where: server.address, fix: SCRAPE },
  );
}

/** Sends one query for each metric name, one after another. */
async function askForEach(
  server: PrometheusServer,
  names: readonly string[],
  queryFor: (name: string) => string,
  time?: Ms,
): Promise<Series[]> {
  const answers: Series[][] = [];
  for (const name of names) answers.push(await server.ask(queryFor(name), time));
  return answers.flat();
}

const SCRAPE =
  'check that Prometheus scrapes these metrics and does not drop them (see docs/prometheus.md). If scraping began only minutes ago, add --last 1h';

/** The series of the system, which must be raw counters of a single cluster or container. */
function chosen(all: readonly Series[], { metrics, matchers }: Asked, where: string, fix: string): Series[] {
  const names = seriesNames(metrics);
  const own = having(
    all.filter(({ name, samples }) => names.includes(name) && samples.length > 0),
    ownLabels(metrics),
  );
  const invalid = (what: string): FlatlineError => new FlatlineError('invalid-file', what, { where, fix });
  if (own.length === 0) {
    if (all.some(({ name }) => Object.hasOwn(metrics.histograms, name))) throw onlyNative(where);
    if (all.some(({ name }) => name === '')) throw invalid(COMPUTED);
    throw invalid(
      `the input has ${all.length === 0 ? 'no series' : `none of ${names.map((name) => selectorOf(name, ownLabels(metrics))).join(', ')}`}`,
    );
  }
  const series = having(own, matchers);
  if (series.length === 0) throw noneWithLabels(own, metrics, where);
  if (series.some(({ samples }) => samples.some(([, count]) => !Number.isInteger(count) || count < 0)))
    throw invalid(COMPUTED);
  refuseSeveral(series, metrics, where);
  return series;
}

const COMPUTED = 'these values are derived, as by rate() or sum(), but flatline needs the raw counters';

function having(all: readonly Series[], matchers: readonly Matcher[]): Series[] {
  const tests = matchers.map(matching);
  return all.filter((one) => tests.every((test) => test(one)));
}

function refuseSeveral(series: readonly Series[], metrics: SystemMetrics, where: string): void {
  const choices = choicesIn(series, metrics);
  if (choices.length > 1)
    throw new FlatlineError(
      'missing-value',
      `found ${choices.length} groups of series, which may have different settings`,
      {
        where,
        fix: `choose one:${choicesText(choices)}`,
      },
    );
}

function noneWithLabels(others: readonly Series[], metrics: SystemMetrics, where: string): FlatlineError {
  const choices = choicesIn(others, metrics).filter((one) => one !== '');
  return new FlatlineError('not-enough-data', 'no series has samples with these labels', {
    where,
    fix: choices.length > 0 ? `use one of:${choicesText(choices)}` : 'remove --labels',
  });
}

function onlyNative(where: string): FlatlineError {
  return new FlatlineError(
    'unsupported',
    'these are native histograms, but flatline reads only classic histograms',
    {
      where,
      fix: 'set always_scrape_classic_histograms: true for this scrape job',
    },
  );
}
