/** Judges what the ends send while the application sends nothing. */
import type { NodeId } from '../../../base/model.ts';
import type { ChaosOutcome } from '../checks/chaos-pairs.ts';
import { nameNode } from '../trial-wording.ts';
import { type ConnectionHistory, RULE_HELD } from './history.ts';

// The following numbers are judgement calls.
/** A ping and the answer to the peer's ping are two. */
const MAX_MESSAGES_PER_INTERVAL = 10;
/** A rate is measured over at least this many promises. */
const MIN_MEASURED_PROMISES = 1.9;
/** Traffic has grown from this factor on, which is a little below a doubling. */
const GROWTH_FACTOR = 1.75;
/** Covers rare messages and the rounding at both ends of a span. */
const SPARE_MESSAGES = 4;

export interface TrafficGrowth {
  /** In messages per interval. */
  readonly before: number;
  readonly after: number;
  readonly hasGrown: boolean;
}

export function judgeIdleTraffic(
  history: ConnectionHistory,
  nodes: readonly NodeId[],
): ChaosOutcome | undefined {
  const { clients, faults, hasTraffic, interval, end } = history;
  if (faults.length > 0 || hasTraffic) return undefined;
  // What an end sends just after the handshake is not idle traffic.
  const span = { from: interval, until: end };
  let outcome: ChaosOutcome | undefined;
  for (const node of nodes) {
    const { messages, length } = history.measureTraffic(node, span);
    if (length < interval) continue;
    outcome = RULE_HELD;
    const perInterval = (messages * interval) / length / (node === 'server' ? clients.length : 1);
    if (perInterval <= MAX_MESSAGES_PER_INTERVAL) continue;
    const description = `${nameNode(node)} sent ${Math.round(perInterval)} messages per interval on an idle connection`;
    return history.reportDefect('high-traffic', node, { from: span.from, until: span.from }, description);
  }
  return outcome;
}

/** Returns undefined unless the node was idle for long enough before the first fault and after the last. */
export function findTrafficGrowth(history: ConnectionHistory, node: NodeId): TrafficGrowth | undefined {
  const { clients, firstFaultAt, calmFrom, end, interval, promise, hasTraffic } = history;
  const reports = history.nodes.flatMap((other) => [
    ...history.list('up', other),
    ...history.list('down', other),
  ]);
  const settledAt = Math.max(calmFrom, ...reports.map(({ at }) => at)) + promise;
  const early = history.measureTraffic(node, { from: 0, until: firstFaultAt });
  const late = history.measureTraffic(node, { from: settledAt, until: end });
  if (hasTraffic || Math.min(early.length, late.length) < MIN_MEASURED_PROMISES * promise) return undefined;
  const before = (early.messages * interval) / early.length;
  const after = (late.messages * interval) / late.length;
  // The start may have missed a message, and ends that ping only when idle may take turns or not.
  const peers = node === 'server' ? clients.length : 1;
  const expected = Math.max(((early.messages + peers) * interval) / early.length, 1.2 * peers);
  const limit = (GROWTH_FACTOR * expected * late.length) / interval + SPARE_MESSAGES;
  return { before, after, hasGrown: late.messages > limit };
}
