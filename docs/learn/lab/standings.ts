/**
 * Static pictures and computed values that the site build inserts into the standings page, so that the page
 * works without JavaScript.
 */
import { readFileSync } from 'node:fs';
import { sumBy } from '../../../harness/base/stats/arrays.ts';
import {
  buildTraceGenerateFlags,
  findStandingsSystem,
  formatSuiteRunCommand,
  getCandidateTraceSpec,
  STANDINGS_CHOICE_DAYS,
  type Standings,
} from '../../../harness/dev/standings/data.ts';
import { drawFixedTimeoutStepChart, drawStandingsChart } from './standings/chart.ts';
import { computeStandingsFindings } from './standings/findings.ts';
import { STANDINGS_DETECTOR_TITLES, STANDINGS_NETWORK_LABELS } from './standings/names.ts';
import { StandingsLeaderboard } from './standings/ranks.ts';
import { renderStandardSuiteTable } from './standings/suite.ts';
import {
  renderBestRatesTable,
  renderDetectorNetworkMatrix,
  renderPerNetworkPanels,
  renderStandingsHeadlineStats,
  renderSystemStandingsTable,
} from './standings/tables.ts';
import { escapeStandingsHtml } from './standings/words.ts';

export const publishedStandings = JSON.parse(
  readFileSync(new URL('../standings.json', import.meta.url), 'utf8'),
) as Standings;
const board = new StandingsLeaderboard(publishedStandings);

/** The source of the example detector that the page shows as a starting point for the reader's own. */
export const EXAMPLE_DETECTOR_SOURCE = `import { defineDetector } from 'flatline';

/** Waits longer than the longest of the last gaps. */
export default defineDetector({
  params: { extra: 1000, gaps: 100 },
  create({ extra, gaps }, { interval }) {
    const seen = [interval];
    let last = 0;
    return {
      heartbeat(at) {
        if (last > 0) seen.push(at - last);
        if (seen.length > gaps) seen.shift();
        last = at;
        return at + Math.max(...seen) + extra;
      },
    };
  },
});`;

/** The page's initial selection. */
const question = { network: 'bursts', limit: 3 };
const { bestDetector } = board.ranking(question.network, publishedStandings.limits[question.limit]!);
const start = { ...question, own: bestDetector! };
const firstOfSuite = publishedStandings.suite.settings[0]!.spec;
const choice = { ...start, seconds: publishedStandings.limits[start.limit]! };

export const stills = {
  chart: async (width: number): Promise<string> => drawStandingsChart(board, Math.min(width, 772), choice),
  stairs: async (width: number): Promise<string> =>
    drawFixedTimeoutStepChart(board, Math.min(width, 772), start.network),
};

const renderOptions = (names: readonly string[], title: (name: string) => string, chosen?: string): string =>
  names
    .map(
      (name) =>
        `<option value="${name}"${name === chosen ? ' selected' : ''}>${escapeStandingsHtml(title(name))}</option>`,
    )
    .join('');
const day = new Date(publishedStandings.date).toLocaleDateString('en-GB', {
  day: 'numeric',
  month: 'long',
  year: 'numeric',
  timeZone: 'UTC',
});

const placeholders: Readonly<Record<string, () => string>> = {
  version: () => publishedStandings.flatline,
  date: () => day,
  choiceDays: () => String(STANDINGS_CHOICE_DAYS),
  days: () => String(publishedStandings.days),
  within: () => String(choice.seconds),
  detectors: () => String(board.detectors.length - 1),
  systemCount: () => String(board.systems.length),
  points: () => sumBy(publishedStandings.results, ({ points }) => points.length).toLocaleString('en'),
  buttons: () =>
    board.networks
      .map(
        (name) =>
          `<button data-network="${name}" aria-pressed="${name === start.network}">${STANDINGS_NETWORK_LABELS[name]!.title}</button>`,
      )
      .join(''),
  network: () => STANDINGS_NETWORK_LABELS[start.network]!.title,
  about: () => STANDINGS_NETWORK_LABELS[start.network]!.text,
  last: () => String(publishedStandings.limits.length - 1),
  stats: () => renderStandingsHeadlineStats(board, start.network, start.limit),
  detectorOptions: () =>
    renderOptions(board.detectors, (name) => STANDINGS_DETECTOR_TITLES[name] ?? name, start.own),
  systemOptions: () =>
    renderOptions(board.systems, (name) => findStandingsSystem(publishedStandings, name)!.title),
  own: () => STANDINGS_DETECTOR_TITLES[start.own]!,
  findings: () =>
    computeStandingsFindings(board)
      .map(
        ({ title, text: body }) =>
          `<li><b>${escapeStandingsHtml(title)}</b><p>${escapeStandingsHtml(body)}</p></li>`,
      )
      .join('\n'),
  matrix: () => renderDetectorNetworkMatrix(board, choice.seconds, start.network, start.own),
  prices: () => renderBestRatesTable(board),
  systems: () => renderSystemStandingsTable(board, start.network, undefined),
  panels: () => renderPerNetworkPanels(board, start.own),
  suite: () => renderStandardSuiteTable(publishedStandings.suite, firstOfSuite),
  suiteCommand: () => escapeStandingsHtml(formatSuiteRunCommand(firstOfSuite)),
  commands: () =>
    board.networks
      .map(
        (name) =>
          `<tr><th scope="row">${STANDINGS_NETWORK_LABELS[name]!.title}</th><td><code>npx flatline trace generate ${buildTraceGenerateFlags(getCandidateTraceSpec(publishedStandings, name, 'fixed')).join(' ')} -o ${name}.fltrace</code></td></tr>`,
      )
      .join(''),
  example: () => escapeStandingsHtml(EXAMPLE_DETECTOR_SOURCE),
  exampleCommands: () =>
    escapeStandingsHtml(
      `npx flatline trace generate ${buildTraceGenerateFlags(getCandidateTraceSpec(publishedStandings, 'wifi', 'fixed')).join(' ')} -o wifi.fltrace\nnpx flatline tune wifi.fltrace -d ./patient.ts "fixed:timeout=2.5s|4.5s"`,
    ),
  // By the statistical rule of three, zero false positives in n days give a 95% upper bound of one in n / 3
  // days.
  surely: () => (publishedStandings.days / 3).toFixed(publishedStandings.days < 11 ? 1 : 0),
  start: () => JSON.stringify(start),
  data: () => JSON.stringify(toEmbeddedData(publishedStandings)).replaceAll('<', '\\u003c'),
};

export const values: Readonly<Record<string, () => Promise<string>>> = Object.fromEntries(
  Object.entries(placeholders).map(([name, value]) => [name, async () => value()]),
);

/**
 * Returns the standings data to embed in the page for its script. Blanks each result's `code` field, which
 * only `npm run standings` needs. Omits the results of the standard suite, because their table is static
 * HTML.
 */
function toEmbeddedData({ suite: _, ...data }: Standings): Omit<Standings, 'suite'> {
  return { ...data, results: data.results.map((result) => ({ ...result, code: '' })) };
}
