/** Measures the coverage of the confidence intervals on one network. The nightly tests measure all. */
import { expect, test } from 'vitest';
import { coverageCases, measureIntervalCoverage } from './coverage.ts';

test('95 % intervals contain the truth in at least 93 % of short runs', async () => {
  const all = await measureIntervalCoverage(42, undefined, coverageCases.slice(0, 1));
  expect(all.length).toBeGreaterThan(5);
  expect(all.filter(({ covered, bounded }) => covered < 0.93 * bounded)).toEqual([]);
});
