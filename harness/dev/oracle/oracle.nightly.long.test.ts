import { expect, test } from 'vitest';
import { drawNightlySeeds } from '../testing/nightly-sample.ts';
import { listDisagreements } from './disagreements.ts';
import { drawRunQuestion, listRunArguments } from './questions.ts';

// Every second seed is odd, and so draws round trips or a random interval.
const SEEDS = drawNightlySeeds('reference simulator', 200).map((seed, i) => seed - (seed % 2) + (i % 2));

test.each(SEEDS)('flatline agrees on the question %i', async (seed) => {
  const question = drawRunQuestion(seed);
  expect(await listDisagreements(question), `flatline ${listRunArguments(question).join(' ')}`).toEqual([]);
});
