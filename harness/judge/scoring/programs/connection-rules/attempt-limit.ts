/** The rule `attempt-limit`. The checks of recovery fail a client that gives up before its limit. */
import { getPageCondition } from '../../../../base/effects.ts';
import type { Ms, NodeId } from '../../../../base/model/cluster.ts';
import { requireConnectionSystem } from '../../../../base/subject.ts';
import { pluralize } from '../../../../base/util/text.ts';
import type { TimeSpan } from '../../../../trace/timeline.ts';
import { combineOccasions, notJudged, RULE_HELD, type RuleOutcome } from '../../rules/outcome.ts';
import { hidesRefusedAttempts } from '../command-caveats.ts';
import { isPlannedDisconnect } from '../excused-losses.ts';
import { type Absence, listAbsences, listDeclaredGiveUps } from '../give-ups.ts';
import { nameNode } from '../trial-wording.ts';
import { MIN_RETRY_DELAY_MS } from './backoff.ts';
import { type ConnectionRuleDefinition, defineConnectionRule } from './define.ts';
import type { ConnectionHistory } from './history.ts';

/** Enough for a login and three transports. A judgement call. */
const MAX_STEPS_PER_ATTEMPT = 4;

export const ATTEMPT_LIMIT_RULE: ConnectionRuleDefinition = defineConnectionRule({
  demand: 'a client gives up after the attempts that it declares',
  level: 'fail',
  appliesTo: 'own-client',
  scenario: 'long-outage',
  // A scenario that passes without a connection must say why.
  shown: 'if-judged',
  judge: judgeAttemptLimit,
});

function judgeAttemptLimit(history: ConnectionHistory): RuleOutcome {
  const { trial, clients } = history;
  const { attemptLimit } = requireConnectionSystem(trial.plan.pattern);
  if (attemptLimit === undefined) return notJudged('not-recorded');
  const excesses = clients.flatMap((client) =>
    listAbsences(trial, client).flatMap(
      (absence) => findExcess(history, client, absence, attemptLimit) ?? [],
    ),
  );
  const giveUps = clients.flatMap((client) => listDeclaredGiveUps(trial, client)).map(() => RULE_HELD);
  const ifNone = hidesRefusedAttempts(trial.plan) ? 'refused-attempts-unseen' : 'limit-not-reached';
  return combineOccasions([...excesses, ...giveUps], ifNone);
}

/** A start, a planned close, a call and an event of the page each allow one attempt, and the limit anew. */
function findExcess(
  history: ConnectionHistory,
  client: NodeId,
  absence: Absence,
  limit: number,
): RuleOutcome | undefined {
  const { from, until, begins, sockets } = absence;
  const isOwnChoice =
    begins === 'start' || isPlannedDisconnect(history.trial, { from: 'server', to: client }, from);
  const prompts = listPromptTimes(history, client).filter(
    (at) => from - MIN_RETRY_DELAY_MS <= at && at <= until,
  );
  for (const [i, since] of [from, ...prompts].entries()) {
    const next = prompts[i] ?? Infinity;
    const attempts = listAttemptTimes(sockets.filter((socket) => since <= socket.from && socket.from < next));
    const allowed = i > 0 || isOwnChoice ? limit + 1 : limit;
    const excessAt = attempts[allowed];
    if (excessAt === undefined) continue;
    // The application may open a connection for each message.
    if (!history.traffic.isIdle(since, excessAt)) return notJudged('application-traffic');
    const retries = pluralize(attempts.length - (allowed - limit), 'attempt');
    const description = `${nameNode(client)} made ${retries} in a row to reconnect, but its attemptLimit is ${limit}`;
    return history.reportDefect('excess-attempt', client, { from: since, until: excessAt }, description);
  }
  return undefined;
}

function listPromptTimes(history: ConnectionHistory, client: NodeId): Ms[] {
  const pageEvents = history.faults
    .filter(({ effect }) => getPageCondition(effect) !== undefined)
    .flatMap(({ from, until }) => [from, until]);
  return [...history.list('called', client).map(({ at }) => at), ...pageEvents].sort((a, b) => a - b);
}

/** A request and its fallbacks count as one attempt. More sockets in a row are retries without a delay. */
function listAttemptTimes(sockets: readonly TimeSpan[]): Ms[] {
  return listBursts(sockets).flatMap((times) => (times.length > MAX_STEPS_PER_ATTEMPT ? times : times[0]!));
}

/** Splits sockets at each pause without any. Returns the times at which one began while no other was open. */
function listBursts(sockets: readonly TimeSpan[]): Ms[][] {
  const bursts: Ms[][] = [];
  let busyUntil = -Infinity;
  for (const { from, until } of sockets) {
    const burst = bursts.at(-1);
    if (!burst || from - busyUntil >= MIN_RETRY_DELAY_MS) bursts.push([from]);
    else if (from >= busyUntil && from > burst.at(-1)!) burst.push(from);
    busyUntil = Math.max(busyUntil, until);
  }
  return bursts;
}
