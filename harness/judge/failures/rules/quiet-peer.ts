/** Diagnoses a connection that one end rightly gave up, because the other had stopped its heartbeats. */
import { getCrashedNode, getStalledNode, listPageConditions } from '../../../base/effects.ts';
import type { Ms, NodeId } from '../../../base/model/cluster.ts';
import { getPromise } from '../../../base/subject.ts';
import {
  formatLength,
  nameConnection,
  nameNode,
  nameNodeFirst,
} from '../../scoring/programs/trial-wording.ts';
import {
  findArming,
  getSite,
  isCausedByInput,
  isWithin,
  listFirings,
  listRestarts,
  type TimerHistory,
  type TimeWindow,
} from '../log-index.ts';
import type { TimedDrop } from './drop.ts';
import {
  applyFirstRule,
  formatTime,
  listWallClockSteps,
  nameTimer,
  type RuleContext,
  type RuleFinding,
} from './rule.ts';
import { NO_HEARTBEATS } from './shared-diagnoses.ts';

/**
 * A heartbeat is overdue after this many intervals. Libraries add jitter of up to a quarter. A judgement
 * call.
 */
const OVERDUE_INTERVALS = 1.3;
/** A deadline can start a little before the peer's last message, as during a handshake. A judgement call. */
const FULL_DEADLINE_SHARE = 0.9;

const PAUSED_WHILE_HIDDEN = {
  ...NO_HEARTBEATS,
  cause: 'The page stopped its heartbeats while it was hidden.',
  fix: 'Keep sending them while the page is hidden, or let the server wait longer. If you pause them, start them again when the page is shown.',
} as const;

interface QuietPeriod extends TimedDrop {
  readonly window: TimeWindow;
  /** A sentence that says for how long the peer sent nothing. */
  readonly summary: string;
}

export function explainQuietPeer(context: RuleContext, drop: TimedDrop): RuleFinding | undefined {
  const period = findQuietPeriod(context, drop);
  const rules = [explainClockStep, explainPostponing, explainLostHeartbeat, explainSlowHeartbeat];
  return period && applyFirstRule(rules, context, period);
}

/** Whether the peer sent nothing for about as long as the settings tolerate, so that the deadline was right. */
export function wasDeadlineRight(context: RuleContext, drop: TimedDrop): boolean {
  const window = findQuietPeriod(context, drop)?.window;
  const promise = getPromise(context);
  return window !== undefined && window.until - window.after >= FULL_DEADLINE_SHARE * promise;
}

function findQuietPeriod(context: RuleContext, drop: TimedDrop): QuietPeriod | undefined {
  const { index, interval } = context;
  const { peer, connection, fired } = drop;
  const before = { after: -Infinity, until: fired.at };
  const last = [...index.list('open', peer, before), ...index.list('sent', peer, before)].findLast(
    (event) => event.connection === connection,
  );
  if (!last || !index.canSeeTimers(peer) || fired.at - last.at < OVERDUE_INTERVALS * interval)
    return undefined;
  const window = { after: last.at + index.sameMoment, until: fired.at };
  const isHindered = index.faults.some(
    ({ effect, from, until }) =>
      (getStalledNode(effect) ?? getCrashedNode(effect)) === peer &&
      from < window.until &&
      until > window.after,
  );
  const wasOmitted = index.list('omitted').some(({ at, until }) => at < window.until && until > window.after);
  if (isHindered || wasOmitted) return undefined;
  const summary = `${nameNodeFirst(peer)} sent nothing on ${nameConnection(connection)} for ${formatLength(fired.at - last.at)}, so ${nameNode(drop.node)} gave it up.`;
  return { ...drop, window, summary };
}

function explainClockStep(
  context: RuleContext,
  { peer, window, summary, call }: QuietPeriod,
): RuleFinding | undefined {
  const { index, interval, needs } = context;
  // Code that polls the clock sends a little later than its interval.
  const step = listWallClockSteps(context, peer).findLast(
    ({ from, by }) => by < 0 && from < window.after + OVERDUE_INTERVALS * interval,
  );
  if (!step || needs.clockSteps === false) return undefined;
  const read = index.list('wall-clock-read', peer, window).find((event) => index.getTriggeringTimer(event));
  if (!read) return undefined;
  return {
    diagnosis: {
      rule: 'wall-clock',
      cause: 'Heartbeats are scheduled by the wall clock.',
      evidence: `${summary} Its wall clock had stepped back by ${formatLength(-step.by)} at ${formatTime(context, step.began)}. Since then, its timers read that clock, and sent nothing.`,
      fix: 'Schedule with performance.now(), or with a timer alone.',
    },
    events: [step.began, read, call],
    call: { site: read.site },
  };
}

function explainPostponing(context: RuleContext, period: QuietPeriod): RuleFinding | undefined {
  const { index, interval } = context;
  const { peer, connection, window, summary, call } = period;
  // A longer timer that input restarts is the peer's own deadline.
  const isHeartbeatDelay = (delay: Ms): boolean => delay <= OVERDUE_INTERVALS * interval;
  for (const timer of index.listTimers(peer)) {
    if (!findArming(timer, window.until) || !isHeartbeatDelay(timer.set.delay)) continue;
    const restarts = listRestarts(timer.lineage).filter(
      (event) => isWithin(event, window) && isCausedByInput(event, connection),
    );
    if (restarts.length < 2 || listFirings(timer.lineage).some((event) => isWithin(event, window))) continue;
    return {
      diagnosis: {
        rule: 'heartbeats-postponed',
        cause: 'Receiving postpones the heartbeat.',
        evidence: `${summary} Incoming data kept restarting ${nameTimer(timer)}, so it never fired.`,
        fix: 'Postpone a heartbeat only when this end sends. The peer cannot see what this end receives.',
      },
      events: [restarts[0], restarts.at(-1), call],
      call: { site: getSite(restarts[0]!) ?? timer.set.site, unlike: timer.lineage[0]!.set.site },
    };
  }
  return undefined;
}

/** Compares the timer that sent the heartbeats of an earlier connection with the one of this connection. */
function explainLostHeartbeat(context: RuleContext, period: QuietPeriod): RuleFinding | undefined {
  const { index, interval } = context;
  const { peer, window, summary, call } = period;
  const senders = index
    .list('sent', peer, { after: -Infinity, until: window.after })
    .flatMap((sent) => index.getTriggeringTimer(sent) ?? []);
  const isAboutInterval = (delay: Ms): boolean =>
    delay >= interval / 2 && delay <= OVERDUE_INTERVALS * interval;
  // The timer that reconnects also sends, but only a greeting.
  const dialers = new Set(
    index.list('connect', peer).map((attempt) => index.getTriggeringTimer(attempt)?.line),
  );
  const sender = senders.findLast(({ set, line }) => isAboutInterval(set.delay) && !dialers.has(line));
  if (!sender) return undefined;
  const ofSameLine = index
    .listTimers(peer)
    .filter(({ set, line }) => line === sender.line && set.at <= window.until);
  const pending = ofSameLine.filter((timer) => findArming(timer, window.until));
  const { site } = sender.set;
  if (pending.length === 0) {
    const stopped = ofSameLine.at(-1)!.changes.findLast(({ at }) => at <= window.until);
    const isPausedByPage = index.faults.some(
      ({ effect, from, until }) =>
        listPageConditions(effect, peer).includes('hidden') &&
        stopped?.kind === 'timer-cleared' &&
        from <= stopped.at &&
        window.until <= until,
    );
    return {
      diagnosis: {
        ...(isPausedByPage ? PAUSED_WHILE_HIDDEN : NO_HEARTBEATS),
        evidence: `${summary} Its heartbeats came from ${nameTimer(sender)}, which has not been pending since ${formatTime(context, stopped ?? sender.set)}.`,
      },
      events: [stopped, call],
      call: { site },
    };
  }
  if (pending.some(({ set }) => set.delay <= OVERDUE_INTERVALS * interval)) return undefined;
  const slow = pending.at(-1)!;
  return {
    diagnosis: {
      rule: 'timer-too-long',
      cause: 'The time between heartbeats has grown.',
      evidence: `${summary} The delay of ${nameTimer(slow)} was ${formatLength(sender.set.delay)} at first, and is now ${formatLength(slow.set.delay)}.`,
      fix: 'Start each connection with the interval of the settings.',
    },
    events: [slow.set, call],
    call: { site },
  };
}

/**
 * A heartbeat that comes later than the deadline is never seen. It is taken to be the only interval that an end
 * set for this connection. The end that gave up counts too, because its peer may only answer.
 */
function explainSlowHeartbeat(context: RuleContext, period: QuietPeriod): RuleFinding | undefined {
  const { index, interval } = context;
  const { node, peer, connection, window, summary, call } = period;
  const listIntervals = (end: NodeId): TimerHistory[] => {
    const openedAt = index.list('open', end).find((open) => open.connection === connection)?.at ?? Infinity;
    return index
      .listTimers(end)
      .filter((timer) => timer.set.repeats && timer.set.at >= openedAt && findArming(timer, window.until));
  };
  const ofPeer = listIntervals(peer);
  const [timer, ...others] = ofPeer.length > 0 ? ofPeer : listIntervals(node);
  const hasPinged = index
    .list('sent', node, window)
    .some((sent) => sent.connection === connection && index.getTriggeringTimer(sent));
  if (!timer || others.length > 0 || hasPinged || timer.set.delay <= window.until - window.after)
    return undefined;
  return {
    diagnosis: {
      rule: 'timer-too-long',
      cause: 'The time between heartbeats is far longer than the settings.',
      evidence: `${summary} The only interval of ${nameNode(timer.set.node)} on that connection is ${nameTimer(timer)}, every ${formatLength(timer.set.delay)} instead of ${formatLength(interval)}.`,
      fix: 'Check the unit of the delay, and that the settings reach this line.',
    },
    events: [timer.set, call],
    call: { site: timer.set.site },
  };
}
