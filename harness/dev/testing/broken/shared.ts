import { defineDetector, RunningWindow } from 'flatline';

/** All instances share this window, so the gaps of one peer change the deadline of another. */
const gaps = new RunningWindow(100);

/** Deliberately broken: this detector shares its state between peers. */
export default defineDetector({
  name: 'shared',
  title: 'shares its state',
  cite: 'none',
  rule: 'suspect after three mean gaps, of all peers together',
  params: {},
  grid: () => ({}),
  create: (_, { interval }) => {
    let last: number | undefined;
    return {
      heartbeat(at) {
        gaps.push(last === undefined ? interval : at - last);
        last = at;
        return at + 3 * gaps.mean;
      },
    };
  },
});
