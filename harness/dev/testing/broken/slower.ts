import { defineDetector } from 'flatline';

/**
 * Deliberately broken: this detector scans all past gaps, ever more often. It slows down so steeply that
 * a host of varying speed cannot hide it.
 */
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
        let longest = 0;
        for (let pass = 0; pass < gaps.length / 1000; pass++) {
          for (const gap of gaps) longest = Math.max(longest, gap);
        }
        return at + 2 * longest;
      },
    };
  },
});
