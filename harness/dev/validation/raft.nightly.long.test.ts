import { expect, test } from 'vitest';
import { median } from '../../base/stats/arrays.ts';
import { measureRaftFailoverTimes } from './raft.ts';

test('random and short election timeouts replace a leader sooner, as in the Raft paper', async () => {
  const medians: number[] = [];
  for (const [from, to] of [
    [150, 150],
    [150, 151],
    [150, 155],
    [150, 200],
    [100, 200],
    [50, 100],
    [25, 50],
    [12, 24],
  ] as const) {
    medians.push(median(await measureRaftFailoverTimes({ from, to }, { trials: 40, seed: 42, delay: 2.5 }))!);
  }
  expect(medians).toEqual(medians.toSorted((a, b) => b - a));
  expect(medians[0]).toBe(Number.POSITIVE_INFINITY);
  expect(medians[2]).toBeLessThan(1000);
});
