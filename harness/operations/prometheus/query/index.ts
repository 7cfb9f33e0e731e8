/** Loads a system's metrics from Prometheus or from a file, and derives a recommendation from them. */
import { existsSync } from 'node:fs';
import type { Ms } from '../../../base/model/cluster.ts';
import type { UnreadInputOptions } from '../../../base/unread.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import { fileSizeBytes } from '../../../base/util/files.ts';
import { formatDuration } from '../../../base/util/format-time.ts';
import { readTextFile } from '../../../base/util/text-files.ts';
import { WEEK } from '../../../base/util/units.ts';
import { systems } from '../../../catalogue/systems/index.ts';
import type { SystemPrometheusMetrics } from '../../../catalogue/systems/model/define.ts';
import {
  detectSystemsInFile,
  loadSystemWithCurrentValues,
} from '../../../catalogue/systems/settings/current.ts';
import { parseTargets } from '../../../judge/tuning/targets.ts';
import { listRequiredSeriesNames, recommendFromPrometheusSeries } from '../judge/advice.ts';
import type { PrometheusSeries } from '../judge/counters.ts';
import type { PrometheusResult } from '../judge/result.ts';
import { rejectUnsupportedPrometheusTargets } from '../judge/verdict.ts';
import {
  buildSamplesQuery,
  createSeriesFilter,
  formatCurlCommands,
  formatLabelChoices,
  formatSeriesSelector,
  type LabelMatcher,
  listGroupingLabels,
  listLabelChoices,
  parseLabelMatchers,
  systemLabelMatchers,
} from './query.ts';
import { MAX_PROMETHEUS_RESPONSE_BYTES, parsePrometheusSeries, responseTooLargeError } from './read.ts';
import { createPrometheusClient, type PrometheusClient, type PrometheusClientOptions } from './server.ts';

export interface PrometheusTuneRequest extends PrometheusClientOptions {
  /** The URL of a Prometheus server or a /metrics endpoint, or the path of a saved response. */
  readonly prometheus: string;
  /**
   * The system whose metrics to read (default: the only system in the settings file that has Prometheus
   * metrics).
   */
  readonly system?: string | undefined;
  readonly settings?: string | undefined;
  readonly reading?: UnreadInputOptions | undefined;
  readonly labels?: string | undefined;
  readonly last?: Ms | undefined;
  readonly targets?: readonly string[] | undefined;
}

export async function recommendFromPrometheus(request: PrometheusTuneRequest) {
  const { settings, reading } = request;
  const systemSpec = request.system ?? inferSystemWithMetrics(settings);
  const { name, system, values, today, settingsFile } = await loadSystemWithCurrentValues(
    systemSpec,
    settings,
    { reading },
  );
  const { metrics } = system;
  if (!metrics)
    throw new FlatlineError('unsupported', `--prometheus does not support ${system.title}`, {
      where: 'flag --prometheus',
      fix: `the supported systems are ${listSystemsWithMetrics().join(' and ')}. For other systems, pass a log or a trace`,
    });
  const targets = parseTargets(request.targets ?? []);
  rejectUnsupportedPrometheusTargets(targets);
  const selection = {
    metrics,
    matchers: parseLabelMatchers(request.labels ?? ''),
    last: request.last ?? WEEK,
  };
  const { source, series } = await loadSeries(request, selection);
  const result: PrometheusResult = {
    ...recommendFromPrometheusSeries({
      name: Object.keys(values).length > 0 ? systemSpec : name,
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

function listSystemsWithMetrics(): string[] {
  return Object.keys(systems).filter((name) => systems[name]!.metrics);
}

function inferSystemWithMetrics(settings: string | undefined): string {
  const inFile = settings === undefined ? [] : detectSystemsInFile(settings).flat();
  const [only, another] = listSystemsWithMetrics().filter((name) => inFile.includes(name));
  if (only !== undefined && another === undefined) return only;
  throw new FlatlineError('missing-value', '--prometheus needs --system', {
    where: 'flag --prometheus',
    fix: `add ${listSystemsWithMetrics()
      .map((name) => `--system ${name}`)
      .join(' or ')}`,
  });
}

interface SeriesSelection {
  readonly metrics: SystemPrometheusMetrics;
  /** The label matchers that the user passed with `--labels`. */
  readonly matchers: readonly LabelMatcher[];
  readonly last: Ms;
}

async function loadSeries(
  request: PrometheusTuneRequest,
  selection: SeriesSelection,
): Promise<{ source: string; series: PrometheusSeries[] }> {
  const { prometheus: location, last } = request;
  const isFile = existsSync(location) || !/:\/\/|@|^[\w.-]+:\d+(\/|$)/.test(location);
  const server = isFile
    ? undefined
    : createPrometheusClient(location.includes('://') ? location : `http://${location}`, request);
  const source = server?.address ?? location;
  if (server && !server.isMetricsEndpoint) return { source, series: await querySeries(server, selection) };
  if (last !== undefined)
    throw new FlatlineError(
      'conflicting-options',
      '--last has no effect here: only a Prometheus server can select a period',
      {
        where: 'flag --last',
        fix: 'remove --last',
      },
    );
  const queries = listRequiredSeriesNames(selection.metrics).map((name) => buildQuery(name, selection));
  const fix = `save the responses like this:${formatCurlCommands(queries)}`;
  if (!server && fileSizeBytes(location) > MAX_PROMETHEUS_RESPONSE_BYTES)
    throw responseTooLargeError(location);
  const allSeries = server
    ? await server.query('')
    : parsePrometheusSeries(readTextFile(location, 'Prometheus response'), location, fix);
  return { source, series: selectSeries(allSeries, selection, source, fix) };
}

function buildQuery(name: string, { metrics, matchers, last }: SeriesSelection): string {
  return buildSamplesQuery(name, [...systemLabelMatchers(metrics), ...matchers], last);
}

async function querySeries(
  server: PrometheusClient,
  selection: SeriesSelection,
): Promise<PrometheusSeries[]> {
  const { metrics, matchers, last } = selection;
  const systemMatchers = systemLabelMatchers(metrics);
  const groups = (names: readonly string[], labels: readonly LabelMatcher[]): Promise<PrometheusSeries[]> =>
    queryEachMetric(
      server,
      names,
      (name) => `count by (${listGroupingLabels(metrics).join(',')}) (${formatSeriesSelector(name, labels)})`,
    );
  // Series from several clusters or jobs are an error. Check for that with a cheap `count` query first,
  // because fetching the samples of every container puts load on Prometheus.
  const current = await groups(listRequiredSeriesNames(metrics), [...systemMatchers, ...matchers]);
  rejectSeveralGroups(current, metrics, server.address);
  // Evaluate every query at one timestamp from the server, so that all metrics cover the same period.
  const time = current[0]?.samples[0]?.[0];
  const answers = await queryEachMetric(
    server,
    listRequiredSeriesNames(metrics),
    (name) => buildQuery(name, selection),
    time,
  );
  const series = answers.filter(({ samples }) => samples.length > 0);
  if (series.length > 0)
    return selectSeries(series, { ...selection, matchers: [] }, server.address, SCRAPE_FIX);
  const others = matchers.length > 0 ? await groups(listRequiredSeriesNames(metrics), systemMatchers) : [];
  if (others.length > 0) throw noMatchingSeriesError(others, metrics, server.address);
  if ((await groups(Object.keys(metrics.histograms), systemMatchers)).length > 0)
    throw nativeHistogramsError(server.address);
  throw new FlatlineError(
    'not-enough-data',
    `Prometheus has no samples from the last ${formatDuration(last)} for ${listRequiredSeriesNames(metrics).join(', ')}`,
    { where: server.address, fix: SCRAPE_FIX },
  );
}

/** Sends one query per metric name, sequentially, and returns all resulting series. */
async function queryEachMetric(
  server: PrometheusClient,
  names: readonly string[],
  queryFor: (name: string) => string,
  time?: Ms,
): Promise<PrometheusSeries[]> {
  const answers: PrometheusSeries[][] = [];
  for (const name of names) answers.push(await server.query(queryFor(name), time));
  return answers.flat();
}

const SCRAPE_FIX =
  'check that Prometheus scrapes these metrics and does not drop them (see docs/prometheus.md). If scraping began only minutes ago, add --last 1h';

/** Selects the system's series. Throws unless they are raw counters from a single cluster or container. */
function selectSeries(
  allSeries: readonly PrometheusSeries[],
  { metrics, matchers }: SeriesSelection,
  where: string,
  fix: string,
): PrometheusSeries[] {
  const names = listRequiredSeriesNames(metrics);
  const systemSeries = filterSeries(
    allSeries.filter(({ name, samples }) => names.includes(name) && samples.length > 0),
    systemLabelMatchers(metrics),
  );
  const invalid = (what: string): FlatlineError => new FlatlineError('invalid-file', what, { where, fix });
  if (systemSeries.length === 0) {
    if (allSeries.some(({ name }) => Object.hasOwn(metrics.histograms, name)))
      throw nativeHistogramsError(where);
    if (allSeries.some(({ name }) => name === '')) throw invalid(DERIVED_VALUES_MESSAGE);
    throw invalid(
      `the input has ${allSeries.length === 0 ? 'no series' : `none of ${names.map((name) => formatSeriesSelector(name, systemLabelMatchers(metrics))).join(', ')}`}`,
    );
  }
  const series = filterSeries(systemSeries, matchers);
  if (series.length === 0) throw noMatchingSeriesError(systemSeries, metrics, where);
  if (series.some(({ samples }) => samples.some(([, count]) => !Number.isInteger(count) || count < 0)))
    throw invalid(DERIVED_VALUES_MESSAGE);
  rejectSeveralGroups(series, metrics, where);
  return series;
}

const DERIVED_VALUES_MESSAGE =
  'these values are derived, as by rate() or sum(), but flatline needs the raw counters';

function filterSeries(
  allSeries: readonly PrometheusSeries[],
  matchers: readonly LabelMatcher[],
): PrometheusSeries[] {
  const tests = matchers.map(createSeriesFilter);
  return allSeries.filter((series) => tests.every((test) => test(series)));
}

function rejectSeveralGroups(
  series: readonly PrometheusSeries[],
  metrics: SystemPrometheusMetrics,
  where: string,
): void {
  const choices = listLabelChoices(series, metrics);
  if (choices.length > 1)
    throw new FlatlineError(
      'missing-value',
      `found ${choices.length} groups of series, which may have different settings`,
      {
        where,
        fix: `choose one:${formatLabelChoices(choices)}`,
      },
    );
}

function noMatchingSeriesError(
  others: readonly PrometheusSeries[],
  metrics: SystemPrometheusMetrics,
  where: string,
): FlatlineError {
  const choices = listLabelChoices(others, metrics).filter((choice) => choice !== '');
  return new FlatlineError('not-enough-data', 'no series has samples with these labels', {
    where,
    fix: choices.length > 0 ? `use one of:${formatLabelChoices(choices)}` : 'remove --labels',
  });
}

function nativeHistogramsError(where: string): FlatlineError {
  return new FlatlineError(
    'unsupported',
    'these are native histograms, but flatline reads only classic histograms',
    {
      where,
      fix: 'set always_scrape_classic_histograms: true for this scrape job',
    },
  );
}
