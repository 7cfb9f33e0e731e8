/**
 * Draws a typical failover of a real system as a timeline: who was leader, when the fault was detected, and
 * when writes recovered.
 */

import type { Ms } from '../../../harness/base/model/cluster.ts';
import type { Failover } from '../../../harness/base/result/failovers.ts';
import { findMax } from '../../../harness/base/stats/arrays.ts';
import { formatMeasuredSeconds } from '../../../harness/base/util/format-time.ts';
import { type Html, html } from '../../html/markup.ts';
import type { RunPageContext } from '../../html/run/page.ts';
import { collectValidFailovers, describeFailoverTimeline, describeInjectedFault } from '../failovers.ts';
import { nameHolder } from '../leadership.ts';
import { collectRunLosses } from '../system-losses.ts';
import { getShownInterruption } from '../write-downtime.ts';
import { renderFaultTimeline, type TimelineLane } from './fault-timeline.ts';

/**
 * Renders the failover timeline. Returns undefined if no fault interrupted writes or changed the leader. Faults
 * that lost writes are not drawn here, because they have their own section.
 */
export function renderFailoverSection({ result }: RunPageContext): Html | undefined {
  const failovers = collectValidFailovers(result);
  const losing = collectRunLosses(result).flatMap(({ loss }) => loss.fault?.failover ?? []);
  const hasLostWrites = ({ trial, at }: Failover): boolean =>
    losing.some((failover) => failover.trial === trial && failover.at === at);
  const shown = findMedianFailover(failovers.filter((failover) => !hasLostWrites(failover)));
  if (!shown) return undefined;
  const others = failovers.filter((failover) => failover !== shown);
  const recoveryTime = getWriteRecoveryTime(shown);
  const recoverySentence =
    recoveryTime === undefined ? '' : ` Writes recovered after ${formatMeasuredSeconds(recoveryTime)}.`;
  const holder = nameHolder(result.scenarios);
  const prefix = losing.length > 0 ? 'Another fault: ' : '';
  return html`<section aria-labelledby="failover:"><h2 id="failover:">${prefix}${describeInjectedFault(shown)}.${recoverySentence}</h2>
${renderTimeline(shown, holder)}
${others.length > 0 && html`<details><summary>${others.length} more</summary><ul class="also">${others.map((failover) => html`<li>${describeFailoverTimeline(failover, holder)}</li>`)}</ul></details>`}</section>`;
}

/**
 * Returns the failover of median length among those that interrupted writes or changed the leader. A failover
 * with no known end counts as the longest.
 */
function findMedianFailover(failovers: readonly Failover[]): Failover | undefined {
  const getLength = (failover: Failover): number =>
    getWriteRecoveryTime(failover) ?? failover.leader?.after ?? Number.MAX_VALUE;
  const disruptive = failovers.filter((failover) => {
    const outage = getShownInterruption(failover);
    return !failover.early && !outage?.duringOutage && (outage?.time || failover.leader);
  });
  return disruptive.toSorted((a, b) => getLength(a) - getLength(b))[Math.floor((disruptive.length - 1) / 2)];
}

function getWriteRecoveryTime(failover: Failover): Ms | undefined {
  const outage = getShownInterruption(failover);
  return outage && outage.end !== 'open' ? outage.time : undefined;
}

function renderTimeline(failover: Failover, holder: string): Html {
  const { node = 'the cluster', noticed, leader } = failover;
  const outage = getShownInterruption(failover);
  const recoveryTime = getWriteRecoveryTime(failover);
  const until = 1.25 * findMax([noticed, leader?.after, outage?.time].flatMap((time) => time ?? []));
  const from = -0.15 * until;
  const lanes: TimelineLane[] = [
    {
      name: node,
      bars: [
        ['up', from, 0, 'up'],
        ['down', 0, until, describeInjectedFault(failover).slice(node.length + 1)],
      ],
    },
  ];
  if (noticed !== undefined)
    lanes.push({
      name: 'other nodes',
      bars: [
        ['up', from, noticed, `trust ${node}`],
        ['stalled', noticed, until, `suspect ${node}`],
      ],
      at: noticed,
    });
  if (leader)
    lanes.push({
      name: holder,
      bars: [
        ['up', from, 0, node],
        ['failing', 0, leader.after, 'none'],
        ['up', leader.after, until, leader.node],
      ],
      at: leader.after,
    });
  if (outage)
    lanes.push({
      name: 'writes',
      bars: [
        ['up', from, 0, 'succeed'],
        ['failing', 0, recoveryTime ?? until, 'fail'],
        ['up', recoveryTime ?? until, until, 'succeed'],
      ],
      at: recoveryTime,
    });
  return renderFaultTimeline(lanes, { from, until }, describeFailoverTimeline(failover, holder));
}
