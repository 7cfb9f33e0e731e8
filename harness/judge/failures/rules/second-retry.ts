/** Diagnoses a leftover retry, which replaced the connection that another retry had opened. */
import type { EventOfKind } from '../../../base/event-log.ts';
import { nameConnection, nameNode, nameNodeFirst } from '../../scoring/programs/trial-wording.ts';
import type { TimedDrop } from './drop.ts';
import { findAttemptOfTimer } from './retry-timer.ts';
import { formatTime, nameTimer, type RuleContext, type RuleFinding } from './rule.ts';
import { DUPLICATE_RETRY } from './shared-diagnoses.ts';
import { isDeadlineOf } from './timer-roles.ts';

/** Applies if the closing timer was set when another connection ended, and connected again. */
export function explainRetryOfLoss(context: RuleContext, drop: TimedDrop): RuleFinding | undefined {
  const { index } = context;
  const { node, connection, timer, fired, armed, call } = drop;
  const moment = { after: armed.at - index.sameMoment, until: armed.at + index.sameMoment };
  const ended = index.list('closed', node, moment).find((closed) => closed.connection !== connection);
  const attempt = findAttemptOfTimer(index, timer, call.at);
  if (!ended || !attempt || timer.set.repeats) return undefined;
  return {
    diagnosis: {
      ...DUPLICATE_RETRY,
      evidence: `When ${nameConnection(ended.connection)} ended at ${formatTime(context, ended)}, ${nameNode(node)} set ${nameTimer(timer)}. It connected again at ${formatTime(context, fired)}, and closed ${nameConnection(connection)}, which had already replaced the lost one.`,
    },
    events: [ended, armed, fired, call, attempt],
    call: { site: timer.set.site },
  };
}

/**
 * Applies if the closing timer was set before its connection opened, and connected again. The time limit of a
 * handshake does the same, but every attempt has one. If only the first attempt lacked the timer, it can be
 * either, and the finding has no diagnosis.
 */
export function explainRetryBeforeOpening(context: RuleContext, drop: TimedDrop): RuleFinding | undefined {
  const { index } = context;
  const { node, connection, timer, fired, armed, call } = drop;
  const opened = index.list('open', node).find((open) => open.connection === connection);
  const attempt = findAttemptOfTimer(index, timer, call.at);
  if (!opened || armed.at >= opened.at || !attempt || timer.set.repeats) return undefined;
  if (isDeadlineOf(context, timer, undefined)) return undefined;
  const ofLine = index.listTimers(node).filter(({ line }) => line === timer.line);
  const attempts = index.list('connect', node, { after: -Infinity, until: opened.at });
  // A time limit can be set before its attempt begins, as before a request for a token.
  const lacksTimer = ({ at }: EventOfKind<'connect'>, i: number): boolean => {
    const after = (attempts[i - 1]?.at ?? -Infinity) + index.sameMoment;
    return !ofLine.some(({ set }) => after < set.at && set.at <= at + index.sameMoment);
  };
  const [firstLacksTimer, ...retriesLackTimer] = attempts.map(lacksTimer);
  if (!firstLacksTimer || attempts.length < 2) return undefined;
  const finding = { events: [armed, fired, call, attempt], call: { site: timer.set.site } };
  const isSetWithAttempt = armed.at >= attempts.at(-1)!.at - index.sameMoment;
  if (isSetWithAttempt && !retriesLackTimer.slice(0, -1).includes(true)) return finding;
  return {
    diagnosis: {
      ...DUPLICATE_RETRY,
      evidence: `${nameNodeFirst(node)} set ${nameTimer(timer)} at ${formatTime(context, armed)}, before ${nameConnection(connection)} had opened. At ${formatTime(context, fired)}, it closed that connection and began another.`,
    },
    ...finding,
  };
}
