/** Rewrites the advice of a diagnosis for a client that has only a standard `WebSocket`, or an event stream. */
import type { Diagnosis } from '../../../base/result/failure.ts';

export type WebApi = 'websocket' | 'event-stream';
type FixByRule = Readonly<Partial<Record<Diagnosis['rule'], string>>>;

const GIVE_UP = 'remove its handlers, call close(), and connect again without waiting for the close event';

const WEBSOCKET_FIXES: FixByRule = {
  'graceful-close': `close() waits at least 60 s for an answer. After a timeout, give the socket up: ${GIVE_UP}.`,
  'socket-left-open': 'Call close() on the socket when you give the connection up.',
  'deadline-without-effect': `When this timer fires, give the socket up: ${GIVE_UP}.`,
  'unanswered-heartbeats': `Set a deadline, and restart it when a message arrives. When it passes, give the socket up: ${GIVE_UP}.`,
  'no-timer': `Set a deadline for every connection, and restart it when a message arrives. When it passes, give the socket up: ${GIVE_UP}. An idle connection then needs heartbeats.`,
  'attempt-hangs': `The socket waits at least 4 minutes for a handshake. Set a timer with each new socket, and clear it in onopen. If it fires, give the socket up: ${GIVE_UP}.`,
  'kernel-keepalive': 'The keepalive of this socket cannot be changed. Connect again when the socket closes.',
  'no-further-attempt':
    'Make every close event lead to the next attempt. Look for a limit, a close code, a state or an await that stops it. If this class leaves that to its owner, start its owner in client().',
};

const ABORT = 'abort the request or close the EventSource, and connect again';

const EVENT_STREAM_FIXES: FixByRule = {
  'socket-left-open': 'Abort the request or close the EventSource when you give the stream up.',
  'deadline-without-effect': `When this timer fires, ${ABORT}.`,
  'unanswered-heartbeats': `Set a deadline, and restart it when data arrives. When it passes, ${ABORT}.`,
  'no-timer': `Set a deadline for every stream, and restart it when data arrives. When it passes, ${ABORT}. An idle stream then needs heartbeats.`,
  'attempt-hangs': `Set a timer with each request, and clear it when the response begins. If it fires, ${ABORT}.`,
  'kernel-keepalive': 'The keepalive of this request cannot be changed. Connect again when the stream fails.',
  'offline-ignored': `On \`offline\`, abort the request or close the EventSource. On \`online\`, connect only if no stream is open or connecting. In both listeners, clear the retry timer first. Let close() remove them.`,
  'duplicate-retry': 'Retry from one place only, or keep a single timer for the next attempt.',
  'stops-after-clean-close':
    'Connect again after every end of the stream that the application did not ask for, also after an orderly one.',
};

const FIXES_BY_API = { websocket: WEBSOCKET_FIXES, 'event-stream': EVENT_STREAM_FIXES };

/** The advice of the rules that are not listed here holds for every client. */
export function adaptDiagnosisToWebApi(diagnosis: Diagnosis, api: WebApi): Diagnosis {
  return { ...diagnosis, fix: FIXES_BY_API[api][diagnosis.rule] ?? diagnosis.fix };
}
