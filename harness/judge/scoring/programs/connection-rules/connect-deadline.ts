/** The rule that a client ends its unanswered attempts itself. */

import { targetsLinks } from '../../../../base/effects.ts';
import type { Ms, NodeId } from '../../../../base/model/cluster.ts';
import { MAX_BROWSER_HANDSHAKE_MS } from '../../../../base/programs/backoff.ts';
import { isPageSystem } from '../../../../base/subject.ts';
import { combineOccasions, notJudged, RULE_HELD, type RuleOutcome } from '../../rules/outcome.ts';
import { hasStandardWebSocket } from '../standard-websocket.ts';
import { formatLength, nameNode } from '../trial-wording.ts';
import { type ConnectionRuleDefinition, defineConnectionRule } from './define.ts';
import type { ConnectionHistory } from './history.ts';

/** Linux takes 127 s or more. An earlier ETIMEDOUT is a library's own. */
const MIN_KERNEL_TIMEOUT_MS: Ms = 120_000;
/** How long a standard `WebSocket` waits for its handshake. In Node.js, that is undici's `headersTimeout`. */
const HANDSHAKE_LIMITS_MS = { 'the browser': MAX_BROWSER_HANDSHAKE_MS, 'Node.js': 300_000 } as const;
/** The browser's timer starts a little before the attempt is recorded, and those of undici are coarse. */
const MAX_TIMER_OFFSET_MS: Ms = 3000;

export const CONNECT_DEADLINE_RULE: ConnectionRuleDefinition = defineConnectionRule({
  demand: 'a client ends an unanswered attempt itself',
  level: 'warn',
  appliesTo: 'own-client',
  scenario: 'two-hour-outage',
  needsSimulation: true,
  judge: judgeDeadlines,
});

/**
 * Leaves out trials that only go silent, so that one missing deadline does not mark every test of detection.
 * A fault of a node can delay the client's timers.
 */
function judgeDeadlines(history: ConnectionHistory): RuleOutcome {
  const { faults, clients } = history;
  const impairments = faults.flatMap(({ effect }) => (targetsLinks(effect) ? effect.impairment : []));
  const testsAttempts = impairments.some(
    ({ cut, middlebox }) => cut === 'refuse' || middlebox?.does === 'hang',
  );
  if (!testsAttempts || impairments.length < faults.length) return notJudged('no-unanswered-attempt');
  return combineOccasions(
    clients.flatMap((client) => judgeAttempts(history, client)),
    'no-unanswered-attempt',
  );
}

function judgeAttempts(history: ConnectionHistory, client: NodeId): RuleOutcome[] {
  const silences = history.faults.filter(
    ({ effect }) =>
      targetsLinks(effect) &&
      (effect.impairment.cut === 'drop' || effect.impairment.middlebox?.does === 'hang'),
  );
  const closings = new Map(history.list('closed', client).map(({ connection, at }) => [connection, at]));
  const errors = new Map(
    history.list('socket-error', client).map(({ connection, code }) => [connection, code]),
  );
  const ups = history.list('up', client);
  const downs = history.list('down', client);
  const attempts = history.list('connect', client);
  const isStandard = hasStandardWebSocket(history.trial, 'client');
  const platform = isPageSystem(history.trial.plan.pattern) ? 'the browser' : 'Node.js';

  return attempts.flatMap(({ at: from, connection }, i) => {
    const until = closings.get(connection);
    if (until === undefined || !silences.some((fault) => fault.from <= from && from < fault.until)) return [];
    const lostAt = downs.findLast(({ at }) => at <= from)?.at ?? -Infinity;
    if (ups.some(({ at }) => lostAt < at && at <= until)) return [];

    const length = until - from;
    const isByKernel = errors.get(connection) === 'ETIMEDOUT' && length >= MIN_KERNEL_TIMEOUT_MS;
    const isByPlatform =
      isStandard && Math.abs(length - HANDSHAKE_LIMITS_MS[platform]) <= MAX_TIMER_OFFSET_MS;
    const hasMovedOn = (attempts[i + 1]?.at ?? Infinity) < until;
    if (hasMovedOn || !(isByKernel || isByPlatform)) return RULE_HELD;
    if (history.isBrowserRetry(attempts[i]!)) return notJudged('browser-retries');
    const description = `${nameNode(client)} waited ${formatLength(length)} for an attempt to connect, until ${isByKernel ? 'the kernel' : platform} ended it`;
    return history.reportDefect('unlimited-attempt', client, { from, until }, description);
  });
}
