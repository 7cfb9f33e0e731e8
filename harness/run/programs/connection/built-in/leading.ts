/** What a built-in server sends unprompted: the file's heartbeat, and its sample message. */
import type { EventEmitter } from 'node:events';
import { encodeMessage, type PeerScript } from './conversation.ts';

/** The smallest header of a WebSocket frame. */
const FRAMING_BYTES = 2;

/** Calls `send` at each interval until the connection closes, with the message if the heartbeat has one. */
export function sendHeartbeats(
  connection: EventEmitter,
  { protocol, exports }: PeerScript,
  send: (message: string | Buffer | undefined) => void,
): void {
  if (protocol.heartbeatInterval === undefined) return;
  const timer = setInterval(
    () => send(encodeMessage(exports.heartbeat!.message)),
    protocol.heartbeatInterval,
  );
  connection.once('close', () => clearInterval(timer));
}

/**
 * Returns the function for `up()`, which replaces the filler of a scenario with copies of the sample: at least
 * one, and enough for about as many bytes.
 */
export function createSampleSender(
  sample: string | Buffer,
  send: (copies: number) => void,
): (filler: string) => void {
  const bytes = Buffer.byteLength(sample) + FRAMING_BYTES;
  return (filler) => send(Math.max(1, Math.round(filler.length / bytes)));
}
