/** Diagnoses a timer of an earlier connection that closed the current one, itself or through a deadline. */
import type { EventOfKind, TrialEvent } from '../../../base/event-log.ts';
import { nameConnection, nameNodeFirst } from '../../scoring/programs/trial-wording.ts';
import { findArming, findChainOrigin, isPeriodic, type TimerHistory } from '../log-index.ts';
import type { TimedDrop } from './drop.ts';
import { formatTime, nameTimer, type RuleContext, type RuleFinding } from './rule.ts';
import { STALE_TIMER } from './shared-diagnoses.ts';

interface StaleTimer {
  readonly timer: TimerHistory;
  readonly armed: TrialEvent;
  /** The close of the connection during which the timer was set. */
  readonly ended: EventOfKind<'closed'>;
}

export function explainStaleTimer(context: RuleContext, drop: TimedDrop): RuleFinding | undefined {
  const stale = findIfStale(context, drop, drop.timer, drop.armed);
  return stale && describe(context, drop, stale, `It fired at ${formatTime(context, drop.fired)}, and`);
}

/**
 * Applies if a timer of an earlier connection set the deadline that closed the current one, or set a later
 * deadline that overwrote the variable of that deadline.
 */
export function explainStaleParent(context: RuleContext, drop: TimedDrop): RuleFinding | undefined {
  const { index } = context;
  const { node, connection, timer, fired } = drop;
  // Ignore timers that fired before the connection opened: a retry's timer is older than it, but not stale.
  const openedAt = index.list('open', node).find((open) => open.connection === connection)?.at ?? Infinity;
  const deadlines = index
    .listTimers(node)
    .filter(({ line, set }) => line === timer.line && timer.set.at <= set.at && set.at < fired.at);
  for (const deadline of deadlines) {
    for (let child = deadline; child.parent && child.set.at > openedAt; child = child.parent) {
      const { parent, set } = child;
      const armed = findArming(parent, set.at - index.sameMoment) ?? parent.set;
      const stale = parent.line !== child.line && findIfStale(context, drop, parent, armed);
      if (!stale) continue;
      const effect = `It fired at ${formatTime(context, set)}, and led to ${nameTimer(timer)}, which`;
      return describe(context, drop, stale, effect);
    }
  }
  return undefined;
}

/**
 * Returns the evidence that a timer has outlived its connection, if it has. A periodic timer may serve all
 * connections, so it is stale only if its line has set another timer since the current connection began.
 */
function findIfStale(
  { index }: RuleContext,
  { node, connection, fired }: TimedDrop,
  timer: TimerHistory,
  lastArmed: TrialEvent,
): StaleTimer | undefined {
  const origin = findChainOrigin(timer);
  const armed = isPeriodic(timer) ? origin.set : lastArmed;
  const starts = [...index.list('connect', node), ...index.list('open', node)];
  const current = starts.find((start) => start.connection === connection);
  if (!current || armed.at >= current.at - index.sameMoment) return undefined;
  const ended = index
    .list('closed', node, { after: armed.at - index.sameMoment, until: fired.at })
    .find((closed) => {
      const start = starts.find((other) => other.connection === closed.connection);
      const isSameLink = closed.peer === current.peer;
      return isSameLink && start && start.at <= armed.at + index.sameMoment;
    });
  const isSetAgain = index
    .listTimers(node)
    .some(
      (other) =>
        other.line === origin.line && other.set.at >= current.at && findChainOrigin(other) !== origin,
    );
  return ended && (isSetAgain || !isPeriodic(timer)) ? { timer, armed, ended } : undefined;
}

function describe(
  context: RuleContext,
  { node, connection, fired, call }: TimedDrop,
  { timer, armed, ended }: StaleTimer,
  effect: string,
): RuleFinding {
  return {
    diagnosis: {
      ...STALE_TIMER,
      evidence: `${nameNodeFirst(node)} set ${nameTimer(timer)} at ${formatTime(context, armed)}, on ${nameConnection(ended.connection)}. ${effect} closed ${nameConnection(connection)}.`,
    },
    events: [armed, ended, fired, call],
    call: { site: timer.set.site },
  };
}
