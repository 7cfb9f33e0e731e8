/** Ten pings and pongs a second over each transport. The bytes that the hosts send are the result. */
import type { Writable } from 'node:stream';
import { ignore, type KernelProbe } from '../probe-end.ts';
import { dialHttp2, dialTlsQuietly, dialWebSocket, serveHttp2, serveTls, serveWebSocket } from '../web.ts';

const INTERVAL_MS = 100;
const PINGS = 200;
const WEBSOCKET_PING_FRAME = Buffer.from([0x89, 0]);

function repeatPing(ping: () => unknown): void {
  let sent = 0;
  const timer = setInterval(() => {
    ping();
    if (++sent === PINGS) clearInterval(timer);
  }, INTERVAL_MS);
}

function answerPings(socket: Writable): void {
  socket.on('error', ignore).on('data', () => socket.write('pong1234'));
}

export const PING_PONG_PROBES: Readonly<Record<'tcp' | 'tls' | 'http2' | 'websocket', KernelProbe>> = {
  tcp: {
    server: (end) => end.serveQuietly(answerPings),
    client: (end) => {
      const socket = end.logEvents(end.dialQuietly()).resume();
      repeatPing(() => socket.write('ping1234'));
    },
  },
  tls: {
    server: (end) => serveTls(end, answerPings),
    client: (end) => {
      const socket = end.logEvents(dialTlsQuietly(end)).resume();
      repeatPing(() => socket.write('ping1234'));
    },
  },
  http2: {
    server: serveHttp2,
    client: (end) => {
      const session = dialHttp2(end).on('connect', () => end.log('connect'));
      repeatPing(() => session.ping(ignore));
    },
  },
  websocket: {
    server: (end) =>
      serveWebSocket(end, (socket) => {
        socket.resume();
        repeatPing(() => socket.write(WEBSOCKET_PING_FRAME));
      }),
    client: dialWebSocket,
  },
};
