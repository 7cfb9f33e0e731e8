/**
 * Static pictures and computed values that the site build inserts into the standings page, so that the page
 * works without JavaScript.
 */
import { readFileSync } from 'node:fs';
import { sumBy } from '../../../harness/base/stats/arrays.ts';
import {
  generateFlags,
  PUBLISHED,
  recordingOf,
  type Standings,
  suiteCommand,
  systemNamed,
} from '../../../harness/dev/standings/data.ts';
import { chart, stairs } from './standings/chart.ts';
import { findings } from './standings/findings.ts';
import { networks, titles } from './standings/names.ts';
import { Board } from './standings/ranks.ts';
import { suiteTable } from './standings/suite.ts';
import { matrix, panels, prices, stats, systemsTable } from './standings/tables.ts';
import { escaped } from './standings/words.ts';

export const standings = JSON.parse(
  readFileSync(new URL('../standings.json', import.meta.url), 'utf8'),
) as Standings;
const board = new Board(standings);

/** The source of the example detector that the page shows as a starting point for the reader's own. */
export const EXAMPLE = `import { defineDetector } from 'flatline';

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
const start = { network: 'bursts', limit: 3, own: PUBLISHED };
const firstOfSuite = standings.suite.settings[0]!.spec;
const choice = { ...start, seconds: standings.limits[start.limit]! };

export const stills = {
  chart: async (width: number): Promise<string> => chart(board, Math.min(width, 772), choice),
  stairs: async (width: number): Promise<string> => stairs(board, Math.min(width, 772), start.network),
};

const renderOptions = (names: readonly string[], title: (name: string) => string, chosen?: string): string =>
  names
    .map(
      (name) =>
        `<option value="${name}"${name === chosen ? ' selected' : ''}>${escaped(title(name))}</option>`,
    )
    .join('');
const day = new Date(standings.date).toLocaleDateString('en-GB', {
  day: 'numeric',
  month: 'long',
  year: 'numeric',
  timeZone: 'UTC',
});

const placeholders: Readonly<Record<string, () => string>> = {
  version: () => standings.flatline,
  date: () => day,
  days: () => String(standings.days),
  within: () => String(choice.seconds),
  detectors: () => String(board.detectors.length - 1),
  systemCount: () => String(board.systems.length),
  points: () => sumBy(standings.results, ({ points }) => points.length).toLocaleString('en'),
  buttons: () =>
    board.networks
      .map(
        (name) =>
          `<button data-network="${name}" aria-pressed="${name === start.network}">${networks[name]!.title}</button>`,
      )
      .join(''),
  network: () => networks[start.network]!.title,
  about: () => networks[start.network]!.text,
  last: () => String(standings.limits.length - 1),
  stats: () => stats(board, start.network, start.limit),
  detectorOptions: () => renderOptions(board.detectors, (name) => titles[name] ?? name, start.own),
  systemOptions: () => renderOptions(board.systems, (name) => systemNamed(standings, name)!.title),
  own: () => titles[start.own]!,
  findings: () =>
    findings(board)
      .map(({ title, text: body }) => `<li><b>${escaped(title)}</b><p>${escaped(body)}</p></li>`)
      .join('\n'),
  matrix: () => matrix(board, choice.seconds, start.network, start.own),
  prices: () => prices(board),
  systems: () => systemsTable(board, start.network, undefined),
  panels: () => panels(board, start.own),
  suite: () => suiteTable(standings.suite, firstOfSuite),
  suiteCommand: () => escaped(suiteCommand(firstOfSuite)),
  commands: () =>
    board.networks
      .map(
        (name) =>
          `<tr><th scope="row">${networks[name]!.title}</th><td><code>npx flatline trace generate ${generateFlags(recordingOf(standings, name, 'fixed')).join(' ')} -o ${name}.fltrace</code></td></tr>`,
      )
      .join(''),
  example: () => escaped(EXAMPLE),
  exampleCommands: () =>
    escaped(
      `npx flatline trace generate ${generateFlags(recordingOf(standings, 'wifi', 'fixed')).join(' ')} -o wifi.fltrace\nnpx flatline tune wifi.fltrace -d ./patient.ts 'fixed:timeout=2.5s|4.5s'`,
    ),
  // The rule of three: if no event was observed, the 95% confidence interval ends at three events.
  surely: () => (standings.days / 3).toFixed(standings.days < 11 ? 1 : 0),
  start: () => JSON.stringify(start),
  data: () => JSON.stringify(toEmbeddedData(standings)).replaceAll('<', '\\u003c'),
};

export const values: Readonly<Record<string, () => Promise<string>>> = Object.fromEntries(
  Object.entries(placeholders).map(([name, value]) => [name, async () => value()]),
);

/**
 * Returns the data to embed for the page's script. It omits the `code` field, which only `npm run standings`
 * needs, and the suite, whose table is static.
 */
function toEmbeddedData({ suite: _, ...data }: Standings): Omit<Standings, 'suite'> {
  return { ...data, results: data.results.map((result) => ({ ...result, code: '' })) };
}
