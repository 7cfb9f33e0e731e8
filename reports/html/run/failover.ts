/**
 * Draws a typical failover of a real system as a timeline: who was leader, when the fault was detected, and
 * when writes recovered.
 */
import type { Ms } from '../../../harness/base/model.ts';
import type { Failover } from '../../../harness/base/result/failovers.ts';
import { findMax } from '../../../harness/base/stats/arrays.ts';
import { formatMeasuredSeconds } from '../../../harness/base/util/format-time.ts';
import { collectValidFailovers, describeFailoverTimeline, describeInjectedFault } from '../../failovers.ts';
import { type Html, html } from '../markup.ts';
import type { RunPageContext } from './page.ts';

/** Renders the failover timeline. Returns undefined if no fault interrupted writes or changed the leader. */
export function renderFailoverSection({ result }: RunPageContext): Html | undefined {
  const failovers = collectValidFailovers(result);
  const shown = findMedianFailover(failovers);
  if (!shown) return undefined;
  const others = failovers.filter((failover) => failover !== shown);
  const recoveryTime = getWriteRecoveryTime(shown);
  const recoverySentence =
    recoveryTime === undefined ? '' : ` Writes recovered after ${formatMeasuredSeconds(recoveryTime)}.`;
  return html`<section aria-labelledby="failover:"><h2 id="failover:">${describeInjectedFault(shown)}.${recoverySentence}</h2>
${renderTimeline(shown)}
${others.length > 0 && html`<details><summary>${others.length} more</summary><ul class="also">${others.map((failover) => html`<li>${describeFailoverTimeline(failover)}</li>`)}</ul></details>`}</section>`;
}

/**
 * Returns the failover of median length among those that interrupted writes or changed the leader. A failover
 * with no known end counts as the longest.
 */
function findMedianFailover(failovers: readonly Failover[]): Failover | undefined {
  const getLength = (failover: Failover): number =>
    getWriteRecoveryTime(failover) ?? failover.leader?.after ?? Number.MAX_VALUE;
  const disruptive = failovers.filter(({ early, outage, leader }) => !early && (outage?.time || leader));
  return disruptive.toSorted((a, b) => getLength(a) - getLength(b))[Math.floor((disruptive.length - 1) / 2)];
}

function getWriteRecoveryTime({ outage }: Failover): Ms | undefined {
  return outage && outage.end !== 'open' ? outage.time : undefined;
}

function renderTimeline(failover: Failover): Html {
  const { node = 'the cluster', noticed, leader, outage } = failover;
  const recoveryTime = getWriteRecoveryTime(failover);
  const until = 1.25 * findMax([noticed, leader?.after, outage?.time].flatMap((time) => time ?? []));
  const from = -0.15 * until;
  const toPercent = (time: Ms): number => Number(((100 * (time - from)) / (until - from)).toFixed(2));
  const renderBar = (kind: string, start: Ms, end: Ms, label: string): Html | undefined =>
    end <= start
      ? undefined
      : html`<i class="state ${kind}" style="left:${toPercent(start)}%;width:${Number((toPercent(end) - toPercent(start)).toFixed(2))}%">${label}</i>`;
  const renderLane = (name: string, bars: readonly (Html | undefined)[], at?: Ms): Html =>
    html`<div><b>${name}</b><span class="lane">${bars}</span><em>${at === undefined ? '' : formatMeasuredSeconds(at)}</em></div>
`;
  const lanes = [
    renderLane(node, [
      renderBar('up', from, 0, 'up'),
      renderBar('down', 0, until, describeInjectedFault(failover).slice(node.length + 1)),
    ]),
    ...(noticed === undefined
      ? []
      : [
          renderLane(
            'other nodes',
            [
              renderBar('up', from, noticed, `trust ${node}`),
              renderBar('stalled', noticed, until, `suspect ${node}`),
            ],
            noticed,
          ),
        ]),
    ...(leader
      ? [
          renderLane(
            'leader',
            [
              renderBar('up', from, 0, node),
              renderBar('failing', 0, leader.after, 'none'),
              renderBar('up', leader.after, until, leader.node),
            ],
            leader.after,
          ),
        ]
      : []),
    ...(outage
      ? [
          renderLane(
            'writes',
            [
              renderBar('up', from, 0, 'succeed'),
              renderBar('failing', 0, recoveryTime ?? until, 'fail'),
              renderBar('up', recoveryTime ?? until, until, 'succeed'),
            ],
            recoveryTime,
          ),
        ]
      : []),
  ];
  return html`<figure class="moment"><div role="img" aria-label="${describeFailoverTimeline(failover)}" style="--zero:${toPercent(0)}%">
${lanes}<div class="axis"><b></b><span>${computeTicks(until).map((tick) => html`<i style="left:${toPercent(tick)}%">${tick === 0 ? 'fault' : `+${tick / 1000} s`}</i>`)}</span><em></em></div></div></figure>`;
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
