/** Probes that count the late heartbeats of ten connections, on a link that loses packets at random. */
import { type KernelProbe, type KernelProbes, writeHeartbeats } from '../probe-end.ts';

const CONNECTIONS = 10;
const LATENESS_SECONDS = [0.15, 0.3, 0.5, 1, 2, 5];
const REPORT_SECOND = 604;

function probeLateHeartbeats(intervalMs: number, noDelay: boolean): KernelProbe {
  return {
    server: (end) => {
      const latenesses: number[] = [];
      end.serveQuietly((socket) => {
        let lastDataAt: number | undefined;
        socket.on('data', () => {
          const { now } = end;
          if (lastDataAt !== undefined) latenesses.push(now - lastDataAt - intervalMs / 1000);
          lastDataAt = now;
        });
      });
      end.at(REPORT_SECOND, () => {
        for (const limit of LATENESS_SECONDS)
          end.log(`late by more than ${limit} s: ${latenesses.filter((late) => late > limit).length}`);
      });
    },
    client: (end) => {
      for (let index = 0; index < CONNECTIONS; index++)
        end.at(1 + index / 100, () => writeHeartbeats(end.dialQuietly({ noDelay }), intervalMs));
    },
  };
}

export const LOSS_PROBES: KernelProbes = {
  'beat-100ms': probeLateHeartbeats(100, false),
  'beat-100ms-nodelay': probeLateHeartbeats(100, true),
  'beat-1s': probeLateHeartbeats(1000, false),
  'beat-1s-nodelay': probeLateHeartbeats(1000, true),
};
