import { defineDetector, z } from 'flatline';

const TIMEOUT = 500;
const NEVER = 1e12;
/** Five minutes of heartbeats: far longer than a node lives between the crashes of a short scenario. */
const WEAR_OUT_HEARTBEATS = 3000;
/** Nine minutes of heartbeats. */
const LATE_HEARTBEATS = 5400;

/** A timeout of 500 ms with one planted bug, or with `none`. */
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
        if (gap > 2 * TIMEOUT) healedAt = at;
        switch (bug) {
          case 'none':
            return at + TIMEOUT;
          case 'never-suspects':
            return at + NEVER;
          case 'always-suspects':
            return at;
          case 'grudge-after-partition':
            // on a busy machine, a partition may start late and so be shorter than planned
            if (gap > TIMEOUT) distrustedUntil = NEVER;
            return at < distrustedUntil ? at : at + TIMEOUT;
          case 'grudge-after-false-positive':
            // a few lost heartbeats, not the long silence of a partition
            if (gap > 350 && gap < 2 * TIMEOUT) distrustedUntil = NEVER;
            return at < distrustedUntil ? at : at + 350;
          case 'slow-to-forgive':
            if (gap > TIMEOUT) distrustedUntil = at + 4000;
            return at < distrustedUntil ? at : at + TIMEOUT;
          case 'hesitates-after-heal':
            return at - healedAt < 1200 ? at : at + TIMEOUT;
          case 'blind-after-heal':
            return at + (at - healedAt < 5000 ? NEVER : TIMEOUT);
          case 'flaps-late':
            return at + (heartbeats > LATE_HEARTBEATS && heartbeats % 40 === 0 ? 10 : TIMEOUT);
          case 'brief-blackout':
            return isWornOut && heartbeats <= WEAR_OUT_HEARTBEATS + 50 ? at : at + TIMEOUT;
          case 'stops-suspecting':
            return at + (isWornOut ? NEVER : TIMEOUT);
          case 'stops-trusting':
            return isWornOut ? at : at + TIMEOUT;
          case 'too-slow':
            return at + 3 * TIMEOUT;
          case 'too-eager':
            return at + 90;
        }
      },
    };
  },
});
