/** What a built-in peer says: its greeting, and its answers. */
import { Buffer } from 'node:buffer';
import type { WebSocket } from 'ws';
import type { GuessedAnswer, PeerProtocol } from '../../../../base/model/connection.ts';
import type { ConnectionModule } from '../../../../catalogue/systems/connection/define.ts';

export type PeerExports = Pick<ConnectionModule, 'greeting' | 'answer' | 'path' | 'heartbeat' | 'message'>;

export interface PeerScript {
  readonly protocol: PeerProtocol;
  readonly exports: PeerExports;
}

/** Matches the word in `ping`, `wsPing` and `PING`, but not in `typing`. */
const PING = /(?<![a-zA-Z])ping|Ping|(?<![A-Z])PING/g;
const OTHER_HEARTBEAT = /heart[_-]?beat|keep[_-]?alive/i;

/** Greets on a socket that has opened, and answers its messages. An error of the user's code ends the trial. */
export function converse(socket: WebSocket, { protocol, exports }: PeerScript): void {
  const { answer } = exports;
  if (protocol.greeting === 'empty-object') socket.send('{}');
  if (protocol.greeting === 'exported') void send(socket, createGreeting(exports));
  socket.on('message', (data: Buffer, isBinary) => {
    if (protocol.answer === 'exported') {
      void send(socket, answer!(isBinary ? data : data.toString()));
      return;
    }
    const guessed = guessAnswer(data, protocol.answer);
    if (guessed) socket.send(guessed, { binary: protocol.answer === 'binary-pong' });
  });
}

/** Returns undefined if the message does not look like a heartbeat. */
export function guessAnswer(message: Buffer, style: GuessedAnswer): Buffer | undefined {
  // Latin-1 keeps every byte as it is.
  const text = message.toString('latin1');
  if (text.search(PING) < 0 && !OTHER_HEARTBEAT.test(text)) return undefined;
  const ping = Array.from(text.matchAll(PING)).at(-1);
  if (style === 'empty-object') return Buffer.from('{}');
  if (!ping) return Buffer.from(text.replace(OTHER_HEARTBEAT, 'pong'), 'latin1');
  const pong = ping[0].replace('i', 'o').replace('I', 'O');
  return Buffer.from(text.slice(0, ping.index) + pong + text.slice(ping.index + pong.length), 'latin1');
}

export function createGreeting({ greeting }: PeerExports): unknown {
  return typeof greeting === 'function' ? greeting() : greeting;
}

/** Returns undefined for a value that stands for no message. */
export function encodeMessage(message: unknown): string | Buffer | undefined {
  if (message === undefined || message === null || message === false) return undefined;
  if (ArrayBuffer.isView(message)) return Buffer.from(message.buffer, message.byteOffset, message.byteLength);
  if (message instanceof ArrayBuffer) return Buffer.from(message);
  return typeof message === 'string' ? message : JSON.stringify(message);
}

async function send(socket: WebSocket, promised: unknown): Promise<void> {
  const message = encodeMessage(await promised);
  if (message !== undefined) socket.send(message);
}
