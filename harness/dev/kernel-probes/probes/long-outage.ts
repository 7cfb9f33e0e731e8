/** Probes of a link that drops everything from second 5 to second 25. */
import { type KernelProbes, writeHeartbeats } from '../probe-end.ts';
import { dialHttp2, dialTls, getWithHttp, serveHttp, serveHttp2, serveTls } from '../web.ts';

export const LONG_OUTAGE_PROBES: KernelProbes = {
  'tls-connect': {
    server: (end) => serveTls(end),
    client: (end) => end.at(10, () => dialTls(end)),
  },
  'reset-is-lost': {
    server: (end) => end.serve((socket) => end.at(7, () => socket.resetAndDestroy())),
    client: (end) => end.dial({ keepAlive: true, keepAliveInitialDelay: 20_000 }),
  },
  'keepalive-gives-up-unheard': {
    server: (end) => end.serve((socket) => end.at(30, () => end.write(socket, 'x'))),
    client: (end) => end.dial({ keepAlive: true, keepAliveInitialDelay: 6000 }),
  },
  'both-ends-close': {
    server: (end) => end.serve((socket) => end.at(7, () => socket.end())),
    client: (end) => {
      const socket = end.dial();
      end.at(15, () => socket.end());
    },
  },
  'late-h2-ping': {
    server: serveHttp2,
    client: (end) => {
      const session = dialHttp2(end);
      end.at(8, () => session.ping(end.logOutcome('ping')));
    },
  },
  'late-http-response': {
    server: (end) => serveHttp(end, {}, (_request, response) => end.at(9, () => response.end('hi'))),
    client: (end) => getWithHttp(end, { agent: false }),
  },
  'backlog-of-heartbeats': {
    server: (end) =>
      end.serveQuietly((socket) => {
        socket.resume();
        for (const second of [28, 36]) end.at(second, () => end.log(`read ${socket.bytesRead}`));
      }),
    client: (end) => end.at(1.5, () => writeHeartbeats(end.dialQuietly(), 2000)),
  },
};
