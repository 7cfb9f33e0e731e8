/** Runs one pair of releases of each library in virtual time. */
import { expect, test } from 'vitest';
import { defineReleasePairTests, SIMULATED_PAIRS } from '../testing/release-pairs.ts';
import { RELEASE_PAIRS } from './pairs.ts';

test('only the MongoDB driver needs a live server', () => {
  const liveOnly = RELEASE_PAIRS.filter((pair) => !SIMULATED_PAIRS.includes(pair));
  expect(liveOnly.map(({ file }) => file)).toEqual(['mongodb.js']);
});

defineReleasePairTests('long');
