import { expect, test } from 'vitest';
import { measureIntervalCoverage } from './coverage.ts';

test('95 % intervals of all figures contain the truth in at least 93 % of short runs', async () => {
  const all = await measureIntervalCoverage(42);
  expect(all.length).toBeGreaterThan(60);
  expect(all.filter(({ covered, bounded }) => covered < 0.93 * bounded)).toEqual([]);
});
