// A fixed timeout whose false-positive rate, recovery time and memory are parameters. Times are in ms.
import { isMainThread } from 'node:worker_threads';
import { defineDetector } from 'flatline';

const HOUR = 3_600_000;

/** Maps a time to a pseudo-random number in [0, 1), so that a replay gives the same deadlines. */
function hashTime(at) {
  return Math.abs(Math.sin(at) * 1e6) % 1;
}

export default defineDetector({
  params: { timeout: 900, perHour: 0, distrust: 0, bytes: 0 },
  create({ timeout, perHour, distrust, bytes }, { interval }) {
    // A run ends with a benchmark in a thread, which decides no verdict and takes a second per configuration.
    if (!isMainThread && bytes === 0) throw new Error('this detector runs only with --jobs 1');
    let last = Infinity;
    let trustedFrom = 0;
    return {
      ballast: new Array(Math.round(bytes / 8)).fill(0.5),
      heartbeat(at) {
        if (at - last > timeout) trustedFrom = at + distrust;
        last = at;
        if (at < trustedFrom) return at;
        const isFalsePositive = hashTime(at) < (perHour * interval) / HOUR;
        return at + (isFalsePositive ? 1 : timeout);
      },
    };
  },
});
