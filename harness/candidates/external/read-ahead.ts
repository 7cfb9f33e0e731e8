import type { Detector } from '../../base/detector.ts';
import type { Ms } from '../../base/model/cluster.ts';
import type { UpcomingHeartbeats } from '../../base/upcoming-heartbeats.ts';

/**
 * The most heartbeats that a program gets at once. Each batch costs a round trip of about 50 µs, which is under
 * 1% of this many requests.
 */
const MAX_BATCH_HEARTBEATS = 1024;

/**
 * Returns a detector that computes the deadlines of announced heartbeats before it is asked for them.
 * @param computeBatch feeds the first heartbeats of a batch, as many as it likes, and returns their deadlines.
 *   If it returns none, `heartbeat` gets the first.
 */
export function createReadAheadDetector(
  heartbeat: Detector['heartbeat'],
  computeBatch: (batch: UpcomingHeartbeats) => readonly Ms[],
): Detector {
  let upcoming: UpcomingHeartbeats | undefined;
  let row = 0;
  let computed: readonly Ms[] = [];
  let used = 0;
  return {
    announceHeartbeats(announced) {
      upcoming = announced;
      row = announced.from;
    },
    heartbeat(at, seq, sentAt) {
      if (!upcoming || row >= upcoming.to) return heartbeat(at, seq, sentAt);
      if (at !== upcoming.at[row]) throw new Error(`heartbeat ${seq} is not the one that was announced`);
      if (used === computed.length) {
        computed = computeBatch({
          ...upcoming,
          from: row,
          to: Math.min(upcoming.to, row + MAX_BATCH_HEARTBEATS),
        });
        used = 0;
      }
      row++;
      return computed.length > 0 ? computed[used++]! : heartbeat(at, seq, sentAt);
    },
  };
}
