/** Ten pings and pongs a second over each transport. The bytes that the hosts send are the result. */
import type { Writable } from 'node:stream';
import tls from 'node:tls';
import { ignore, type KernelProbe } from '../probe-end.ts';
import { dialHttp2, dialWebSocket, serveHttp2, serveWebSocket } from '../web.ts';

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

/** The key and the certificate that `buildProbeEnv` made by the real clock. */
function readCredentials(): { key: string; cert: string } {
  return JSON.parse(process.env['CREDENTIALS']!);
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
    server: (end) => tls.createServer(readCredentials(), answerPings).listen(end.port),
    client: (end) => {
      const socket = tls.connect(end.port, end.host, { ca: readCredentials().cert, servername: 'server' });
      end.logEvents(socket).resume();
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
