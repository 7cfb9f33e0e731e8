/** Diagnoses a connection that a proxy, a NAT or the server ended because it was idle for too long. */
import {
  findMiddleboxTraits,
  getMiddleboxTraits,
  getSendingNode,
  targetsLinks,
} from '../../../base/effects.ts';
import type { TrialEvent } from '../../../base/event-log.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import type { ConnectionFate } from '../../../base/model/fault.ts';
import { pluralize } from '../../../base/util/text.ts';
import { formatLength, nameConnection, nameNode } from '../../scoring/programs/trial-wording.ts';
import type { EventLogIndex, FaultSpan } from '../log-index.ts';
import type { LostConnection, TimedDrop } from './drop.ts';
import { formatTime, type RuleContext, type RuleFinding } from './rule.ts';
import { type ConnectionSilence, findServerClose, listServerSilences, listSilences } from './silences.ts';

/** Two times within this share of each other are the same limit. A judgement call. */
const SAME_LIMIT_SHARE = 0.02;
/** The same share for two closes of a server, which is late if its host is busy. */
const SAME_CLOSE_SHARE = 0.1;
/** A close after a shorter silence is more likely the answer to the last message. A judgement call. */
const MIN_IDLE_LIMIT_MS: Ms = 500;
/** A measured limit is rounded to this, because a proxy starts its timer a little before the log sees data. */
const LIMIT_RESOLUTION_MS: Ms = 100;
/** A message answers one that arrived at most this long before it. A judgement call. */
const MAX_ANSWER_DELAY_MS: Ms = 250;
/** The exit of a process is recorded at most this long after its sockets close. A judgement call. */
const MAX_EXIT_DELAY_MS: Ms = 1000;

const PROXY_SETTINGS = 'proxy_read_timeout in nginx, or the idle timeout of a load balancer';

/** The diagnosis for each way in which a middlebox can end an idle connection. */
const EXPLAIN_BY_FATE: Readonly<Record<ConnectionFate, typeof explainProxyClose | undefined>> = {
  close: explainProxyClose,
  forget: explainExpiry,
  hang: undefined,
  reset: undefined,
};

/** Explains a loss by the fault `close` or `forget` with `idle`. */
export function explainIdleFault(context: RuleContext, lost: LostConnection): RuleFinding | undefined {
  const { index } = context;
  if (isSummary(index)) return undefined;
  for (const fault of index.faults) {
    const { effect } = fault;
    if (!targetsLinks(effect)) continue;
    const action = effect.impairment.middlebox;
    const ends = [lost.node, lost.peer];
    const isOfPair = effect.links.some(({ from, to }) => ends.includes(from) && ends.includes(to));
    if (!action || !('idle' in action) || !isOfPair) continue;
    const explain = EXPLAIN_BY_FATE[getMiddleboxTraits(action).fate];
    const finding = explain?.(context, lost, fault, action.idle);
    if (finding) return finding;
  }
  return undefined;
}

/** Only a middlebox can deliver a FIN that neither end has sent. */
function explainProxyClose(
  context: RuleContext,
  { connection, at }: LostConnection,
  fault: FaultSpan,
  limit: Ms,
): RuleFinding | undefined {
  const { index } = context;
  const before = { after: -Infinity, until: at + index.sameMoment };
  const [fin] = index.list('fin-received', undefined, before).filter((end) => end.connection === connection);
  if (!fin || fin.at > fault.until + index.sameMoment) return undefined;
  const wasSent = index
    .list('fin-sent', undefined, before)
    .some((sent) => sent.connection === connection && sent.at < fin.at);
  // A heartbeat that is due at the limit may leave just before the FIN arrives.
  const silence = listSilences(index, connection, fin).findLast((gap) => reachesLimit(gap, fault, limit));
  if (wasSent || !silence || fin.at - silence.ended.at > SAME_LIMIT_SHARE * limit + index.sameMoment)
    return undefined;
  if (isDisturbed(index, silence.began.at, fin.at)) return undefined;
  return {
    headline: `a proxy closed an idle connection at ${formatTime(context, fin)}`,
    diagnosis: {
      rule: 'idle-close',
      cause: `The other end closed the connection after ${formatLength(limit)} of silence; ${describeHeartbeats(context, limit)}.`,
      evidence: `The proxy of the scenario has an idle timeout of ${formatLength(limit)}, and ${nameConnection(connection)} had carried no data since ${formatTime(context, silence.began)}.`,
      fix: `${adviseHeartbeats(context, limit)} TCP keepalive does not count. Or raise the limit: ${PROXY_SETTINGS}.`,
    },
    events: [fault.began, silence.began, fin],
    call: { site: undefined },
  };
}

/** A NAT sends nothing, so the proof is that the first message or probe after a silence was lost. */
function explainExpiry(
  context: RuleContext,
  { node, connection, at }: LostConnection,
  fault: FaultSpan,
  limit: Ms,
): RuleFinding | undefined {
  const { index } = context;
  const before = { after: -Infinity, until: at + index.sameMoment };
  const isOnConnection = (event: { readonly connection?: number }): boolean =>
    event.connection === connection;
  const failedProbes = index
    .list('socket-error', undefined, before)
    .find((error) => isOnConnection(error) && error.code === 'ETIMEDOUT');
  const last = failedProbes ?? index.list('sent', undefined, before).findLast(isOnConnection);
  const deliveredAt = index.list('delivered', undefined, before).findLast(isOnConnection)?.at ?? -Infinity;
  const silence = listSilences(index, connection, last).find(
    (gap) => gap.ended.at > deliveredAt && reachesLimit(gap, fault, limit),
  );
  if (!silence || silence.ended.at > fault.until) return undefined;
  // A message that leaves as the program gives up had no time to arrive.
  const isInFlight = silence.ended !== failedProbes && at - silence.ended.at <= MAX_ANSWER_DELAY_MS;
  if (isInFlight || isDisturbed(index, silence.began.at, at)) return undefined;
  return {
    headline: `a NAT forgot an idle connection, which ${nameNode(node)} gave up at ${formatTime(context, { at })}`,
    diagnosis: {
      rule: 'idle-expiry',
      cause: `A NAT forgot the connection after ${formatLength(limit)} of silence; ${describeHeartbeats(context, limit)}.`,
      evidence: `From ${formatTime(context, silence.began)} until ${formatTime(context, silence.ended)}, ${nameConnection(connection)} carried no data. Nothing that was sent afterwards arrived, and neither end was told.`,
      fix: `${adviseHeartbeats(context, limit)} TCP keepalive also helps, if it starts as early.`,
    },
    events: [fault.began, silence.began, silence.ended],
    call: { site: undefined },
  };
}

/**
 * Explains a close by the server, or by a proxy that its command runs. The limit is not known, so the log must
 * show it: another connection ended after the same silence, and none outlived one as long.
 * @param drop the timer with which an end closed the connection, if one is known
 */
export function explainIdleServer(
  context: RuleContext,
  { node, peer, connection }: LostConnection,
  drop: TimedDrop | undefined,
): RuleFinding | undefined {
  const { index, interval } = context;
  const isVisible = index.canSeeTimers('server');
  if (isSummary(index) || (isVisible && drop?.node !== 'server')) return undefined;
  const silence = findIdleClose(index, connection);
  // After a longer silence, a heartbeat was missing, and the server may have been right.
  if (!silence || !isAtMost(silence.length, interval)) return undefined;
  const connections = index.list('open', 'server').map((open) => open.connection);
  const isSameLimit = (other: ConnectionSilence | undefined): boolean =>
    other !== undefined && Math.abs(other.length - silence.length) <= SAME_CLOSE_SHARE * silence.length;
  const wasOutlived = listServerSilences(index).some(({ length }) => isAtMost(silence.length, length));
  const count = connections.filter((other) => isSameLimit(findIdleClose(index, other))).length;
  if (wasOutlived || count < 2) return undefined;
  const limit = Math.round(silence.length / LIMIT_RESOLUTION_MS) * LIMIT_RESOLUTION_MS;
  const client = node === 'server' ? peer : node;
  const ofClient = client === 'client' ? '' : ` of ${client}`;
  const closer = isVisible ? 'the server' : 'the server, or a proxy in front of it,';
  const where = isVisible ? 'the delay of this timer' : `the server’s own, ${PROXY_SETTINGS}`;
  return {
    headline: `${closer} closed an idle connection${ofClient} at ${formatTime(context, silence.ended)}`,
    end: 'server',
    diagnosis: {
      rule: 'idle-close',
      cause: `The other end closed the connection after ${formatLength(limit)} of silence; heartbeats come every ${formatLength(interval)}.`,
      evidence: `No heartbeat was overdue. ${pluralize(count, 'connection')} ended after such a silence, and none outlived one, so this is an idle timeout.`,
      fix: `${adviseShorterInterval(limit)} Or raise the limit well above the interval: ${where}.`,
    },
    events: [silence.began, drop?.fired, silence.ended],
    call: { site: isVisible ? drop?.timer.set.site : undefined },
  };
}

/** Returns the silence after which the server closed a connection, unless it had another reason. */
function findIdleClose(index: EventLogIndex, connection: number | undefined): ConnectionSilence | undefined {
  const silence = findServerClose(index, connection);
  if (!silence || silence.length < MIN_IDLE_LIMIT_MS) return undefined;
  const { began, ended } = silence;
  const around = { after: began.at, until: ended.at + MAX_EXIT_DELAY_MS };
  const hasExited = index.list('exited', 'server', around).length > 0;
  if (hasExited || isDisturbed(index, began.at, ended.at) || mayAwaitAnswer(index, began)) return undefined;
  return silence;
}

/** Whether the server's last message may be a heartbeat that got no answer: a ping, or one that answers nothing. */
function mayAwaitAnswer(index: EventLogIndex, last: TrialEvent): boolean {
  if (last.kind !== 'sent') return false;
  if (last.label === 'ping' || last.label === 'PING') return true;
  return !index
    .list('delivered', 'server', { after: last.at - MAX_ANSWER_DELAY_MS, until: last.at })
    .some(({ connection }) => connection === last.connection);
}

/** A middlebox counts a silence only from the start of its fault. */
function reachesLimit({ began, ended }: ConnectionSilence, fault: FaultSpan, limit: Ms): boolean {
  return isAtMost(limit, ended.at - Math.max(began.at, fault.from));
}

function isAtMost(length: Ms, limit: Ms): boolean {
  return length <= (1 + SAME_LIMIT_SHARE) * limit;
}

/** Whether another fault, or events that the log lacks, may explain a silence or its end. */
function isDisturbed(index: EventLogIndex, from: Ms, until: Ms): boolean {
  const faults = index.faults.filter(
    ({ effect }) => getSendingNode(effect) === undefined && !findMiddleboxTraits(effect)?.sparesBusy,
  );
  return (
    faults.some((fault) => fault.from <= until && fault.until > from) ||
    index.list('omitted').some((gap) => gap.at <= until && gap.until > from)
  );
}

/** A summary has no messages, so every connection seems silent in it. */
function isSummary({ log }: EventLogIndex): boolean {
  return log.gaps.some(({ kind }) => kind === 'summary');
}

function describeHeartbeats({ interval }: RuleContext, limit: Ms): string {
  return isAtMost(limit, interval)
    ? `heartbeats come every ${formatLength(interval)}`
    : 'no heartbeat was sent in that time';
}

function adviseHeartbeats({ interval }: RuleContext, limit: Ms): string {
  return isAtMost(limit, interval)
    ? adviseShorterInterval(limit)
    : 'Keep sending heartbeats for as long as a connection is idle.';
}

/** Half of the limit leaves room for a heartbeat that is late. */
function adviseShorterInterval(limit: Ms): string {
  return `Send heartbeats more often, such as every ${formatLength(limit / 2)}.`;
}
