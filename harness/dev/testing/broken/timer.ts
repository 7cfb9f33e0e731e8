import { defineDetector, positiveDuration } from 'flatline';

/** Deliberately broken: this detector relies on a timer to forget that it has heard the peer. */
export default defineDetector({
  name: 'timer',
  params: { timeout: positiveDuration.prefault('2s').describe('Longer: slower.') },
  create: ({ timeout }) => {
    let isFresh = false;
    return {
      heartbeat(at) {
        const deadline = at + (isFresh ? timeout : 2 * timeout);
        isFresh = true;
        setTimeout(() => {
          isFresh = false;
        }, timeout);
        return deadline;
      },
    };
  },
});
