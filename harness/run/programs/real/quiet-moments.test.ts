import { expect, test } from 'vitest';
import { findQuietTimesBeforeFaults } from './quiet-moments.ts';

test('finds the moments before faults, except while another one is at work', () => {
  const faults = [
    { from: 0, until: 500 },
    { from: 10_000, until: 15_000 },
    { from: 10_000, until: 12_000 },
    { from: 13_000, until: 20_000 },
    { from: 30_000, until: Number.POSITIVE_INFINITY },
    { from: 40_000, until: 45_000 },
  ];
  expect(findQuietTimesBeforeFaults(faults)).toEqual([9500, 29_500]);
});
