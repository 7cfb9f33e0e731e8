/** Diagnoses a connection that either end gave up because a hidden page ran a timer late. */
import { listPageConditions } from '../../../base/effects.ts';
import type { TrialEvent } from '../../../base/event-log.ts';
import type { Ms, NodeId } from '../../../base/model/cluster.ts';
import { formatLength, nameConnection, nameNode } from '../../scoring/programs/trial-wording.ts';
import { type FaultSpan, findArming, getConnection, type TimerHistory } from '../log-index.ts';
import type { ClosingCall } from './drop.ts';
import { formatTime, nameTimer, type RuleContext, type RuleFinding } from './rule.ts';

/** A timer must be late by this share of the timeout to explain a drop. A judgement call. */
const MIN_LATENESS_SHARE = 0.5;

interface LateTimer {
  readonly timer: TimerHistory;
  readonly armed: TrialEvent;
  /** Undefined if the timer was still waiting when the connection was closed. */
  readonly fired: TrialEvent | undefined;
  readonly lateness: Ms;
}

/** @param call the first call with which an end closed the connection of `page` */
export function explainThrottledTimer(
  context: RuleContext,
  page: NodeId,
  call: ClosingCall,
): RuleFinding | undefined {
  const { index, timeout } = context;
  const hiding = findHiding(context, page, call.at);
  const closer = index.getTriggeringTimer(call);
  // A timer that the page has set on `visibilitychange` closes on purpose.
  const isDeliberate = call.node === page && hiding && closer && isSetAtStart(context, closer, hiding);
  if (!hiding || isDeliberate) return undefined;

  const late = index
    .listTimers(page)
    .flatMap((timer) => measureLateness(context, timer, call.at) ?? [])
    .filter(({ lateness }) => lateness >= MIN_LATENESS_SHARE * timeout)
    .sort((a, b) => b.lateness - a.lateness);
  const culprit = selectSender(context, page, late) ?? late.find(({ timer }) => timer === closer);
  if (!culprit) return undefined;

  const { timer, armed, fired, lateness } = culprit;
  const closing = `${nameNode(call.node)} closed ${nameConnection(getConnection(call))}`;
  const outcome = fired
    ? `ran ${formatLength(lateness)} late, before ${closing}`
    : `was ${formatLength(lateness)} overdue when ${closing}`;
  return {
    diagnosis: {
      rule: 'throttled-timer',
      cause: 'The timer was throttled in a hidden tab.',
      evidence: `The tab was hidden at ${formatTime(context, hiding.began)}, and ${nameTimer(timer)} started at ${formatTime(context, armed)}. It was due after ${formatLength(timer.set.delay)}, and ${outcome}.`,
      fix: 'A hidden tab runs repeated or nested timers once a minute. Send heartbeats in answer to the server’s messages or from a Worker’s timer, and count a timeout from when the ping was sent.',
    },
    events: [hiding.began, timer.set, armed, fired, call],
    call: { site: timer.set.site },
  };
}

/** A frozen page runs no timers at all, so a freeze within the hiding is the better explanation. */
function findHiding({ index, timeout }: RuleContext, page: NodeId, at: Ms): FaultSpan | undefined {
  const recent = index.faults.filter(
    ({ effect, from, until }) =>
      listPageConditions(effect, page).includes('hidden') && from < at && at <= until + timeout,
  );
  return recent.some(({ effect }) => listPageConditions(effect, page).includes('frozen'))
    ? undefined
    : recent[0];
}

function isSetAtStart({ index }: RuleContext, { set }: TimerHistory, hiding: FaultSpan): boolean {
  return !set.repeats && Math.abs(set.at - hiding.from) <= index.sameMoment;
}

/** Returns how late a timer was when it last fired, if that was recent, or how overdue it is, whichever is more. */
function measureLateness(
  { interval, timeout }: RuleContext,
  timer: TimerHistory,
  at: Ms,
): LateTimer | undefined {
  const { set, changes } = timer;
  const measure = (armed: TrialEvent, fired?: TrialEvent): LateTimer => {
    return { timer, armed, fired, lateness: (fired?.at ?? at) - armed.at - set.delay };
  };
  // Closing the connection may have cleared the timer at that very moment.
  const arming = findArming(timer, at - 1);
  const position = changes.findLastIndex(
    (change) => change.kind === 'timer-fired' && at - interval - timeout <= change.at && change.at <= at,
  );
  const candidates = [
    ...(position < 0 ? [] : [measure(changes[position - 1] ?? set, changes[position])]),
    ...(arming ? [measure(arming)] : []),
  ];
  return candidates.toSorted((a, b) => b.lateness - a.lateness)[0];
}

/**
 * A page has many timers that have nothing to do with its connection. Those that count have sent on it, or were
 * set while the page sent, as a library does to go on with its queue.
 */
function selectSender(
  { index, interval }: RuleContext,
  page: NodeId,
  late: readonly LateTimer[],
): LateTimer | undefined {
  const messages = index.list('sent', page);
  const sendingLines = new Set(messages.flatMap((sent) => index.getTriggeringTimer(sent)?.line ?? []));
  const distance = ({ timer }: LateTimer): Ms => Math.abs(timer.set.delay - interval);
  const [sender] = late
    .filter(({ timer }) => timer.line !== undefined && sendingLines.has(timer.line))
    .sort((a, b) => distance(a) - distance(b));
  const isSetBySending = ({ timer: { set } }: LateTimer): boolean =>
    messages.some((sent) => Math.abs(sent.at - set.at) <= index.sameMoment);
  return (
    sender ?? late.find((candidate) => candidate.timer.set.delay < interval && isSetBySending(candidate))
  );
}
