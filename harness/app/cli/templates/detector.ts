import { defineDetector, RunningWindow, z } from 'flatline';

/** Suspects a peer once it has been silent for `factor` times the mean gap between its heartbeats. */
export default defineDetector({
  name: 'my-detector',
  params: {
    factor: z.number().positive().default(3).describe('Timeout, as a multiple of the mean gap.'),
    window: z.int().min(1).default(100).describe('Number of past gaps to average.'),
  },
  // The number of heartbeats for which one long gap, such as an outage, still affects the timeout.
  memory: ({ window }) => window,
  create({ factor, window }, { interval }) {
    const gaps = new RunningWindow(window);
    let last: number | undefined;
    return {
      // Called for each heartbeat. Returns the time (ms) at which to suspect the peer if no other heartbeat arrives.
      heartbeat(at) {
        if (last !== undefined) gaps.push(at - last);
        last = at;
        return at + factor * (gaps.count > 0 ? gaps.mean : interval);
      },
    };
  },
});
