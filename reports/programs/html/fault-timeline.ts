/** Draws what happened around one fault as lanes of labelled bars on a common time axis. */
import type { Ms } from '../../../harness/base/model/cluster.ts';
import { formatMeasuredSeconds } from '../../../harness/base/util/format-time.ts';
import { type Html, html } from '../../html/markup.ts';

/** A period, in times since the fault. It is clipped to the picture, so its ends may be infinite. */
type TimelineBar = readonly [kind: 'up' | 'down' | 'stalled' | 'failing', from: Ms, until: Ms, label: string];

export interface TimelineLane {
  readonly name: string;
  readonly bars: readonly TimelineBar[];
  /** The time that is printed next to the lane. */
  readonly at?: Ms | undefined;
}

/**
 * Renders the lanes between two times.
 * @param description the text alternative of the picture
 */
export function renderFaultTimeline(
  lanes: readonly TimelineLane[],
  { from, until }: { readonly from: Ms; readonly until: Ms },
  description: string,
): Html {
  const toPercent = (time: Ms): number => Number(((100 * (time - from)) / (until - from)).toFixed(2));
  const renderBar = ([kind, barFrom, barUntil, label]: TimelineBar): Html | undefined => {
    const left = toPercent(Math.max(from, barFrom));
    const width = Number((toPercent(Math.min(until, barUntil)) - left).toFixed(2));
    if (width <= 0) return undefined;
    return html`<i class="state ${kind}" style="left:${left}%;width:${width}%">${label}</i>`;
  };
  const renderLane = ({ name, bars, at }: TimelineLane): Html =>
    html`<div><b>${name}</b><span class="lane">${bars.map(renderBar)}</span><em>${at === undefined ? '' : formatMeasuredSeconds(at)}</em></div>
`;
  return html`<figure class="moment"><div role="img" aria-label="${description}" style="--zero:${toPercent(0)}%">
${lanes.map(renderLane)}<div class="axis"><b></b><span>${computeTicks(until).map((tick) => html`<i style="left:${toPercent(tick)}%">${tick === 0 ? 'fault' : `+${tick / 1000} s`}</i>`)}</span><em></em></div></div></figure>`;
}

/**
 * Returns round times for the axis ticks, from the fault (time 0) until `end`. There are normally at most six
 * intervals between ticks.
 */
function computeTicks(end: Ms): Ms[] {
  const steps = [100, 200, 500, 1000, 2000, 5000, 10_000, 20_000, 60_000];
  const step = steps.find((size) => end / size <= 6) ?? 600_000;
  return Array.from({ length: Math.floor(end / step) + 1 }, (_, i) => i * step);
}
