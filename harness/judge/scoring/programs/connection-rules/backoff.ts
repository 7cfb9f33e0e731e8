/** The rules on how the delay between a client's attempts grows, and starts again. */
import { targetsLinks } from '../../../../base/effects.ts';
import type { Ms, NodeId } from '../../../../base/model/cluster.ts';
import { getRecoveryLimit, requireConnectionSystem } from '../../../../base/subject.ts';
import type { TimeSpan } from '../../../../trace/timeline.ts';
import { combineOccasions, notJudged, RULE_HELD, type RuleOutcome } from '../../rules/outcome.ts';
import { listDeclaredGiveUps } from '../give-ups.ts';
import { formatLength, nameNode } from '../trial-wording.ts';
import { type ConnectionRuleDefinition, defineConnectionRule } from './define.ts';
import type { ConnectionHistory } from './history.ts';
import { FIRST_DELAYS, FRESH_DELAYS, hasKeptBackoff, LATER_DELAYS } from './kept-backoff.ts';

// The following numbers are judgement calls.
const MIN_LONG_OUTAGE_MS: Ms = 3_600_000;
/** A client may reset its backoff only once a connection has lasted for a while. */
const MIN_STABLE_MS: Ms = 300_000;
/** Sockets that follow each other faster belong to one attempt. */
export const MIN_RETRY_DELAY_MS: Ms = 10;
/** Covers the round trip of a refusal, so that a cap may equal the recovery limit. */
const MAX_REFUSAL_TIME_MS: Ms = 1000;

export const BACKOFF_CAPPED_RULE: ConnectionRuleDefinition = defineConnectionRule({
  demand: 'the delay between attempts stays within the recovery limit',
  level: 'warn',
  appliesTo: 'own-client',
  scenario: 'two-hour-outage',
  needsSimulation: true,
  judge: (history) =>
    combineOccasions(
      history.clients.flatMap((client) =>
        listRefusals(history, client)
          .filter((outage) => getLength(outage) >= MIN_LONG_OUTAGE_MS)
          .map((outage) => judgeCap(history, client, outage)),
      ),
      'no-long-outage',
    ),
});

function judgeCap(history: ConnectionHistory, client: NodeId, outage: TimeSpan): RuleOutcome {
  const delays = listDelays(history, client, outage);
  const last = delays.at(-1);
  if (!last) return notJudged('no-long-outage');
  const limit = getRecoveryLimit(requireConnectionSystem(history.trial.plan.pattern));
  const allowed = limit + MAX_REFUSAL_TIME_MS;
  const unfinished = { from: last.until, until: Math.min(outage.until, history.end) };
  const hasGivenUp = listDeclaredGiveUps(history.trial, client).some(
    ({ until }) => until >= unfinished.until,
  );
  const tooLong = (hasGivenUp ? delays : [...delays, unfinished]).filter(
    (delay) => getLength(delay) > allowed,
  );
  if (tooLong.length === 0) return RULE_HELD;
  const delay = tooLong.find((span) => !hasOmissions(history, span));
  if (!delay) return notJudged('events-omitted');
  const description = `${nameNode(client)} made no attempt to connect for ${formatLength(getLength(delay))}, which exceeds the recovery limit of ${formatLength(limit)}`;
  const overdue = { from: delay.from, until: delay.from + allowed };
  return history.reportDefect('long-retry-delay', client, overdue, description);
}

export const BACKOFF_RESETS_RULE: ConnectionRuleDefinition = defineConnectionRule({
  demand: 'the backoff starts again after a stable connection',
  level: 'warn',
  appliesTo: 'own-client',
  scenario: 'two-hour-outage',
  needsSimulation: true,
  judge: (history) =>
    combineOccasions(
      history.clients.map((client) => judgeReset(history, client)),
      'no-second-outage',
    ),
});

function judgeReset(history: ConnectionHistory, client: NodeId): RuleOutcome {
  const [first, ...others] = listRefusals(history, client);
  const last = others.at(-1);
  if (!first || !last) return notJudged('no-second-outage');
  const up = history.list('up', client).findLast(({ at }) => at < last.from);
  if (!up || up.at < first.until || last.from - up.at < MIN_STABLE_MS) return notJudged('no-second-outage');

  const fresh = listDelays(history, client, first).slice(0, FRESH_DELAYS);
  const later = listDelays(history, client, last).slice(0, LATER_DELAYS);
  if (fresh.length < FIRST_DELAYS || later.length < FIRST_DELAYS) return notJudged('no-second-outage');
  if ([...fresh, ...later].some((span) => hasOmissions(history, span))) return notJudged('events-omitted');
  if (!hasKeptBackoff(fresh.map(getLength), later.map(getLength))) return RULE_HELD;
  const description = `${nameNode(client)} waited ${formatLength(getLength(later[0]!))} to retry after ${formatLength(last.from - up.at)} of a stable connection, but only ${formatLength(getLength(fresh[0]!))} in its first outage`;
  return history.reportDefect('kept-retry-delay', client, later[0]!, description);
}

/** Returns the planned times, because a trial can end during its last outage. */
function listRefusals({ trial: { plan } }: ConnectionHistory, client: NodeId): TimeSpan[] {
  return plan.faultEvents
    .filter(
      ({ effect }) =>
        targetsLinks(effect) &&
        effect.impairment.cut === 'refuse' &&
        effect.links.some(({ from }) => from === client),
    )
    .map(({ from, until }) => ({ from, until: Math.min(until, plan.end) }));
}

/** Returns the waits for each attempt in an outage, from the loss of the connection or the attempt before. */
function listDelays(history: ConnectionHistory, client: NodeId, { from, until }: TimeSpan): TimeSpan[] {
  const attempts = history.list('connect', client).filter(({ at }) => from <= at && at < until);
  const loss = history.list('down', client).find(({ at }) => at >= from);
  return attempts
    .map(({ at }, i) => ({ from: (attempts[i - 1] ?? loss)?.at ?? at, until: at }))
    .filter((delay) => getLength(delay) >= MIN_RETRY_DELAY_MS);
}

function hasOmissions(history: ConnectionHistory, span: TimeSpan): boolean {
  return history.list('omitted').some(({ at, until }) => at < span.until && until > span.from);
}

function getLength({ from, until }: TimeSpan): Ms {
  return until - from;
}
