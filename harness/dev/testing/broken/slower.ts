import { defineDetector } from 'flatline';

/** Deliberately broken: this detector scans all past gaps on each heartbeat, so it keeps slowing down. */
export default defineDetector({
  name: 'slower',
  title: 'slower with every heartbeat',
  cite: 'none',
  rule: 'suspect after twice the longest gap',
  params: {},
  grid: () => ({}),
  create: (_, { interval }) => {
    const gaps: number[] = [];
    let last: number | undefined;
    return {
      heartbeat(at) {
        gaps.push(last === undefined ? interval : at - last);
        last = at;
        return at + 2 * gaps.reduce((longest, gap) => Math.max(longest, gap));
      },
    };
  },
});
