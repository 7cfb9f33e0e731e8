/** Reduces the event log of a calibration trial to what each end of one link sent, heard and gave up. */
import type { EventLog, EventOfKind, MessageLabel, TrialEvent } from '../../../../base/event-log.ts';
import type { Ms, NodeId } from '../../../../base/model/cluster.ts';
import type { ConnectionEndName } from '../../../../base/model/connection.ts';
import { lowerBound, upperBound } from '../../../../base/stats/arrays.ts';
import { getNodeRole } from '../../../../base/watching.ts';

/** Messages that are this close belong to one exchange, such as a handshake. A judgement call. */
export const EXCHANGE_TIME_MS: Ms = 40;
/** Two events of one node that are this close belong to one turn of its event loop. */
export const SAME_MOMENT_MS: Ms = 5;
/** A form of message prompts a reply if one follows it at least this often. A judgement call. */
const MIN_PROMPTING_SHARE = 0.6;

const REPLY_LABELS: readonly (MessageLabel | undefined)[] = ['pong', 'PING ack', 'WINDOW_UPDATE'];

export interface CalibrationRecord {
  readonly log: EventLog;
  /** The link is healthy until then, and silent afterwards. */
  readonly silentFrom: Ms;
  readonly end: Ms;
  readonly plannedCloses: readonly { readonly at: Ms }[];
}

/** A write on a connection that is up. */
interface LinkMessage {
  readonly sender: ConnectionEndName;
  readonly at: Ms;
  /** Tells messages apart without their content, mainly by their label and size. */
  readonly form: string;
  readonly label: MessageLabel | undefined;
  /** When the client last came up. */
  readonly upAt: Ms;
  /** Changes with each new connection, and after each gap in the log. */
  readonly stretch: number;
}

export interface UnpromptedMessage extends LinkMessage {
  readonly answeredAt: Ms | undefined;
}

interface GivingUp {
  readonly at: Ms;
  /** When data last arrived. */
  readonly heardAt: Ms;
  readonly byKernel: boolean;
}

interface EndActivity {
  readonly arrivals: readonly Ms[];
  /** Undefined if the end kept the silent connection, or closed it on purpose. */
  readonly givingUp: GivingUp | undefined;
}

export interface LinkActivity {
  readonly silentFrom: Ms;
  readonly end: Ms;
  /** Without those of handshakes. */
  readonly healthyMessages: readonly UnpromptedMessage[];
  readonly silentMessages: readonly UnpromptedMessage[];
  /** What the ends sent as soon as a connection was up. */
  readonly openingMessages: readonly LinkMessage[];
  readonly ends: Readonly<Record<ConnectionEndName, EndActivity>>;
  /** How long the first connection lasted that ended unplanned while the link was healthy. */
  readonly lostAfter: Ms | undefined;
  /** The time of the first unplanned loss, or else the end of the trial. */
  readonly lostAt: Ms;
  /** When the client last came up. */
  readonly lastUpAt: Ms;
  readonly hasPlannedCloses: boolean;
  /** Whether the log has omitted events, as it does with many messages. */
  readonly hasGaps: boolean;
  /** Whether any connection has crossed the link. */
  readonly hasConnected: boolean;
}

export function readLinkActivity({ log, silentFrom, end, plannedCloses }: CalibrationRecord): LinkActivity {
  const client = log.nodes.find((node) => node !== 'server')!;
  const events = log.events.filter((event) => isOfLink(event, client));
  const losses = listUnplannedLosses(events, plannedCloses);
  const messages = listMessages(events, silentFrom);
  const isOpening = ({ at, upAt }: LinkMessage): boolean => at - upAt <= EXCHANGE_TIME_MS;
  const unprompted = listUnprompted(
    messages.filter((message) => !isOpening(message)),
    silentFrom,
  );
  const ups = select(events, 'up').filter(({ node }) => node === client);
  const findUpTime = (before: Ms): Ms => ups.findLast(({ at }) => at <= before)?.at ?? 0;
  const lostAt = Math.min(losses[0]?.at ?? Infinity, end);
  return {
    silentFrom,
    end,
    healthyMessages: unprompted.filter(({ at }) => at < silentFrom),
    silentMessages: unprompted.filter(({ at }) => at >= silentFrom),
    openingMessages: messages.filter(isOpening),
    ends: {
      server: readEnd('server', events, losses, silentFrom),
      client: readEnd(client, events, losses, silentFrom),
    },
    lostAfter: lostAt < silentFrom ? lostAt - findUpTime(lostAt) : undefined,
    lostAt,
    lastUpAt: findUpTime(silentFrom),
    hasPlannedCloses: plannedCloses.length > 0,
    hasGaps: select(events, 'omitted').length > 0,
    hasConnected: select(events, 'open').length > 0,
  };
}

/** A program may also talk to itself, as when it polls its own status. */
function isOfLink(event: TrialEvent, client: NodeId): boolean {
  if (!('node' in event)) return true;
  if (event.node !== 'server' && event.node !== client) return false;
  return !('peer' in event) || event.peer === (event.node === client ? 'server' : client);
}

/** The other end sees a planned close as a loss, at about the same time or of the same connection. */
export function listUnplannedLosses(
  events: readonly TrialEvent[],
  plannedCloses: CalibrationRecord['plannedCloses'],
): EventOfKind<'down'>[] {
  const times = plannedCloses.map(({ at }) => at).sort((a, b) => a - b);
  const isPlanned = ({ at }: TrialEvent): boolean =>
    lowerBound(times, at - EXCHANGE_TIME_MS) < upperBound(times, at + EXCHANGE_TIME_MS);
  const downs = select(events, 'down');
  const closed = new Set(downs.filter(isPlanned).flatMap(({ connection }) => connection ?? []));
  return downs.filter((down) => !isPlanned(down) && !closed.has(down.connection ?? Number.NaN));
}

function readEnd(
  node: NodeId,
  events: readonly TrialEvent[],
  losses: readonly EventOfKind<'down'>[],
  silentFrom: Ms,
): EndActivity {
  const own = events.filter((event) => 'node' in event && event.node === node);
  const arrivals = select(own, 'delivered').map(({ at }) => at);
  const loss = losses.find((down) => down.node === node && down.at >= silentFrom);
  if (!loss) return { arrivals, givingUp: undefined };
  const heardAt = arrivals.findLast((at) => at <= loss.at) ?? silentFrom;
  const byKernel = select(own, 'socket-error').some(
    ({ at, limit }) => limit !== undefined && at >= silentFrom && at <= loss.at,
  );
  return { arrivals, givingUp: { at: loss.at, heardAt, byKernel } };
}

/** Leaves out attempts to reconnect, and what an end sends as it gives the silent connection up, or later. */
function listMessages(events: readonly TrialEvent[], silentFrom: Ms): LinkMessage[] {
  const upgrades = select(events, 'sent').filter(({ label }) => label === 'WebSocket upgrade');
  const upgraded = new Set(upgrades.map(({ connection }) => connection));
  const isHandshake = ({ label, connection }: EventOfKind<'sent'>): boolean =>
    label === 'WebSocket upgrade' ||
    label === 'close frame' ||
    (label === 'HTTP request' && upgraded.has(connection));
  const messages: LinkMessage[] = [];
  const endedAt = { server: Infinity, client: Infinity };
  let upCount = 0;
  let upAt = 0;
  let stretch = 0;
  for (const event of events) {
    if (event.kind === 'omitted') stretch++;
    if (!('node' in event)) continue;
    const { at } = event;
    const role = getNodeRole(event.node);
    if (event.kind === 'up' && role === 'client') {
      upCount++;
      stretch++;
      upAt = at;
    } else if (event.kind === 'down') {
      if (at >= silentFrom) endedAt[role] = Math.min(endedAt[role], at);
      else if (role === 'client') upCount--;
    } else if (event.kind === 'sent' && !isHandshake(event)) {
      const { label, bytes, mentionsPong } = event;
      const form = [role, label, bytes, mentionsPong].join();
      const message = { sender: role, at, form, label, upAt, stretch };
      if (upCount > 0) messages.push(message);
      // The first messages can precede the client's `up`.
      else if (label === undefined || label === 'ping') messages.push({ ...message, upAt: at });
    }
  }
  return messages.filter(({ sender, at }) => at < endedAt[sender] - SAME_MOMENT_MS);
}

/**
 * The timers of two ends often fire together, so timing alone does not show a reply. A message is none if its
 * form is also sent on the silent link, or if the message before it is usually followed by nothing.
 */
function listUnprompted(messages: readonly LinkMessage[], silentFrom: Ms): UnpromptedMessage[] {
  const inSilence = messages.filter(({ at }) => at > silentFrom + EXCHANGE_TIME_MS);
  const silentForms = new Set(inSilence.map(({ form }) => form));
  const findReply = createReplyFinder(
    messages.filter((message) => !isPingFrame(message) && !silentForms.has(message.form)),
  );
  const answerTimes = new Map<LinkMessage, Ms>();
  const replyTimes = { server: new Set<Ms>(), client: new Set<Ms>() };
  for (const alike of Map.groupBy(messages, ({ form }) => form).values()) {
    const delivered = alike.filter(({ at }) => at < silentFrom);
    const answered = delivered.filter((message) => findReply(message) !== undefined);
    if (answered.length < MIN_PROMPTING_SHARE * delivered.length) continue;
    for (const message of answered) {
      const { sender, at } = findReply(message)!;
      answerTimes.set(message, at);
      replyTimes[sender].add(at);
    }
  }
  const isReply = (message: LinkMessage): boolean =>
    REPLY_LABELS.includes(message.label) ||
    (replyTimes[message.sender].has(message.at) && !isPingFrame(message) && !silentForms.has(message.form));
  return messages
    .filter((message) => !isReply(message))
    .map((message) => ({ ...message, answeredAt: answerTimes.get(message) }));
}

/** A pong frame answers only a ping frame. */
function createReplyFinder(
  candidates: readonly LinkMessage[],
): (message: LinkMessage) => LinkMessage | undefined {
  const groups = Map.groupBy(candidates, ({ sender, label }) => `${sender} ${label === 'pong'}`);
  const times = new Map([...groups].map(([key, group]) => [key, group.map(({ at }) => at)]));
  return ({ sender, label, at }) => {
    const key = `${sender === 'server' ? 'client' : 'server'} ${label === 'ping'}`;
    const next = groups.get(key)?.[upperBound(times.get(key)!, at)];
    return next && next.at - at <= EXCHANGE_TIME_MS ? next : undefined;
  };
}

export function isPingFrame({ label }: Pick<LinkMessage, 'label'>): boolean {
  return label === 'ping' || label === 'PING';
}

function select<Kind extends TrialEvent['kind']>(
  events: readonly TrialEvent[],
  kind: Kind,
): EventOfKind<Kind>[] {
  return events.filter((event): event is EventOfKind<Kind> => event.kind === kind);
}

/** Keeps three digits, and none below 10 ms, where the delay of the link would show. */
export function roundMeasuredTime(time: Ms): Ms {
  return Math.max(10, Number((Math.round(time / 10) * 10).toPrecision(3)));
}
