/** Probes of a server that is stopped from second 5 to second 15, while its kernel goes on. */
import http from 'node:http';
import net from 'node:net';
import { ignore, type KernelProbe, type KernelProbes, writeHeartbeats } from '../probe-end.ts';
import { getWithHttp, serveHttp } from '../web.ts';

/** The client connects and writes during the pause, and leaves before the server can accept it. */
function probeAbandonedConnection(leave: (socket: net.Socket) => unknown): KernelProbe {
  return {
    server: (end) => end.serve((socket) => end.log(`connection from ${socket.remoteAddress}`)),
    client: (end) =>
      end.at(6, () => {
        const socket = end.dialQuietly();
        socket.write('hello');
        end.at(8, () => leave(socket));
      }),
  };
}

export const SERVER_PAUSE_PROBES: KernelProbes = {
  'connect-succeeds': {
    server: (end) => end.serveQuietly((socket) => socket.pipe(socket)),
    client: (end) => end.at(6, () => end.write(end.dial(), 'ping')),
  },
  'backlog-overflows': {
    server: (end) =>
      net.createServer((socket) => socket.on('error', ignore)).listen({ port: end.port, backlog: 1 }),
    client: (end) => {
      for (const second of [6, 6.5, 7])
        end.at(second, () => end.dialQuietly().on('connect', () => end.log(`connect of second ${second}`)));
    },
  },
  'closed-before-accept': probeAbandonedConnection((socket) => socket.destroy()),
  'reset-before-accept': probeAbandonedConnection((socket) => socket.resetAndDestroy()),
  'request-against-keepalive-timeout': {
    server: (end) => serveHttp(end, { keepAliveTimeout: 8000 }),
    client: (end) => {
      const agent = new http.Agent({ keepAlive: true });
      for (const second of [2, 6]) end.at(second, () => getWithHttp(end, { agent }));
    },
  },
  'idle-timeout-with-waiting-heartbeats': {
    server: (end) =>
      end.serveQuietly((socket) => {
        socket.resume().setTimeout(3000, () => {
          end.log('timeout');
          socket.destroy();
        });
      }),
    client: (end) => end.at(1.5, () => writeHeartbeats(end.dial(), 1000)),
  },
};
