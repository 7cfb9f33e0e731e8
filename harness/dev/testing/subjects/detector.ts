import { defineDetector, z } from 'flatline';

const TIMEOUT_MS = 500;
const NEVER_MS = 1e12;
/**
 * The number of heartbeats after which bugs such as `stops-suspecting` begin. That is five minutes, far
 * longer than a node's uptime in a short scenario.
 */
const WEAR_OUT_HEARTBEATS = 3000;
/** The `flaps-late` bug starts after nine minutes of heartbeats. */
const LATE_HEARTBEATS = 5400;

/** A fixed timeout of 500 ms. The `bug` parameter selects a planted bug, or `none`. */
export default defineDetector({
  params: {
    bug: z
      .enum([
        'none',
        'never-suspects',
        'always-suspects',
        'grudge-after-partition',
        'grudge-after-false-positive',
        'slow-to-forgive',
        'hesitates-after-heal',
        'blind-after-heal',
        'flaps-late',
        'brief-blackout',
        'stops-suspecting',
        'stops-trusting',
        'too-slow',
        'too-eager',
      ])
      .default('none'),
  },
  create({ bug }) {
    let heartbeats = 0;
    let last: number | undefined;
    let distrustedUntil = Number.NEGATIVE_INFINITY;
    let healedAt = Number.NEGATIVE_INFINITY;
    return {
      heartbeat(at) {
        const gap = at - (last ?? at);
        last = at;
        const isWornOut = ++heartbeats > WEAR_OUT_HEARTBEATS;
        if (gap > 2 * TIMEOUT_MS) healedAt = at;
        switch (bug) {
          case 'none':
            return at + TIMEOUT_MS;
          case 'never-suspects':
            return at + NEVER_MS;
          case 'always-suspects':
            return at;
          case 'grudge-after-partition':
            // Treat any gap above the timeout as a partition. On a busy machine, a partition may start late
            // and be shorter than planned.
            if (gap > TIMEOUT_MS) distrustedUntil = NEVER_MS;
            return at < distrustedUntil ? at : at + TIMEOUT_MS;
          case 'grudge-after-false-positive':
            // Match a gap of a few lost heartbeats, but not the long silence of a partition.
            if (gap > 350 && gap < 2 * TIMEOUT_MS) distrustedUntil = NEVER_MS;
            return at < distrustedUntil ? at : at + 350;
          case 'slow-to-forgive':
            if (gap > TIMEOUT_MS) distrustedUntil = at + 4000;
            return at < distrustedUntil ? at : at + TIMEOUT_MS;
          case 'hesitates-after-heal':
            return at - healedAt < 1200 ? at : at + TIMEOUT_MS;
          case 'blind-after-heal':
            return at + (at - healedAt < 5000 ? NEVER_MS : TIMEOUT_MS);
          case 'flaps-late':
            return at + (heartbeats > LATE_HEARTBEATS && heartbeats % 40 === 0 ? 10 : TIMEOUT_MS);
          case 'brief-blackout':
            return isWornOut && heartbeats <= WEAR_OUT_HEARTBEATS + 50 ? at : at + TIMEOUT_MS;
          case 'stops-suspecting':
            return at + (isWornOut ? NEVER_MS : TIMEOUT_MS);
          case 'stops-trusting':
            return isWornOut ? at : at + TIMEOUT_MS;
          case 'too-slow':
            return at + 3 * TIMEOUT_MS;
          case 'too-eager':
            return at + 90;
        }
      },
    };
  },
});
