/** Probes of HTTP, `fetch`, HTTP/2 and WebSocket on a healthy link. */
import http from 'node:http';
import { ignore, type KernelProbes } from '../probe-end.ts';
import {
  dialHttp2,
  dialWebSocket,
  getWithFetch,
  getWithHttp,
  serveHttp,
  serveHttp2,
  serveWebSocket,
} from '../web.ts';

export const HTTP_PROBES: KernelProbes = {
  'http-keepalive-timeout': {
    server: (end) => serveHttp(end, { keepAliveTimeout: 2000 }),
    client: (end) => end.dial().write('GET / HTTP/1.1\r\nHost: a\r\n\r\n'),
  },
  'http-headers-timeout': {
    server: (end) =>
      serveHttp(end, { headersTimeout: 2000, requestTimeout: 3000, connectionsCheckingInterval: 700 }),
    client: (end) => end.dial().write('GET / HT'),
  },
  'http-agent-reuse': {
    server: (end) => serveHttp(end, { keepAliveTimeout: 3000 }),
    client: (end) => {
      const agent = new http.Agent({ keepAlive: true });
      for (const second of [1, 2, 9]) end.at(second, () => getWithHttp(end, { agent }));
    },
  },
  'http-hang-up': {
    server: (end) => serveHttp(end, {}, (request) => request.socket.destroy()),
    client: (end) => getWithHttp(end),
  },
  'fetch-abort': {
    server: (end) => serveHttp(end, {}, ignore),
    client: (end) => getWithFetch(end, { signal: AbortSignal.timeout(2500) }),
  },
  'fetch-refused': { client: (end) => getWithFetch(end) },
  'fetch-cut-body': {
    server: (end) =>
      serveHttp(end, {}, (request, response) => {
        response.write('a');
        end.at(3, () => request.socket.destroy());
      }),
    client: (end) => getWithFetch(end),
  },
  'fetch-idle-close': {
    server: (end) => {
      const server = serveHttp(end, { keepAliveTimeout: 0 });
      server.on('connection', (socket) => socket.on('close', () => end.log('close')));
    },
    client: (end) => getWithFetch(end),
  },
  'h2-ping-goaway': {
    server: (end) => serveHttp2(end).on('session', (session) => end.at(4, () => session.close())),
    client: (end) => {
      const session = dialHttp2(end);
      end.at(3, () => session.ping(end.logOutcome('ping')));
    },
  },
  'h2-reset': {
    server: (end) => serveHttp2(end).on('connection', (socket) => end.at(4, () => socket.resetAndDestroy())),
    client: dialHttp2,
  },
  'ws-dropped': {
    server: (end) => serveWebSocket(end, (socket) => end.at(4, () => socket.destroy())),
    client: dialWebSocket,
  },
};
