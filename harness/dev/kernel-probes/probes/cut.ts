/** Probes of a link that drops everything from second 5 on. */
import http from 'node:http';
import type { Socket } from 'node:net';
import { ignore, type KernelProbe, type KernelProbes, type ProbeEnd } from '../probe-end.ts';
import {
  dialHttp2,
  dialWebSocket,
  getWithFetch,
  getWithHttp,
  serveHttp,
  serveHttp2,
  serveWebSocket,
} from '../web.ts';

const KEEPALIVE = { keepAlive: true, keepAliveInitialDelay: 5000 };
const PATIENT_SERVER = { keepAliveTimeout: 60_000 };

/** Connects before the cut, and uses the socket after it. Both ends log their events. */
function probeDeadSocket(use: (socket: Socket, end: ProbeEnd) => unknown): KernelProbe {
  return {
    server: (end) => end.serve(),
    client: (end) => {
      const socket = end.dial();
      end.at(6, () => use(socket, end));
    },
  };
}

export const CUT_PROBES: KernelProbes = {
  'connect-black-hole': {
    server: (end) => end.serveQuietly(),
    client: (end) => end.at(6, () => end.dial()),
  },
  'connect-timeout': {
    server: (end) => end.serveQuietly(),
    client: (end) =>
      end.at(6, () => {
        const socket = end.dial({ timeout: 3000 });
        socket.on('timeout', () => socket.destroy());
      }),
  },
  'write-dead': probeDeadSocket((socket, end) => end.write(socket, 'x')),
  'end-dead': probeDeadSocket((socket) => socket.end()),
  'destroy-dead': probeDeadSocket((socket) => socket.destroy()),
  keepalive: {
    server: (end) => end.serveQuietly(),
    client: (end) => end.dial(KEEPALIVE),
  },
  'keepalive-with-write': {
    server: (end) => end.serveQuietly(),
    client: (end) => {
      const socket = end.dial(KEEPALIVE);
      end.at(8, () => socket.write('x'));
    },
  },
  'keepalive-set-late': {
    server: (end) => end.serveQuietly(),
    client: (end) => {
      const socket = end.dial();
      end.at(40, () => socket.setKeepAlive(true, 30_000));
    },
  },
  'keepalive-after-end': {
    server: (end) => end.serveQuietly(undefined, { allowHalfOpen: true }),
    client: (end) => end.dial(KEEPALIVE).end(),
  },
  'backpressure-dead': {
    server: (end) => end.serveQuietly(),
    client: (end) => {
      const socket = end.dialQuietly();
      end.at(6, () => {
        const timer = setInterval(() => {
          socket.write(Buffer.alloc(1000));
          if (socket.writableLength === 0) return;
          end.log('kernel is full');
          clearInterval(timer);
        }, 100);
      });
    },
  },
  'http-agent-dead': {
    server: (end) => serveHttp(end, PATIENT_SERVER),
    client: (end) => {
      const agent = new http.Agent({ keepAlive: true });
      getWithHttp(end, { agent });
      end.at(7, () => getWithHttp(end, { agent, timeout: 4000 }));
    },
  },
  'http-agent-probes': {
    server: (end) => serveHttp(end, PATIENT_SERVER),
    client: (end) =>
      end.at(1.5, () => {
        const request = getWithHttp(end, { agent: new http.Agent({ keepAlive: true }) });
        request.on('socket', (socket) => socket.on('close', () => end.log('close')));
      }),
  },
  'fetch-connect-timeout': {
    server: (end) => serveHttp(end),
    client: (end) => end.at(6, () => getWithFetch(end)),
  },
  'fetch-waiting-dead': {
    server: (end) => serveHttp(end, {}, ignore),
    client: (end) => getWithFetch(end),
  },
  'fetch-reused-dead': {
    server: (end) => serveHttp(end, PATIENT_SERVER),
    client: (end) => {
      for (const second of [1, 7]) end.at(second, () => getWithFetch(end));
    },
  },
  'h2-ping-dead': {
    server: serveHttp2,
    client: (end) => {
      const session = dialHttp2(end);
      end.at(6, () => session.ping(end.logOutcome('ping')));
      end.at(9, () => session.destroy());
    },
  },
  'h2-close-dead': {
    server: serveHttp2,
    client: (end) => {
      const session = dialHttp2(end);
      end.at(6, () => session.close(() => end.log('closed')));
    },
  },
  'ws-idle-dead': {
    server: (end) => serveWebSocket(end),
    client: dialWebSocket,
  },
  'ws-close-dead': {
    server: (end) => serveWebSocket(end),
    client: (end) => {
      const socket = dialWebSocket(end);
      end.at(6, () => socket.close());
    },
  },
};
