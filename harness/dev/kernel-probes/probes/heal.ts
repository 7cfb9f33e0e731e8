/** Probes of a link that drops everything from second 5 on, and then heals. */
import { type KernelProbes, type ProbeEnd, writeHeartbeats } from '../probe-end.ts';

const MIN_GAP_SECONDS = 3;

/** Resets each connection during the outage. The reset is lost, so the server seems to have rebooted. */
function serveAndForget(end: ProbeEnd): void {
  end.serveQuietly((socket) => {
    socket.resume();
    end.at(5.7, () => socket.resetAndDestroy());
  });
}

function startHeartbeats(end: ProbeEnd, noDelay: boolean): void {
  end.at(1.5, () => writeHeartbeats(end.dial({ noDelay }), 1000));
}

/** @param healsAt the second at which the link heals */
export function buildHealProbes(healsAt: number): KernelProbes {
  return {
    heartbeats: {
      server: (end) =>
        end.serveQuietly((socket) => {
          let lastDataAt = end.now;
          socket.on('data', () => {
            if (end.now - lastDataAt > MIN_GAP_SECONDS) end.log('resumed');
            lastDataAt = end.now;
          });
        }),
      client: (end) => startHeartbeats(end, false),
    },
    connect: {
      server: (end) => end.serveQuietly(),
      client: (end) => end.at(5.5, () => end.dial()),
    },
    'rebooted-heartbeats': {
      server: serveAndForget,
      client: (end) => startHeartbeats(end, false),
    },
    'rebooted-heartbeats-nodelay': {
      server: serveAndForget,
      client: (end) => startHeartbeats(end, true),
    },
    'rebooted-idle': {
      server: serveAndForget,
      client: (end) => {
        const socket = end.dial();
        end.at(healsAt + 3, () => end.write(socket, 'x'));
      },
    },
    'peer-gave-up': {
      server: (end) =>
        end.serveQuietly((socket) => {
          socket.resume();
          end.at(8, () => socket.destroy());
        }),
      client: (end) => startHeartbeats(end, true),
    },
  };
}
