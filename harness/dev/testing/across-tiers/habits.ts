/** A page and a client whose harmless habits and bugs can be switched on. */
import { readFileSync } from 'node:fs';
import { simulateSource } from '../page-project.ts';

export const PAGE = readFileSync(new URL('../subjects/careful-page.js', import.meta.url), 'utf8');

export const simulatePage = (habits: string, words: string) =>
  simulateSource(PAGE, words, `:habits=${habits}`);

export const writePinger = ({
  misses = 2,
  onClose = 'setTimeout(client, 1000)',
  more = '',
}) => `import WebSocket from 'ws';
export function client() {
  const socket = new WebSocket('ws://localhost:9000', { handshakeTimeout: 10_000 });
  let missed = 0, pings, failure;
  socket.on('error', (error) => (failure = error)).on('pong', () => (missed = 0));
  socket.on('open', () => (pings = setInterval(() => (missed++ < ${misses} ? socket.ping() : socket.terminate()), 60_000)));
  socket.on('close', () => { clearInterval(pings); ${onClose}; });
  ${more}
}`;
