/** Diagnoses a time limit that ends every attempt to connect on a slow link. */
import { getMaxAddedDelay, targetsLinks } from '../../../base/effects.ts';
import type { EventOfKind } from '../../../base/event-log.ts';
import type { Ms, NodeId } from '../../../base/model/cluster.ts';
import { sumBy } from '../../../base/stats/arrays.ts';
import { pluralize } from '../../../base/util/text.ts';
import { formatLength, nameNode, nameNodeFirst } from '../../scoring/programs/trial-wording.ts';
import { type EventLogIndex, getConnection } from '../log-index.ts';
import { findTimedDrop, listClosingCalls, type TimedDrop } from './drop.ts';
import { nameTimer, type RuleContext, type RuleFinding } from './rule.ts';

/** One attempt can fail by chance. */
const MIN_ABORTED_ATTEMPTS = 2;
const MAX_EXAMINED_ATTEMPTS = 3;
/** The answer to a message takes a round trip, and a little for the server's work. A judgement call. */
const MAX_ANSWER_ROUND_TRIPS = 1.25;

/** A client sets its limit at most this long before it connects, as for a name lookup. A judgement call. */
const MAX_DIAL_DELAY_MS: Ms = 50;

interface AbortedAttempt {
  readonly attempt: EventOfKind<'connect'>;
  readonly drop: TimedDrop;
  readonly roundTrip: Ms;
}

/** Applies if one timer has ended each of the latest attempts while the server's answer was still due. */
export function explainShortHandshakeLimit(
  { index }: RuleContext,
  { client, at }: { readonly client: NodeId; readonly at: Ms },
): RuleFinding | undefined {
  const lastUpAt = index.list('up', client, { after: -Infinity, until: at }).at(-1)?.at ?? -Infinity;
  const outage = { after: lastUpAt, until: at };
  const closed = new Set(index.list('closed', client, outage).map(({ connection }) => connection));
  const attempts = index
    .list('connect', client, outage)
    .filter(({ connection }) => closed.has(connection))
    .slice(-MAX_EXAMINED_ATTEMPTS);
  const aborted = attempts.flatMap((attempt) => findAbort(index, attempt, at) ?? []);
  const last = aborted.at(-1);
  if (!last || aborted.length < Math.max(MIN_ABORTED_ATTEMPTS, attempts.length)) return undefined;
  const { timer, armed, fired, call } = last.drop;
  if (aborted.some(({ drop }) => drop.timer.line !== timer.line)) return undefined;

  const limit = formatLength(timer.set.delay);
  const roundTrip = formatLength(last.roundTrip);
  return {
    headline: `${nameNode(client)} never reconnected at a round-trip time of ${roundTrip}: its handshake limit of ${limit} is too short`,
    diagnosis: {
      rule: 'handshake-limit-too-short',
      cause: 'The time limit of the handshake is too short for a slow link.',
      evidence: `${nameNodeFirst(client)} ended each of its last ${pluralize(aborted.length, 'attempt')} with ${nameTimer(timer)} of ${limit}, before the server’s answer could arrive. A round trip took ${roundTrip}.`,
      fix: 'Allow the handshake several seconds, or lengthen the limit with each failed attempt. TCP, TLS and the protocol each need at least one round trip.',
    },
    events: [last.attempt, armed, fired, call],
    call: { site: timer.set.site },
  };
}

function findAbort(
  index: EventLogIndex,
  attempt: EventOfKind<'connect'>,
  until: Ms,
): AbortedAttempt | undefined {
  const { node, connection } = attempt;
  const isOfAttempt = (event: Parameters<typeof getConnection>[0]): boolean =>
    getConnection(event) === connection;
  const call = listClosingCalls(index, node, { after: attempt.at, until }).find(isOfAttempt);
  const drop = call && findTimedDrop(index, call, 'server');
  // A timer from before the attempt, or one that overflowed, is a mistake of another kind.
  if (!drop || drop.timer.set.overflowedDelay !== undefined) return undefined;
  const roundTrip = measureRoundTrip(index, node, attempt.at, drop.call.at);
  if (roundTrip === undefined || attempt.at - drop.armed.at > MAX_DIAL_DELAY_MS) return undefined;
  const lifetime = { after: attempt.at, until: drop.call.at };
  const progress = [...index.list('open', node, lifetime), ...index.list('delivered', node, lifetime)];
  const heardAt = Math.max(attempt.at, ...progress.filter(isOfAttempt).map(({ at }) => at));
  return drop.call.at - heardAt <= MAX_ANSWER_ROUND_TRIPS * roundTrip
    ? { attempt, drop, roundTrip }
    : undefined;
}

/** Returns undefined unless the links of a client delay packets, and do nothing else, throughout a span. */
function measureRoundTrip(index: EventLogIndex, client: NodeId, from: Ms, until: Ms): Ms | undefined {
  const impairments = index.faults
    .filter((fault) => fault.from <= until && from <= fault.until)
    .flatMap(({ effect }) => {
      if (!targetsLinks(effect)) return [];
      const directions = effect.links.filter((link) => link.from === client || link.to === client);
      return directions.map(() => effect.impairment);
    })
    .filter(({ whileUp }) => !whileUp);
  if (impairments.some(({ cut, loss, reset, middlebox }) => cut || loss || reset || middlebox))
    return undefined;
  const roundTrip = sumBy(impairments, getMaxAddedDelay);
  return roundTrip > 0 ? roundTrip : undefined;
}
