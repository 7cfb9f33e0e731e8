import { defineDetector, RunningWindow } from 'flatline';

/**
 * Deliberately broken: this detector learns an outage like any other gap, but its definition does not declare
 * that behaviour.
 */
export default defineDetector({
  name: 'outage',
  title: 'keeps an outage in its window',
  cite: 'none',
  rule: 'suspect three deviations after the mean of the last 1000 gaps',
  params: {},
  grid: () => ({}),
  create: (_, { interval }) => {
    const gaps = new RunningWindow(1000);
    let last: number | undefined;
    return {
      heartbeat(at) {
        gaps.push(last === undefined ? interval : at - last);
        last = at;
        return at + gaps.mean + 3 * Math.max(interval / 10, gaps.deviation);
      },
    };
  },
});
