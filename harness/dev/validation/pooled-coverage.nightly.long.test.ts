import { expect, test } from 'vitest';
import { measurePooledCoverage, type PoolingMethod } from './pooled-coverage.ts';

test('only the interval that results have contains the pooled rate in every pool', async () => {
  // The test uses a different seed than the published table.
  const all = await measurePooledCoverage(7);
  for (const { expected, measured } of all) expect(Math.abs(measured / expected - 1)).toBeLessThan(0.2);
  const failingPools = (method: PoolingMethod): string[] =>
    all.filter(({ methods, runs }) => methods[method].covered < 0.93 * runs).map(({ pool }) => pool);
  expect(failingPools('sum')).toEqual([]);
  expect(failingPools('pooled blocks')).toEqual(['rare outages beside loss']);
  expect(failingPools('sum, independent if unseen')).toEqual([
    'rare outages of all links',
    'rare outages beside loss',
  ]);
});
