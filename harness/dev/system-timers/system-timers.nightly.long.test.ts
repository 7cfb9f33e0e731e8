/** Holds every built-in model to the timers of its system, with each setting drawn anew every day. */
import { expect, test } from 'vitest';
import { Rng } from '../../base/stats/random.ts';
import { drawNightlySeeds } from '../testing/nightly-sample.ts';
import { DIRECTIONS, drawChangedValues } from './draw-values.ts';
import { listMismatches, listRoundTripMismatches, MODELLED_STATES } from './mismatches.ts';

const [seed] = drawNightlySeeds('system timers', 1);

test.each(MODELLED_STATES)(
  '$name has the figures of its timers at drawn values',
  ({ name, timers, system }) => {
    for (const direction of DIRECTIONS) {
      for (const values of drawChangedValues(system, direction, new Rng(seed, name, direction))) {
        const mismatches = [
          ...listMismatches(timers, system, values),
          ...listRoundTripMismatches(timers, system, values),
        ];
        expect(mismatches, JSON.stringify(values)).toEqual([]);
      }
    }
  },
);
