/** Rewrites the advice of a diagnosis for a client in a page, or with the standard `WebSocket` of Node.js. */
import type { Diagnosis } from '../../../base/result/failure.ts';

const GIVE_UP = 'remove its handlers, call close(), and connect again without waiting for the close event';

/** By the rule of the diagnosis. The advice of all other rules holds in a browser too. */
const PAGE_FIXES: Readonly<Partial<Record<Diagnosis['rule'], string>>> = {
  'graceful-close': `close() waits at least 60 s for an answer. After a timeout, give the socket up: ${GIVE_UP}.`,
  'socket-left-open': 'Call close() on the socket when you give the connection up.',
  'deadline-without-effect': `When this timer fires, give the socket up: ${GIVE_UP}.`,
  'unanswered-heartbeats': `Set a deadline, and restart it when a message arrives. When it passes, give the socket up: ${GIVE_UP}.`,
  'no-timer': `Set a deadline for every connection, and restart it when a message arrives. When it passes, give the socket up: ${GIVE_UP}. An idle connection then needs heartbeats.`,
  'attempt-hangs': `The socket waits at least 4 minutes for a handshake. Set a timer with each new socket, and clear it in onopen. If it fires, give the socket up: ${GIVE_UP}.`,
  'kernel-keepalive': 'The keepalive of this socket cannot be changed. Connect again when the socket closes.',
  'no-further-attempt':
    'Make every close event lead to the next attempt, and cap the delay. Look for a limit, a close code, a state or an await that keeps this one from it. If this class leaves reconnecting to its owner, start that owner in client().',
};

export function adaptDiagnosisToWebApi(diagnosis: Diagnosis): Diagnosis {
  return { ...diagnosis, fix: PAGE_FIXES[diagnosis.rule] ?? diagnosis.fix };
}
