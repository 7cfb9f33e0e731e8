import { expect, test } from 'vitest';
import { fc, prop } from '../../dev/testing/scenarios.ts';
import { type DurationFrequencyTable, FrequencyTally, MAX_UNROUNDED_DISTINCT_TIMES } from './frequencies.ts';
import { Rng } from './random.ts';

function frequenciesOf(times: readonly number[]): DurationFrequencyTable {
  const tally = new FrequencyTally();
  for (const time of times) tally.add(time);
  return tally.parts;
}

const count = MAX_UNROUNDED_DISTINCT_TIMES + 500;
const random = new Rng(1, 'times');
const many = Array.from({ length: count }, () => 500 + random.exponential(300));

test('counts how often each time occurred', () => {
  expect(frequenciesOf([3, 1, 3])).toEqual({ times: [1, 3], counts: [1, 2] });
  expect(frequenciesOf(many.slice(0, MAX_UNROUNDED_DISTINCT_TIMES))).toMatchObject({
    times: { length: MAX_UNROUNDED_DISTINCT_TIMES },
  });
});

test('rounds times to 0.012 % if there are too many', () => {
  const { times, counts, rounded } = frequenciesOf(many);
  expect(rounded).toBe(true);
  expect(times.length).toBeLessThan(MAX_UNROUNDED_DISTINCT_TIMES / 1.5);
  const kept = times.flatMap((time, i) => Array<number>(counts[i]!).fill(time));
  many
    .toSorted((a, b) => a - b)
    .forEach((time, i) => expect(Math.abs(kept[i]! / time - 1)).toBeLessThan(2 ** -13));
});

prop.prop([fc.array(fc.nat({ max: count }), { maxLength: 4 }), fc.nat()], { numRuns: 10 })(
  'gives the same for any order and any parts',
  (cuts, seed) => {
    const shuffled = new Rng(seed, 'order').shuffled(many);
    const edges = [0, ...cuts.toSorted((a, b) => a - b), count];
    const tally = new FrequencyTally();
    for (const [i, from] of edges.slice(0, -1).entries())
      tally.join(frequenciesOf(shuffled.slice(from, edges[i + 1])));
    expect(tally.parts).toEqual(frequenciesOf(many));
  },
);
