/** Renders the lost writes of real systems, with a timeline of the fault that lost the most. */
import type { Failover } from '../../../harness/base/result/failovers.ts';
import type { WriteLoss } from '../../../harness/base/result/write-loss.ts';
import { findMax } from '../../../harness/base/stats/arrays.ts';
import { formatMeasuredSeconds } from '../../../harness/base/util/format-time.ts';
import { pluralize } from '../../../harness/base/util/text.ts';
import { renderFactList, renderHtmlBlocks } from '../../html/blocks.ts';
import { type Html, html } from '../../html/markup.ts';
import type { RunPageContext } from '../../html/run/page.ts';
import { describeInjectedFault } from '../failovers.ts';
import { buildLossBlocks } from '../lost-writes.ts';
import { collectRunLosses, describeTrialLoss } from '../system-losses.ts';
import { renderFaultTimeline, type TimelineLane } from './fault-timeline.ts';

/** Returns undefined if no writes were lost, or if it was not measured where. */
export async function renderLostWritesSection({ result }: RunPageContext): Promise<Html | undefined> {
  const losses = collectRunLosses(result);
  const [largest, ...others] = losses.map(describeTrialLoss);
  if (!largest) return undefined;
  const { fault } = losses[0]!.loss;
  return html`<section aria-labelledby="lost-writes:"><h2 id="lost-writes:">${largest.title}</h2>
${fault && renderLossTimeline(fault.failover, fault.loss)}
${renderFactList(largest.facts)}
${await renderHtmlBlocks(buildLossBlocks(others))}</section>`;
}

/** The picture reaches at least this far past the fault, so that a loss without other events has an axis. */
const MIN_TIMELINE_MS = 500;
/** A bar of lost writes covers at least this share of the picture, so that a single write is visible. */
const MIN_LOSS_BAR_SHARE = 0.01;

function renderLossTimeline(failover: Failover, loss: WriteLoss): Html {
  const { node = 'the cluster', wasLeader, leader, healed } = failover;
  // The end of the fault matters only if it came before a takeover, or while writes were still being lost.
  const events = [MIN_TIMELINE_MS, loss.until, leader?.after ?? healed ?? 0];
  const until = 1.25 * findMax(events);
  // Leave more room before the fault if that is where the lost writes are.
  const from = -(loss.lostBefore > loss.lost / 2 ? 0.6 : 0.15) * until;
  const lanes: TimelineLane[] = [
    {
      name: node,
      bars: [
        ['up', from, 0, 'up'],
        ['down', 0, healed ?? until, describeInjectedFault(failover).slice(node.length + 1)],
        ['up', healed ?? until, until, 'back'],
      ],
      at: healed !== undefined && healed < until ? healed : undefined,
    },
  ];
  if (wasLeader)
    lanes.push({
      name: 'leader',
      bars: leader
        ? [
            ['up', from, leader.after, node],
            ['up', leader.after, until, leader.node],
          ]
        : [['up', from, until, `${node} (no failover)`]],
      at: leader?.after,
    });
  const lostUntil = Math.max(loss.until, from + MIN_LOSS_BAR_SHARE * (until - from));
  const lostFrom = Math.min(loss.from, lostUntil - MIN_LOSS_BAR_SHARE * (until - from));
  const isCutOff = loss.from < from;
  lanes.push({
    name: 'lost writes',
    bars: [['failing', lostFrom, lostUntil, `${isCutOff ? '◀ ' : ''}${loss.lost} acknowledged`]],
  });
  const description = `${describeInjectedFault(failover)}, which lost ${pluralize(loss.lost, 'acknowledged write')}.`;
  const note =
    isCutOff &&
    html`<p class="aside">◀ The bar is cut off: the lost writes begin ${formatMeasuredSeconds(-loss.from)} before the fault.</p>`;
  return html`${renderFaultTimeline(lanes, { from, until }, description)}${note}`;
}
