/** Diagnoses heartbeats that have stopped, by what became of the timer that sent the first ones. */
import type { TrialEvent } from '../../../base/event-log.ts';
import type { Symptom } from '../../../base/result/failure.ts';
import { HeartbeatFinder } from '../../../trace/programs/event-log/heartbeat-finder.ts';
import { formatLength, nameNode } from '../../scoring/programs/trial-wording.ts';
import { findArming, getSite, isWithin, listFirings, type TimerHistory } from '../log-index.ts';
import { formatTime, nameTimer, type RuleContext, type RuleFinding } from './rule.ts';
import { NO_HEARTBEATS } from './shared-diagnoses.ts';

/** One firing may have found the connection still busy with its handshake. */
const MIN_IDLE_FIRINGS = 2;

interface TimedHeartbeat {
  readonly message: TrialEvent;
  readonly timer: TimerHistory;
}

export function explainStoppedHeartbeats(context: RuleContext, symptom: Symptom): RuleFinding | undefined {
  const { index } = context;
  const { node, since, at } = symptom;
  const heartbeat = findTimedHeartbeat(context, symptom);
  if (!heartbeat) return undefined;
  const { message, timer } = heartbeat;
  const call = { site: timer.set.site };
  const source = `The heartbeats of ${nameNode(node)} came from ${nameTimer(timer)}`;
  const ofSameLine = index.listTimers(node).filter(({ set, line }) => line === timer.line && set.at <= at);
  const firings = listFirings(ofSameLine).filter((event) => isWithin(event, { after: since, until: at }));
  const isPending = ofSameLine.some((other) => findArming(other, at - index.sameMoment));

  const sent = index.list('sent', node, { after: since, until: at });
  const stillSent = sent.filter((event) => index.getTriggeringTimer(event)?.line === timer.line);
  if (stillSent.length > firings.length / 2 && firings.length >= MIN_IDLE_FIRINGS) return undefined;
  if (firings.length >= MIN_IDLE_FIRINGS)
    return {
      diagnosis: {
        rule: 'heartbeat-without-effect',
        cause: 'The heartbeat timer runs, but sends nothing.',
        evidence: `${source}. From ${formatTime(context, firings[0]!)} on, it fired ${firings.length} times without a message.`,
        fix: 'Let it use the current socket, and reset what it waits for when a connection or a request ends.',
      },
      events: [message, firings[0], firings.at(-1)],
      call,
    };
  const last = ofSameLine
    .flatMap(({ changes }) => changes.filter((change) => change.at <= at))
    .sort((a, b) => a.at - b.at)
    .at(-1);
  // Omitted events may hide that the timer was set again.
  const isProven = last && !isPending && index.list('omitted').every(({ until }) => until <= last.at);
  if (!isProven || last.kind === 'exited') return { events: [message], call };
  return {
    diagnosis: {
      ...NO_HEARTBEATS,
      evidence: `${source}, with a delay of ${formatLength(timer.set.delay)}. ${describeEnding(context, last)}, and was not set again.`,
    },
    events: [message, last],
    call,
  };
}

/** Returns the latest of the first heartbeats before the silence that a timer with a known line has sent. */
export function findTimedHeartbeat(
  { index, interval, timeout }: RuleContext,
  { node, peer, since }: Pick<Symptom, 'node' | 'peer' | 'since'>,
): TimedHeartbeat | undefined {
  const finder = new HeartbeatFinder(interval, timeout);
  const heartbeats: TimedHeartbeat[] = [];
  for (const event of index.log.events) {
    if (event.at > since) break;
    if (!('peer' in event) || event.node !== node || event.peer !== peer) continue;
    if (event.kind === 'open') finder.addOpening(node, peer, event.at);
    if (event.kind === 'delivered') finder.addArrival(node, peer, event.at);
    if (event.kind !== 'sent' && event.kind !== 'connect') continue;
    const known = finder.beats.length;
    finder.addMessage(node, peer, event.at);
    const timer = index.getTriggeringTimer(event);
    if (finder.beats.length > known && timer?.line !== undefined) heartbeats.push({ message: event, timer });
  }
  // Attempts to reconnect can look like heartbeats too, but they come later than the first one.
  return heartbeats.findLast(({ timer }) => timer.line === heartbeats[0]!.timer.line);
}

function describeEnding(context: RuleContext, last: TrialEvent): string {
  const time = formatTime(context, last);
  if (last.kind !== 'timer-cleared') return `It last fired at ${time}`;
  const line = context.locator.format({ site: getSite(last) });
  return `It was cleared at ${time}${line ? ` by ${line}` : ''}`;
}
