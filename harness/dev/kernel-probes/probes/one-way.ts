/** Probes of a link that drops what travels to the server from second 5 on, including acknowledgements. */
import { type KernelProbe, type KernelProbes, writeHeartbeats } from '../probe-end.ts';

const HEARTBEAT_BYTES = 20;

function probeServerHeartbeats(noDelay: boolean): KernelProbe {
  return {
    server: (end) =>
      end.serveQuietly((socket) => end.at(1.5, () => writeHeartbeats(socket, 1000)), { noDelay }),
    client: (end) => {
      const socket = end.dialQuietly().resume();
      end.at(25, () => end.log(`heartbeats ${socket.bytesRead / HEARTBEAT_BYTES}`));
    },
  };
}

export const ONE_WAY_PROBES: KernelProbes = {
  'keepalive-at-both-ends': {
    server: (end) => end.serve(undefined, { keepAlive: true, keepAliveInitialDelay: 9000 }),
    client: (end) => end.dial({ keepAlive: true, keepAliveInitialDelay: 6000 }),
  },
  'unacknowledged-heartbeats': probeServerHeartbeats(false),
  'unacknowledged-heartbeats-nodelay': probeServerHeartbeats(true),
  'server-says-goodbye': {
    server: (end) => end.serve((socket) => end.at(7, () => socket.end('bye'))),
    client: (end) => end.dial(),
  },
};
