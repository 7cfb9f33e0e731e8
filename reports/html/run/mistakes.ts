/** The longest false positives of each setting: what happened, the heartbeats before it, and the command that explains it in full. */
import type { Ms } from '../../../harness/base/model.ts';
import type { Incident, Row, ScenarioResult } from '../../../harness/base/result.ts';
import { formatMeasuredSeconds } from '../../../harness/base/util/format-time.ts';
import { pluralize } from '../../../harness/base/util/text.ts';
import type { Setting } from '../../../harness/judge/scoring/summary.ts';
import { clockFrom } from '../../incident/clock.ts';
import { explainCommand } from '../../incident/command.ts';
import { barsOf, type IncidentBar, lostIn, scaleOf } from '../../incident/picture.ts';
import { incidentWords, pictureTitle } from '../../incident/words.ts';
import { type Html, html } from '../markup.ts';
import type { RunPage } from './page.ts';

/** Each takes about 3 kB of the page. */
const MOST_EVENTS = 12;
const MOST_OF_SETTING = 3;

interface Mistake {
  readonly setting: Setting;
  readonly scenario: ScenarioResult;
  readonly longest: NonNullable<Row['longest']>;
}

export function mistakesSection(page: RunPage): Html {
  const settings = page.groups.flatMap((group) =>
    // the ones to choose from come first
    group.settings.toSorted((a, b) => rankOf(b, group.winner) - rankOf(a, group.winner)),
  );
  const all = settings.map(mistakesOf).filter(({ length }) => length > 0);
  const shown = chosenFrom(all);
  if (shown.length === 0) return html``;
  const rest = all.length - new Set(shown.map(({ setting }) => setting)).size;
  const command = explainCommand(page.result, all[0]![0]!.setting.label);
  return html`<section class="mistakes" aria-labelledby="mistakes:"><h2 id="mistakes:">Longest false positives</h2>
<p class="say">Shown for ${rest > 0 ? pluralize(all.length - rest, 'configuration') : 'each configuration'}.${command && html` To explain another false positive, run this command with a different <code>-d</code>, <code>--peer</code> or <code>--at</code>: <code>${command}</code>`}</p>
${shown.map((mistake) => mistakeHtml(mistake, page))}</section>`;
}

function rankOf(setting: Setting, winner: Setting | undefined): number {
  return setting === winner ? 2 : Number(setting.isBest);
}

function mistakesOf(setting: Setting): Mistake[] {
  return setting.rows
    .flatMap(({ row: { longest }, scenario }) => (longest ? [{ setting, scenario, longest }] : []))
    .sort((a, b) => b.longest.lasted - a.longest.lasted);
}

/** The longest of each setting, then the next one of each, and so on. */
function chosenFrom(all: readonly (readonly Mistake[])[]): Mistake[] {
  const turns = Array.from({ length: MOST_OF_SETTING }, (_, i) => all.flatMap((own) => own[i] ?? []));
  const chosen = new Set(turns.flat().slice(0, MOST_EVENTS));
  return all.flat().filter((one) => chosen.has(one));
}

function mistakeHtml({ setting, scenario, longest }: Mistake, { result }: RunPage): Html {
  const { trial, lasted, incident } = longest;
  const clock = clockFrom(undefined, incident.interval, trial);
  const words = incidentWords(incident, { title: setting.name, param: '', today: '' }, clock).join(' ');
  const where = result.scenarios.length > 1 ? ` in ${scenario.title}` : '';
  const command = explainCommand(result, setting.label, { scenario, longest });
  return html`<details><summary>${setting.name}: ${formatMeasuredSeconds(lasted)}${where} <span>${incident.peer}, trial ${trial + 1}</span></summary>
<p>${words}</p>${incident.heartbeats.length > 0 && drawing(incident)}${command && html`<p class="fine">Find a fix: <code>${command}</code></p>`}</details>
`;
}

// The picture has the scale of small charts, so that it fits on a phone.

const WIDTH = 360;
const LEFT = 46;
const TOP = 18;
const STEP = 9;

const KINDS = {
  waiting: ['wait', 'waiting'],
  suspected: ['dead', 'suspected'],
  'observer paused': ['met', 'observer paused'],
  'peer paused': ['met', 'peer paused'],
  'link cut': ['met', 'partition'],
} as const satisfies Readonly<Record<IncidentBar['what'], readonly [string, string]>>;

function drawing(incident: Incident): Html {
  const { heartbeats } = incident;
  const { longest, ticks } = scaleOf(incident);
  const x = (time: Ms): number => Math.round(LEFT + (Math.min(time, longest) / longest) * (WIDTH - LEFT - 8));
  const y = (row: number): number => TOP + STEP * row + 6;
  const bottom = y(heartbeats.length);
  const paths = new Map<IncidentBar['what'], string>();
  const [limits, arrivals, lost]: string[][] = [[], [], []] as [string[], string[], string[]];
  heartbeats.forEach((heartbeat, row) => {
    for (const { what, from, until } of barsOf(heartbeat, longest))
      paths.set(what, `${paths.get(what) ?? ''}M${x(from)} ${y(row)}H${x(until)}`);
    const { deadline, next } = heartbeat;
    if (deadline !== null && deadline <= longest) limits!.push(`M${x(deadline)} ${y(row) - 4}v8`);
    if (next !== null && next <= longest) arrivals!.push(`M${x(next)} ${y(row)}h0`);
    for (const time of lostIn(heartbeat, incident.interval, longest))
      lost!.push(`M${x(time) - 2} ${y(row) - 2}l4 4m0-4l-4 4`);
  });
  const labels = [0, heartbeats.length - 1].filter((row, i, rows) => rows.indexOf(row) === i);
  const key = [...paths.keys()].map((what) => KINDS[what]);
  return html`<figure><figcaption class="fine">${pictureTitle(incident)}</figcaption><svg viewBox="0 0 ${WIDTH} ${bottom}" role="img" aria-label="Heartbeats of ${incident.peer}">
${ticks.map((tick) => html`<path class="grid" d="M${x(tick)} ${TOP}V${bottom}"/><text class="tick" x="${x(tick)}" y="11" text-anchor="middle">${tick / 1000} s</text>`)}
${labels.map((row) => html`<text class="tick" x="${LEFT - 6}" y="${y(row) + 4}" text-anchor="end">${(heartbeats[row]!.at / 1000).toFixed(1)}</text>`)}
${[...paths].map(([what, path]) => html`<path class="${KINDS[what][0]}" d="${path}"/>`)}
<path class="limit" d="${limits!.join('')}"/><path class="lost" d="${lost!.join('')}"/><path class="next" d="${arrivals!.join('')}"/></svg>
<div class="key"><span><i class="next"></i>next heartbeat</span><span><i class="limit"></i>timeout</span>${key.map(([kind, name]) => html`<span><i class="${kind}"></i>${name}</span>`)}${lost!.length > 0 && html`<span>× lost</span>`}</div></figure>`;
}
