/**
 * Gives a window to each message that a program writes to a TCP connection. TCP retransmits what the link
 * loses, and can hold data back while earlier data is unacknowledged. Such a message enters the link at an
 * unknown later time, so it has only a lower bound: the earliest arrival from any such time.
 */
import type { Ms } from '../../base/model/cluster.ts';
import { findMax, sumBy } from '../../base/stats/arrays.ts';
import { findConnectionEnd } from './connection-cuts.ts';
import type { TracedMessage } from './evidence.ts';
import {
  applyReceiverFaults,
  type ExpectedArrival,
  type ExpectedMessage,
  type JudgedRoute,
} from './expectation.ts';
import { type LinkStretch, mayOverlap, type TimeBounds } from './link-timeline.ts';
import { followMessage, type MessagePassage } from './passage.ts';

/** What the earlier messages of a TCP connection mean for the next one. */
interface TcpBacklog {
  readonly queueFree: Ms;
  /** Infinity if the last message never arrived. */
  readonly lastArrival: Ms;
}

/** Linux delays an acknowledgement by 40 ms, and a little more for its way back. */
const MAX_DELAYED_ACK_MS: Ms = 45;

/** @param reverse the timeline of the opposite direction, which carries the acknowledgements */
export function expectTcpMessages(
  route: JudgedRoute,
  reverse: readonly LinkStretch[],
  messages: readonly TracedMessage[],
): ExpectedMessage[] {
  // A reset ends the open connections, and a program's new ones work at once.
  const timeline = route.timeline.map((stretch) => ({
    ...stretch,
    cuts: new Set([...stretch.cuts].filter((cut) => cut !== 'reset')),
  }));
  const connections = Map.groupBy(messages, ({ connectedAt }) => connectedAt!);
  return [...connections].flatMap(([connectedAt, onConnection]) => {
    const ended = findConnectionEnd(route, reverse, connectedAt);
    let backlog: TcpBacklog = { queueFree: -Infinity, lastArrival: -Infinity };
    return onConnection.map((message) => {
      const { sentAt, arrivals } = message;
      if (sentAt > ended.latest) return { message };
      const onLink = expectOnConnection({ ...route, timeline }, reverse, message, backlog);
      if (!onLink) return { message };
      const dueBy = Math.min(onLink.window.latest + route.tolerances.lateness, route.end);
      const lossExcuse = dueBy >= ended.earliest ? 'connection ended' : undefined;
      const arrival = applyReceiverFaults(route, sentAt, { ...onLink, lossExcuse });
      const queueFree = onLink.delayExcuse ? backlog.queueFree : onLink.delivery.entry.earliest;
      backlog = { queueFree, lastArrival: arrivals[0] ?? Infinity };
      return { message, arrival };
    });
  });
}

function expectOnConnection(
  route: JudgedRoute,
  reverse: readonly LinkStretch[],
  { sentAt }: TracedMessage,
  { queueFree, lastArrival }: TcpBacklog,
): ExpectedArrival | undefined {
  const { rounding, stageLateness, baseDelay } = route.tolerances;
  const follow = (latest: Ms): MessagePassage =>
    followMessage(route, { earliest: sentAt - rounding, latest }, { earliest: queueFree, latest: queueFree });
  const atOnce = follow(sentAt + rounding + stageLateness);
  const maySend = route.isProxied || isAcknowledged(reverse, lastArrival, sentAt);
  const isSentAtOnce = maySend && isCertainToPass(atOnce);
  const { delivery } = isSentAtOnce ? atOnce : follow(route.end);
  if (!delivery) return undefined;

  // Headers, acknowledgements and other traffic use bandwidth too.
  const isLimited = delivery.delayedIn.some(({ bytesPerMs }) => bytesPerMs < Infinity);
  const hasUpperBound = isSentAtOnce && !isLimited;
  const latestExit = Math.max(delivery.exit.latest, findLatestExit(route.timeline, delivery.entry.latest));
  return {
    window: {
      earliest: Math.max(delivery.exit.earliest + baseDelay.min, lastArrival),
      latest: hasUpperBound ? Math.max(latestExit + baseDelay.max, lastArrival) : Infinity,
    },
    delivery,
    loss: 0,
    mayQueue: !hasUpperBound || findLatestExit(route.timeline, sentAt) > delivery.exit.earliest,
    delayExcuse: hasUpperBound ? undefined : 'TCP may have held it back',
  };
}

function isCertainToPass({ mayBeCut, sentIn }: MessagePassage): boolean {
  return !mayBeCut && sentIn.every(({ loss }) => loss === 0);
}

/** Returns whether the acknowledgement of a message has certainly reached the sender by `time`. */
function isAcknowledged(reverse: readonly LinkStretch[], arrivedAt: Ms, time: Ms): boolean {
  if (arrivedAt === -Infinity) return true;
  const ackSent: TimeBounds = { earliest: arrivedAt, latest: arrivedAt + MAX_DELAYED_ACK_MS };
  const passesAtOnce = reverse
    .filter((stretch) => mayOverlap(stretch, ackSent))
    .every(({ cuts, loss, bytesPerMs }) => cuts.size === 0 && loss === 0 && bytesPerMs === Infinity);
  return passesAtOnce && findLatestExit(reverse, ackSent.latest) < time;
}

/**
 * Returns when every packet that entered the delay line by `time` has left it. The logs show no
 * acknowledgements, but a message waits behind those too.
 */
function findLatestExit(timeline: readonly LinkStretch[], time: Ms): Ms {
  const exits = timeline
    .filter(({ start }) => start.earliest <= time)
    .map(
      ({ end, delay, randomDelays }) =>
        Math.min(end.latest, time) + delay + sumBy(randomDelays, ({ max }) => max),
    );
  return findMax(exits);
}
