/** The rules on how often and when clients try to connect. */
import type { EventOfKind } from '../../../../base/event-log.ts';
import type { Ms, NodeId } from '../../../../base/model/cluster.ts';
import { getStormLimit, STORM_WINDOW_MS } from '../../../../base/programs/storm.ts';
import { isInVirtualTime } from '../../../../base/subject.ts';
import type { TimeSpan } from '../../../../trace/timeline.ts';
import { combineParts, notJudged, RULE_HELD, type RuleOutcome } from '../../rules/outcome.ts';
import { hidesRefusedAttempts } from '../command-caveats.ts';
import { formatLength, nameNode } from '../trial-wording.ts';
import { type ConnectionRuleDefinition, defineConnectionRule } from './define.ts';
import type { ConnectionHistory } from './history.ts';

// The following numbers are judgement calls.
/** Fewer clients can come back together by chance. */
const MIN_CLIENTS_IN_STEP = 5;
/** Clients are in step if they come back within this share of their last delay. */
const IN_STEP_SHARE = 0.002;
/** Covers the jitter of the network and the rounding of timers. */
const MIN_IN_STEP_MS: Ms = 10;
/** Delays have jitter if they differ by this share. */
const MIN_JITTER_SHARE = 0.01;
/** Two timers with the same delay can differ by this much, because Node.js rounds their starts. */
const TIMER_ROUNDING_MS: Ms = 2;

export const NO_STORM_RULE: ConnectionRuleDefinition = defineConnectionRule({
  demand: 'attempts to connect are bounded',
  level: 'fail',
  appliesTo: 'own-client',
  scenario: 'reconnect',
  judge: judgeStorm,
});

function judgeStorm(history: ConnectionHistory): RuleOutcome {
  const { trial, clients, firstFaultAt, faults } = history;
  const hasRetried = faults.length > 0 && history.list('connect').some(({ at }) => at > firstFaultAt);
  return combineParts([
    ...clients.map((client) => judgeListedAttempts(history, client)),
    ...history.list('omitted').map((omitted) => judgeOmittedAttempts(history, omitted)),
    judgeEarlyEnd(history),
    hidesRefusedAttempts(trial.plan) ? notJudged('refused-attempts-unseen') : RULE_HELD,
    hasRetried ? RULE_HELD : notJudged('no-retry'),
  ]);
}

/**
 * Returns how many attempts in a span the application's traffic may explain. An application may open a
 * connection for each message, and may have queued those of earlier traffic.
 */
function countExcusedAttempts({ traffic }: ConnectionHistory, { from, until }: TimeSpan): number {
  return traffic.isIdle(from, until) ? traffic.countMessages(from) : Infinity;
}

function judgeListedAttempts(history: ConnectionHistory, client: NodeId): RuleOutcome {
  const limit = getStormLimit(history.interval);
  const times = history.list('connect', client).map(({ at }) => at);
  let outcome = RULE_HELD;
  for (const [i, from] of times.entries()) {
    const until = from + STORM_WINDOW_MS;
    if ((times[i + limit] ?? Infinity) >= until) continue;
    const allowed = limit + countExcusedAttempts(history, { from, until });
    const excessAt = times[i + allowed] ?? Infinity;
    if (excessAt < until) return reportStorm(history, client, allowed + 1, from, excessAt);
    outcome = notJudged('application-traffic');
  }
  return outcome;
}

/** The summary omits most of a long storm, and counts its attempts. */
function judgeOmittedAttempts(
  history: ConnectionHistory,
  { attempts, at: from, until }: EventOfKind<'omitted'>,
): RuleOutcome {
  const { clients, interval } = history;
  const limit = clients.length * getStormLimit(interval) * Math.max(1, (until - from) / STORM_WINDOW_MS);
  if (attempts <= limit) return RULE_HELD;
  if (attempts <= limit + countExcusedAttempts(history, { from, until }))
    return notJudged('application-traffic');
  return reportStorm(history, clients[0]!, attempts, from, until);
}

/** The simulator ends a trial in which a client keeps a storm up. */
function judgeEarlyEnd(history: ConnectionHistory): RuleOutcome {
  const { trial, traffic, end } = history;
  const { early } = trial.end;
  if (early?.kind !== 'attempts') return RULE_HELD;
  if (traffic.firstAt <= end) return notJudged('application-traffic');
  const description = `${nameNode(early.node)} made ${early.count} attempts to connect within a few seconds`;
  return history.reportDefect('attempt-storm', early.node, { from: end, until: end }, description);
}

function reportStorm(
  history: ConnectionHistory,
  client: NodeId,
  count: number,
  from: Ms,
  until: Ms,
): RuleOutcome {
  const description = `${nameNode(client)} made ${count} attempts to connect within ${formatLength(until - from)}`;
  return history.reportDefect('attempt-storm', client, { from, until: from }, description);
}

export const RETRY_JITTER_RULE: ConnectionRuleDefinition = defineConnectionRule({
  demand: 'clients do not all come back at once',
  level: 'warn',
  appliesTo: 'own-client',
  scenario: 'many-clients',
  judge: judgeRetryJitter,
});

/** Compares the attempts with which the clients that lost the server together have come back. */
function judgeRetryJitter(history: ConnectionHistory): RuleOutcome {
  const { clients, faults, calmFrom } = history;
  const lostAt = faults.at(-1)?.from ?? Infinity;
  const returns = clients.flatMap((client) => {
    const hasLost = history.list('down', client).some(({ at }) => at >= lostAt);
    const attempt = history.list('connect', client).find(({ at }) => at >= calmFrom);
    if (!hasLost || !attempt) return [];
    const endings = [...history.list('closed', client), ...history.list('down', client)];
    const endedAt = Math.max(lostAt, ...endings.map(({ at }) => at).filter((at) => at <= attempt.at));
    return { client, attempt, at: attempt.at, delay: attempt.at - endedAt };
  });
  if (returns.length < MIN_CLIENTS_IN_STEP) return notJudged('few-clients');
  if (returns.every(({ attempt }) => history.isBrowserRetry(attempt))) return notJudged('browser-retries');
  const first = returns.reduce((earliest, other) => (other.at < earliest.at ? other : earliest));
  const spread = Math.max(...returns.map(({ at }) => at)) - first.at;
  if (spread > Math.max(MIN_IN_STEP_MS, IN_STEP_SHARE * first.delay)) return RULE_HELD;
  // Short delays with jitter can end together by chance. Only virtual time measures them exactly enough.
  const delays = returns.map(({ delay }) => delay);
  const delaySpread = Math.max(...delays) - Math.min(...delays);
  const haveJitter = delaySpread > Math.max(TIMER_ROUNDING_MS, MIN_JITTER_SHARE * first.delay);
  if (haveJitter && isInVirtualTime(history.trial.plan.pattern)) return RULE_HELD;
  const description = `all ${returns.length} clients came back within ${formatLength(Math.max(1, spread))} of each other`;
  return history.reportDefect(
    'attempts-in-step',
    first.client,
    { from: first.at, until: first.at },
    description,
  );
}
