/** Diagnoses a client that takes a step of a deployment, or the orderly end of a stream, as final. */
import { answersWithHttpError, deploysServer, endsStreamsMidEvent } from '../../../base/effects.ts';
import type { EventOfKind } from '../../../base/event-log.ts';
import { nameConnection, nameNodeFirst } from '../../scoring/programs/trial-wording.ts';
import { referToAttempt } from './drop.ts';
import { formatTime, type RuleContext, type RuleFinding } from './rule.ts';

/** @param attempt the client's last one in the trial, which `closed` has ended */
export function explainStopAfterOrderlyEnd(
  context: RuleContext,
  attempt: EventOfKind<'connect'>,
  closed: EventOfKind<'closed'>,
): RuleFinding | undefined {
  return (
    explainHttpError(context, attempt, closed) ??
    explainCleanClose(context, attempt, closed) ??
    explainHalfEvent(context, attempt, closed)
  );
}

/** A client that has tried again after an earlier 502 has stopped for another reason, such as a limit. */
function explainHttpError(
  context: RuleContext,
  attempt: EventOfKind<'connect'>,
  closed: EventOfKind<'closed'>,
): RuleFinding | undefined {
  const { index } = context;
  const gateway = index.faults.findLast(
    ({ effect, from }) => answersWithHttpError(effect) && from <= attempt.at,
  );
  const answered =
    gateway && index.list('open', attempt.node, { after: gateway.from, until: gateway.until })[0];
  if (!answered || answered.connection !== attempt.connection) return undefined;
  // An EventSource retries by itself, so only an earlier attempt has a line.
  const calls = index.list('connect', attempt.node).map((any) => referToAttempt(context, any));
  return {
    diagnosis: {
      rule: 'stops-after-http-error',
      cause: 'The client made no further attempt after an HTTP error.',
      evidence: `${nameNodeFirst(attempt.node)} began ${nameConnection(attempt.connection)} at ${formatTime(context, attempt)}, got 502 Bad Gateway, and never tried again.`,
      fix: 'Schedule the next attempt after a status of 5xx, as after a network error. An EventSource stays CLOSED after it, so create a new one.',
    },
    events: [attempt, closed],
    call: calls.findLast((call) => context.locator.locate(call)) ?? { site: undefined },
  };
}

function explainCleanClose(
  context: RuleContext,
  attempt: EventOfKind<'connect'>,
  closed: EventOfKind<'closed'>,
): RuleFinding | undefined {
  const { index } = context;
  const deployment = index.faults.find(({ effect, from }) => deploysServer(effect) && attempt.at < from);
  if (!deployment) return undefined;
  const farewell = index
    .list('sent', 'server', { after: deployment.from - index.sameMoment, until: closed.at })
    .findLast(({ connection }) => connection === attempt.connection);
  if (!farewell) return undefined;
  return {
    diagnosis: {
      rule: 'stops-after-clean-close',
      cause: 'The client did not reconnect after the server closed gracefully.',
      evidence: `The server began to shut down at ${formatTime(context, deployment.began)}, and closed ${nameConnection(attempt.connection)}. ${nameNodeFirst(attempt.node)} never tried again.`,
      fix: 'Reconnect after every close that the application did not ask for, whatever its code or `wasClean`. If a goodbye means "stay away" in your protocol, let a server that restarts send another, such as the code 1001.',
    },
    events: [farewell, closed],
    call: referToAttempt(context, attempt),
  };
}

function explainHalfEvent(
  context: RuleContext,
  attempt: EventOfKind<'connect'>,
  closed: EventOfKind<'closed'>,
): RuleFinding | undefined {
  const ending = context.index.faults.find(
    ({ effect, from }) => endsStreamsMidEvent(effect) && attempt.at < from && from <= closed.at,
  );
  if (!ending) return undefined;
  return {
    diagnosis: {
      rule: 'stops-after-half-event',
      cause: 'The client took a stream that ended inside an event for finished.',
      evidence: `At ${formatTime(context, ending.began)}, the response on ${nameConnection(attempt.connection)} ended without an error, after half of an event. ${nameNodeFirst(attempt.node)} never tried again.`,
      fix: 'If the response ends while an event is unfinished, discard that event and connect again.',
    },
    events: [ending.began, closed],
    call: referToAttempt(context, attempt),
  };
}
