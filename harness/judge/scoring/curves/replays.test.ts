import { expect, test } from 'vitest';
import { createInterpolatedReplay } from './replays.ts';

const VALUES = [1, 2, 3, 4, 5, 6];
const ARRIVALS = [0, 100, 250];

/** Returns the deadlines with which each value is counted, and the number of real replays. */
function measure(deadlineOf) {
  let replays = 0;
  const definition = {
    create({ margin }) {
      replays++;
      return { heartbeat: (at) => deadlineOf(at, margin) };
    },
  };
  const counted = [];
  const replayCurve = createInterpolatedReplay(definition, (margin) => ({ margin }), VALUES);
  replayCurve({
    context: { interval: 100 },
    replay: ({ kind, state }) =>
      ARRIVALS.map((at) => {
        const deadline = state.heartbeat(at);
        return kind === 'family'
          ? { centre: state.centre, spread: state.spread }
          : { centre: deadline, spread: 0 };
      }),
    count(calls, [margin], index) {
      counted[index] = calls.map(({ centre, spread }) => centre + margin * spread);
    },
  });
  return { counted, replays };
}

test.each([
  ['an affine margin', (at, margin) => at + margin * (10 + at), 3],
  ['a margin that is capped after one heartbeat', (at, margin) => at + Math.min(margin * (10 + at), 1000), 6],
  ['a quadratic margin', (at, margin) => at + margin ** 2, 6],
])('the curve of %s has the real deadlines', (_, deadlineOf, replays) => {
  expect(measure(deadlineOf)).toEqual({
    counted: VALUES.map((margin) => ARRIVALS.map((at) => deadlineOf(at, margin))),
    replays,
  });
});
