/**
 * Shows the longest false positives of each configuration: what happened, the preceding heartbeats, and the
 * command that explains the event in full.
 */

import type { Ms } from '../../../harness/base/model/cluster.ts';
import type { Incident } from '../../../harness/base/result/incident.ts';
import type { Row } from '../../../harness/base/result/row.ts';
import type { ScenarioResult } from '../../../harness/base/result.ts';
import { getTrialNumberInResult } from '../../../harness/base/trial-number.ts';
import { formatMeasuredSeconds } from '../../../harness/base/util/format-time.ts';
import { pluralize } from '../../../harness/base/util/text.ts';
import type { ConfigurationSummary } from '../../../harness/judge/scoring/totals/summary.ts';
import { createIncidentTimeFormatter } from '../../incident/clock.ts';
import { buildExplainCommandLine, locateLongestFalsePositive } from '../../incident/command.ts';
import {
  buildTimelineSegments,
  computeTimelineScale,
  findLostHeartbeatTimes,
  type TimelineSegment,
} from '../../incident/picture.ts';
import { describeIncident, formatTimelineTitle } from '../../incident/words.ts';
import { getRowWarmup } from '../../wording/row-warmup.ts';
import { renderCopyableCode } from '../blocks.ts';
import { type Html, html } from '../markup.ts';
import { renderFoldedContent } from './contents.ts';
import type { RunPage, RunPageContext } from './page.ts';
import { renderForEachFit, renderForEachInterval } from './selection.ts';

/** The most false positives that the page explains. Each adds about 3 kB to the page. */
const MAX_SHOWN_EVENTS = 12;
const MAX_EVENTS_PER_CONFIGURATION = 3;

interface FalsePositive {
  readonly setting: ConfigurationSummary;
  readonly scenario: ScenarioResult;
  readonly longest: NonNullable<Row['longest']>;
}

export function renderFalsePositivesSection(run: RunPage): Html {
  const content = renderForEachFit(run, (page) => renderForEachInterval(run, page, renderLongest));
  if (content.text === '') return content;
  return html`<section class="mistakes" aria-labelledby="mistakes:">${renderFoldedContent('mistakes:', 'Longest false positives', content)}</section>`;
}

function renderLongest(page: RunPageContext): Html {
  const configurations = page.mainGroups.flatMap((group) =>
    // The winner comes first, followed by the Pareto-optimal configurations.
    group.configurations.toSorted((a, b) => getPriority(b, group.winner) - getPriority(a, group.winner)),
  );
  const eventsByConfiguration = configurations
    .map(listLongestFalsePositives)
    .filter(({ length }) => length > 0);
  const shown = selectRoundRobin(eventsByConfiguration);
  if (shown.length === 0) return html``;
  const omittedCount =
    eventsByConfiguration.length - new Set(shown.map(({ setting: configuration }) => configuration)).size;
  const command = buildExplainCommandLine(page.result, eventsByConfiguration[0]![0]!.setting.label);
  return html`<p class="say">Times count from the end of the warm-up. Shown for ${omittedCount > 0 ? pluralize(eventsByConfiguration.length - omittedCount, 'configuration') : 'each configuration'}.${command && html` To explain another false positive, run this command with a different <code>-d</code>, <code>--peer</code> or <code>--at</code>: ${renderCopyableCode(command)}`}</p>
${shown.map((falsePositive) => renderFalsePositive(falsePositive, page))}`;
}

function getPriority(configuration: ConfigurationSummary, winner: ConfigurationSummary | undefined): number {
  return configuration === winner ? 2 : Number(configuration.isParetoOptimal);
}

function listLongestFalsePositives(configuration: ConfigurationSummary): FalsePositive[] {
  return configuration.rows
    .flatMap(({ row: { longest }, scenario }) =>
      longest ? [{ setting: configuration, scenario, longest }] : [],
    )
    .sort((a, b) => b.longest.lasted - a.longest.lasted);
}

/**
 * Selects the false positives to show in round-robin order: the longest of each configuration, then the
 * second longest, and so on.
 */
function selectRoundRobin(eventsByConfiguration: readonly (readonly FalsePositive[])[]): FalsePositive[] {
  const rounds = Array.from({ length: MAX_EVENTS_PER_CONFIGURATION }, (_, i) =>
    eventsByConfiguration.flatMap((events) => events[i] ?? []),
  );
  const chosen = new Set(rounds.flat().slice(0, MAX_SHOWN_EVENTS));
  return eventsByConfiguration.flat().filter((event) => chosen.has(event));
}

function renderFalsePositive(
  { setting: configuration, scenario, longest }: FalsePositive,
  { result }: RunPageContext,
): Html {
  const { lasted, incident } = longest;
  const number = getTrialNumberInResult(scenario, longest.trial);
  const trial = `${configuration.modelOf === undefined ? '' : 'simulated '}trial ${number}`;
  const warmup = getRowWarmup(scenario, configuration.label);
  const clock = createIncidentTimeFormatter(undefined, incident.interval, { name: trial, warmup });
  const explanation = describeIncident(
    incident,
    { title: configuration.name, param: '', today: '' },
    clock,
  ).join(' ');
  const where = result.scenarios.length > 1 ? ` in ${scenario.title}` : '';
  const command = buildExplainCommandLine(result, configuration.label, {
    scenario,
    event: locateLongestFalsePositive(longest),
  });
  return html`<details><summary>${configuration.name}: ${formatMeasuredSeconds(lasted)}${where} <span>${incident.peer}, ${trial}</span></summary>
<p>${explanation}</p>${incident.heartbeats.length > 0 && renderHeartbeatDiagram(incident)}${command && html`<p class="fine">Find a fix: ${renderCopyableCode(command)}</p>`}</details>
`;
}

// The sizes of the heartbeat diagram, in pixels. The diagram is narrow, so that it fits on a phone.

const WIDTH = 360;
const LEFT_MARGIN = 46;
const TOP_MARGIN = 18;
const ROW_HEIGHT = 9;

/** The CSS class and the legend label for each kind of bar. */
const BAR_STYLES = {
  waiting: ['wait', 'waiting'],
  suspected: ['dead', 'suspected'],
  'observer paused': ['met', 'observer paused'],
  'peer paused': ['met', 'peer paused'],
  'link cut': ['met', 'partition'],
} as const satisfies Readonly<Record<TimelineSegment['what'], readonly [string, string]>>;

function renderHeartbeatDiagram(incident: Incident): Html {
  const { heartbeats } = incident;
  const { longest, ticks } = computeTimelineScale(incident);
  const x = (time: Ms): number =>
    Math.round(LEFT_MARGIN + (Math.min(time, longest) / longest) * (WIDTH - LEFT_MARGIN - 8));
  const y = (row: number): number => TOP_MARGIN + ROW_HEIGHT * row + 6;
  const bottom = y(heartbeats.length);
  const paths = new Map<TimelineSegment['what'], string>();
  const limits: string[] = [];
  const arrivals: string[] = [];
  const lost: string[] = [];
  heartbeats.forEach((heartbeat, row) => {
    for (const { what, from, until } of buildTimelineSegments(heartbeat, longest))
      paths.set(what, `${paths.get(what) ?? ''}M${x(from)} ${y(row)}H${x(until)}`);
    const { deadline, next } = heartbeat;
    if (deadline !== null && deadline <= longest) limits.push(`M${x(deadline)} ${y(row) - 4}v8`);
    if (next !== null && next <= longest) arrivals.push(`M${x(next)} ${y(row)}h0`);
    for (const time of findLostHeartbeatTimes(heartbeat, incident.interval, longest))
      lost.push(`M${x(time) - 2} ${y(row) - 2}l4 4m0-4l-4 4`);
  });
  const labels = [0, heartbeats.length - 1].filter((row, i, rows) => rows.indexOf(row) === i);
  const key = [...paths.keys()].map((what) => BAR_STYLES[what]);
  return html`<figure><figcaption class="fine">${formatTimelineTitle(incident)}</figcaption><svg viewBox="0 0 ${WIDTH} ${bottom}" role="img" aria-label="Heartbeats of ${incident.peer}">
${ticks.map((tick) => html`<path class="grid" d="M${x(tick)} ${TOP_MARGIN}V${bottom}"/><text class="tick" x="${x(tick)}" y="11" text-anchor="middle">${tick / 1000} s</text>`)}
${labels.map((row) => html`<text class="tick" x="${LEFT_MARGIN - 6}" y="${y(row) + 4}" text-anchor="end">${(heartbeats[row]!.at / 1000).toFixed(1)}</text>`)}
${[...paths].map(([what, path]) => html`<path class="${BAR_STYLES[what][0]}" d="${path}"/>`)}
<path class="limit" d="${limits.join('')}"/><path class="lost" d="${lost.join('')}"/><path class="next" d="${arrivals.join('')}"/></svg>
<div class="key"><span><i class="next"></i>next heartbeat</span><span><i class="limit"></i>timeout</span>${key.map(([kind, name]) => html`<span><i class="${kind}"></i>${name}</span>`)}${lost.length > 0 && html`<span>× lost</span>`}</div></figure>`;
}
