/** Judges what the ends send while the application sends nothing. */
import type { NodeId } from '../../../../base/model/cluster.ts';
import {
  combineParts,
  notJudged,
  RULE_HELD,
  type RuleNotJudged,
  type RuleOutcome,
} from '../../rules/outcome.ts';
import { nameNode } from '../trial-wording.ts';
import { type ConnectionRuleDefinition, defineConnectionRule } from './define.ts';
import type { ConnectionHistory } from './history.ts';

// The following numbers are judgement calls.
/** A ping and the answer to the peer's ping are two. */
const MAX_MESSAGES_PER_INTERVAL = 10;
/** A rate is measured over at least this many promises. */
const MIN_MEASURED_PROMISES = 1.9;
/** Traffic has grown from this factor on, which is a little below a doubling. */
const GROWTH_FACTOR = 1.75;
/** Covers rare messages and the rounding at both ends of a span. */
const SPARE_MESSAGES = 4;

interface TrafficGrowth {
  readonly kind: 'grown' | 'steady';
  /** In messages per interval. */
  readonly before: number;
  readonly after: number;
}

export const IDLE_TRAFFIC_RULE: ConnectionRuleDefinition = defineConnectionRule({
  demand: 'idle traffic fits the interval',
  level: 'warn',
  appliesTo: 'own-ends',
  scenario: 'idle',
  judge: judgeIdleTraffic,
});

function judgeIdleTraffic(history: ConnectionHistory, nodes: readonly NodeId[]): RuleOutcome {
  if (history.faults.length > 0) return notJudged('not-idle');
  return combineParts(nodes.map((node) => judgeIdleNode(history, node)));
}

function judgeIdleNode(history: ConnectionHistory, node: NodeId): RuleOutcome {
  const { clients, traffic, interval, end } = history;
  // What an end sends just after the handshake is not idle traffic.
  const span = traffic.findLongestIdleSpan({ from: interval, until: end });
  const { messages, length } = history.measureTraffic(node, span);
  if (length < interval) return notJudged(traffic.isIdle(0, end) ? 'not-idle' : 'application-traffic');
  const perInterval = (messages * interval) / length / (node === 'server' ? clients.length : 1);
  if (perInterval <= MAX_MESSAGES_PER_INTERVAL) return RULE_HELD;
  const description = `${nameNode(node)} sent ${Math.round(perInterval)} messages per interval on an idle connection`;
  return history.reportDefect('high-traffic', node, { from: span.from, until: span.from }, description);
}

/** Compares what a node sent while it was idle before the first fault, and after the last. */
export function measureTrafficGrowth(
  history: ConnectionHistory,
  node: NodeId,
): TrafficGrowth | RuleNotJudged {
  const { clients, firstFaultAt, calmFrom, end, interval, promise, traffic } = history;
  const reports = history.nodes.flatMap((other) => [
    ...history.list('up', other),
    ...history.list('down', other),
  ]);
  const settledAt = Math.max(calmFrom, ...reports.map(({ at }) => at)) + promise;
  const early = history.measureTraffic(node, traffic.findLongestIdleSpan({ from: 0, until: firstFaultAt }));
  const late = history.measureTraffic(node, traffic.findLongestIdleSpan({ from: settledAt, until: end }));
  const minLength = MIN_MEASURED_PROMISES * promise;
  if (late.length < minLength)
    return notJudged(traffic.isIdle(settledAt, end) ? 'ends-too-soon' : 'application-traffic');
  if (early.length < minLength) return notJudged('no-baseline');
  const before = (early.messages * interval) / early.length;
  const after = (late.messages * interval) / late.length;
  // The start may have missed a message, and ends that ping only when idle may take turns or not.
  const peers = node === 'server' ? clients.length : 1;
  const expected = Math.max(((early.messages + peers) * interval) / early.length, 1.2 * peers);
  const limit = (GROWTH_FACTOR * expected * late.length) / interval + SPARE_MESSAGES;
  return { kind: late.messages > limit ? 'grown' : 'steady', before, after };
}
