import { defineDetector, z } from 'flatline';

const TIMEOUT = 500;
const NEVER = 1e12;
/** Five minutes of heartbeats: far longer than a node lives between the crashes of a short scenario. */
const WEAR_OUT_HEARTBEATS = 3000;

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
    return {
      heartbeat(at) {
        const gap = at - (last ?? at);
        last = at;
        const isWornOut = ++heartbeats > WEAR_OUT_HEARTBEATS;
        switch (bug) {
          case 'none':
            return at + TIMEOUT;
          case 'never-suspects':
            return at + NEVER;
          case 'always-suspects':
            return at;
          case 'grudge-after-partition':
            if (gap > 2 * TIMEOUT) distrustedUntil = NEVER;
            return at < distrustedUntil ? at : at + TIMEOUT;
          case 'grudge-after-false-positive':
            // a few lost heartbeats, not the long silence of a partition
            if (gap > 350 && gap < 2 * TIMEOUT) distrustedUntil = NEVER;
            return at < distrustedUntil ? at : at + 350;
          case 'slow-to-forgive':
            if (gap > TIMEOUT) distrustedUntil = at + 4000;
            return at < distrustedUntil ? at : at + TIMEOUT;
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
