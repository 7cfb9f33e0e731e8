/** The timelines of the run page: those that explain failed checks, or else that of the first trial. */

import type { CheckResult } from '../../../harness/base/result/checks.ts';
import type { CheckMoment, TrialTimeline } from '../../../harness/base/result/timeline.ts';
import type { Result, ScenarioResult } from '../../../harness/base/result.ts';
import { unique } from '../../../harness/base/stats/arrays.ts';
import { formatDurationSpaced } from '../../../harness/base/util/format-time.ts';
import { pluralize } from '../../../harness/base/util/text.ts';
import { renderChartToSvg } from '../../charts/draw.ts';
import { createShortNameLookup } from '../../charts/names.ts';
import {
  buildTimelineChart,
  computeTimelineMargins,
  listLegendKinds,
  MARK_STYLES,
  TIME_AXIS_TITLE,
} from '../../charts/timeline/chart.ts';
import { layOutTimeline, type TimelineLayout, toTimelineSeconds } from '../../charts/timeline/layout.ts';
import {
  findCheckMoment,
  findFirstTimeline,
  listFailureTimelines,
  type SelectedTimeline,
  selectDrawnRows,
} from '../../charts/timeline/select.ts';
import { formatFaultName } from '../../wording/fault-text.ts';
import { formatAbbreviatedList } from '../../wording/text.ts';
import { compactSvg } from '../compact-svg.ts';
import { Html, html } from '../markup.ts';

const WIDTH_PX = 1120;
/** A timeline of a whole live trial can take 400 kB. */
const MAX_FAILURE_TIMELINES = 4;
/** The decimals of a coordinate. The reader can zoom in a thousandfold. */
const DECIMALS = 3;

function listShownFailures({ scenarios }: Result): SelectedTimeline[] {
  const isFatal = ({ scenario }: SelectedTimeline): boolean =>
    scenario.checks.some(({ verdict, level }) => verdict === 'fail' && level === 'fail');
  return scenarios
    .flatMap(listFailureTimelines)
    .sort((a, b) => Number(isFatal(b)) - Number(isFatal(a)))
    .slice(0, MAX_FAILURE_TIMELINES);
}

/** Returns a link to the moment that explains a check, if the page shows it. */
export function findMomentLink(
  result: Result,
  scenario: ScenarioResult,
  check: CheckResult,
): { readonly anchor: string; readonly text: string } | undefined {
  const found = findCheckMoment(scenario, check);
  if (!found) return undefined;
  const { timeline, moment } = found;
  const index = listShownFailures(result).findIndex((shown) => shown.timeline === timeline);
  if (index < 0) return undefined;
  return {
    anchor: formatMomentAnchor(index, timeline.moments.indexOf(moment)),
    text: `${moment.peer} at ${formatTime(timeline, moment.from)}`,
  };
}

function formatMomentAnchor(timelineIndex: number, momentIndex: number): string {
  return `moment-${timelineIndex + 1}-${momentIndex + 1}:`;
}

export async function renderFailureTimelines(result: Result): Promise<Html> {
  const figures = listShownFailures(result).map((selected, index) =>
    renderTimeline(result, selected, [], index),
  );
  return html`${await Promise.all(figures)}`;
}

/**
 * Renders the first trial of one of the scenarios, a live one if possible. A simulation that only repeats what a
 * failure's timeline shows is left out.
 * @param preferred the labels of the configurations that matter most
 */
export async function renderFirstTrialTimeline(
  result: Result,
  scenarios: readonly ScenarioResult[],
  preferred: readonly string[] = [],
): Promise<Html> {
  const failures = listShownFailures(result);
  const scenario =
    scenarios.find(({ cluster }) => cluster === 'live') ??
    scenarios.find(({ rows }) => rows.some(({ crashes }) => crashes > 0)) ??
    scenarios[0];
  const isShown = failures.some((shown) => shown.scenario === scenario && !shown.isTwin);
  if (!scenario || isShown || (failures.length > 0 && scenario.cluster !== 'live')) return html``;
  const selected = findFirstTimeline(scenario, preferred[0]);
  return selected ? renderTimeline(result, selected, preferred) : html``;
}

async function renderTimeline(
  result: Result,
  selected: SelectedTimeline,
  preferred: readonly string[],
  failureIndex = 0,
): Promise<Html> {
  const { scenario, timeline } = selected;
  const rows = selectDrawnRows(selected, preferred);
  const layout = layOutTimeline(timeline, rows);
  const svg = await renderChartToSvg(buildTimelineChart(layout, WIDTH_PX, 'page'));
  const title = `Timeline of ${nameTrial(selected)}${result.scenarios.length > 1 ? ` of ${scenario.title}` : ''}`;
  const moments = timeline.moments.map((moment, i) => {
    const from = toTimelineSeconds(timeline, moment.from);
    const until = toTimelineSeconds(timeline, moment.until);
    return html`<p class="event" id="${formatMomentAnchor(failureIndex, i)}" data-from="${from}" data-until="${until}"><code>${moment.condition}</code> ${describeMoment(selected, moment)}</p>`;
  });
  const legend = listLegendKinds(layout).map((kind) => {
    const { shape, colour, legend: text } = MARK_STYLES[kind];
    return html`<span><i class="${shape}${kind === 'mistake' && ' thick'}" style="background:var(--${colour})"></i>${text}</span>`;
  });
  return html`<figure class="trial-timeline" data-timeline="${JSON.stringify(listScriptData(layout))}"><figcaption><h2>${title}</h2>${moments}</figcaption>
<div class="key">${legend}</div><div class="chart" role="img" aria-label="${title}">${new Html(compactSvg(svg, DECIMALS))}</div>
<p class="aside"><span class="x-title">${TIME_AXIS_TITLE}</span>${describeSelection(timeline, rows.length)}</p></figure>
`;
}

function nameTrial({ scenario, timeline, isTwin }: SelectedTimeline): string {
  if (isTwin) return `trial ${timeline.trial} of the simulation`;
  const isSimulated = scenario.cluster === 'simulated' || scenario.virtualTime;
  const origin = isSimulated ? 'simulated' : 'live';
  return scenario.trialCount.completed > 1 ? `${origin} trial ${timeline.trial}` : `the ${origin} trial`;
}

function formatTime(timeline: TrialTimeline, time: number): string {
  return `${toTimelineSeconds(timeline, time).toLocaleString('en', { maximumFractionDigits: 2 })} s`;
}

function describeMoment({ scenario, timeline }: SelectedTimeline, moment: CheckMoment): string {
  const { peer, from, until } = moment;
  const name = createShortNameLookup(scenario)(moment.row);
  const time = formatTime(timeline, from);
  const length = formatDurationSpaced(until - from);
  switch (moment.kind) {
    case 'detection':
      return `${peer} crashed at ${time}, and ${name} suspected it ${length} later.`;
    case 'undetected crash':
      return `${peer} crashed at ${time}, and ${name} still trusted it ${length} later.`;
    case 'silence':
      return `No false positive occurred in this run. The longest silence of the trial began at ${time}, when ${peer} was not heard for ${length}.`;
    case 'false positive':
      return `${name} suspected ${peer} at ${time} for ${length}, although it was alive.${describeSilenceBefore(timeline, moment)}`;
  }
}

function describeSilenceBefore(
  { lanes, faults }: TrialTimeline,
  { peer, observer, from }: CheckMoment,
): string {
  const { arrived, lost } = lanes.find((other) => other.peer === peer && other.observer === observer)!;
  const heardAt = arrived.findLast((at) => at < from);
  if (heardAt === undefined) return '';
  const heardAgainAt = arrived.find((at) => at >= from) ?? Number.POSITIVE_INFINITY;
  const count = lost.filter((at) => at > heardAt && at < heardAgainAt).length;
  const losses = count > 0 ? `, and the next ${count === 1 ? 'was' : `${count} were`} lost` : '';
  const active = faults
    .filter((fault) => fault.peers.includes(peer) && fault.from < from && fault.until > heardAt)
    .map(({ name, strength }) => `${formatFaultName({ fault: name })} ${strength}`.trim());
  const causes = active.length > 0 ? ` Active faults: ${unique(active).join(', ')}.` : '';
  return ` Its last heartbeat had arrived ${formatDurationSpaced(from - heardAt)} earlier${losses}.${causes}`;
}

/** Says what the timeline leaves out. */
function describeSelection(timeline: TrialTimeline, drawnRows: number): string {
  const { from, until, length, lanes, lanesLeftOut, rows, moments } = timeline;
  const isWhole = from === 0 && until === length;
  const parts = [
    ...(isWhole
      ? []
      : [`${formatDurationSpaced(until - from)} of the trial’s ${formatDurationSpaced(length)}`]),
    ...(lanesLeftOut > 0 ? [`${lanes.length} of ${pluralize(lanes.length + lanesLeftOut, 'link')}`] : []),
    ...(rows.length > drawnRows ? [`${drawnRows} of ${rows.length} configurations`] : []),
  ];
  if (parts.length === 0) return 'This timeline has the whole trial.';
  return `Shown: ${formatAbbreviatedList(parts)}${moments.length > 0 ? ', chosen to explain the check' : ''}.`;
}

/** Lists what the page's script needs to zoom and to read values. Marks that differ only in time share an entry. */
function listScriptData(layout: TimelineLayout): object {
  const { from, until, height, marks } = layout;
  const groups = Map.groupBy(marks, ({ top, text }) => `${top} ${text}`);
  return {
    from,
    until,
    height,
    ...computeTimelineMargins(layout),
    series: [...groups.values()].map((group) => {
      const { kind, top, bottom, text, label } = group[0]!;
      const times = group.map((mark) => (mark.from === mark.until ? mark.from : [mark.from, mark.until]));
      return { kind, top, bottom, text, label, times };
    }),
  };
}

export const timelineCss = `
.trial-timeline{--muted:var(--mute);position:relative;margin-top:28px}.trial-timeline h2{font-size:18px}.trial-timeline .event{margin-top:6px;font-size:15px;scroll-margin-top:48px}
.trial-timeline .event:target{box-shadow:-8px 0 var(--paper),-11px 0 var(--bad)}
.trial-timeline .key{gap:4px 18px;margin:8px 0 4px;min-height:30px}.trial-timeline .key .tick{width:1px;height:12px}.trial-timeline .key .dot{width:6px;height:6px}.trial-timeline .key .bar{width:18px;height:6px}.trial-timeline .key .thick{width:8px;height:14px}
.trial-timeline .chart{touch-action:pan-y;user-select:none;-webkit-user-select:none}.trial-timeline .chart>svg{width:100%;overflow:visible}.trial-timeline path{vector-effect:non-scaling-stroke}
.trial-timeline .labels text{fill:var(--text);font-size:11px;paint-order:stroke;stroke:var(--paper);stroke-opacity:.6;stroke-width:3px;stroke-linejoin:round}.trial-timeline .axis text{fill:var(--soft);font-size:11px;text-anchor:middle}
.trial-timeline .aside{display:flex;flex-flow:row-reverse wrap;justify-content:space-between;gap:0 24px}
.zoom{margin-left:auto;display:flex;gap:4px}.zoom button{font:inherit;min-width:34px;padding:4px 10px;border:1px solid var(--mute);border-radius:6px;background:none;color:var(--text);cursor:pointer}.zoom button:disabled{opacity:.4;cursor:default}
@media print{.zoom{display:none}}
`;
