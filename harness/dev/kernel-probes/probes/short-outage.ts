/** Probes of a link that drops everything from second 5 to second 8. */
import { type KernelProbes, type ProbeEnd, writeHeartbeats } from '../probe-end.ts';

/** Gives each attempt 1.7 s, and starts the next one at once. */
function reconnect(end: ProbeEnd): void {
  const socket = end.dialQuietly();
  const timer = setTimeout(() => {
    end.log('gave up');
    socket.destroy();
    reconnect(end);
  }, 1700);
  socket.on('connect', () => {
    clearTimeout(timer);
    end.log('connect');
  });
}

export const SHORT_OUTAGE_PROBES: KernelProbes = {
  'heartbeats-arrive-together': {
    server: (end) =>
      end.serveQuietly((socket) =>
        socket.on('data', ({ length }) => {
          if (length > 20) end.log(`${length} bytes at once`);
        }),
      ),
    client: (end) => end.at(1.5, () => writeHeartbeats(end.dialQuietly({ noDelay: true }), 1000)),
  },
  'late-pong': {
    server: (end) => end.serveQuietly((socket) => socket.on('data', () => socket.write('pong'))),
    client: (end) => {
      const socket = end.dial();
      for (const second of [2, 3, 6]) end.at(second, () => socket.write('ping'));
    },
  },
  'keepalive-survives': {
    server: (end) => end.serve(),
    client: (end) => {
      const socket = end.dial({ keepAlive: true, keepAliveInitialDelay: 1000 });
      end.at(20, () => end.write(socket, 'x'));
    },
  },
  'goodbye-during-outage': {
    server: (end) => end.serve(),
    client: (end) => {
      const socket = end.dial();
      end.at(6, () => socket.end('bye'));
    },
  },
  'reconnect-with-timeout': {
    server: (end) => end.serveQuietly(),
    client: (end) => end.at(5.7, () => reconnect(end)),
  },
};
