import { expect, test } from 'vitest';
import { estimateMeanError, findBlockOfRun } from './block-means.ts';
import { poissonInterval } from './intervals.ts';

const toBlocks = (totals: readonly number[]) => totals.map((total) => ({ total, count: 10 }));

test('symmetric blocks get Student’s interval', () => {
  // The totals are 10 ± 1, and t(7) is 2.365.
  const half = (2.365 * Math.sqrt((8 * 8) / 7)) / 80;
  expect(estimateMeanError(toBlocks([9, 11, 9, 11, 9, 11, 9, 11]))).toEqual({
    below: expect.closeTo(half, 4),
    above: expect.closeTo(half, 4),
  });
});

test.each([1, 2, 4])(
  '%i rare events widen the interval to about the Poisson bound, on their side',
  (events) => {
    const totals = Array.from({ length: 64 }, (_, block) => Number(block % 16 === 0 && block < 16 * events));
    const { above, below } = estimateMeanError(toBlocks(totals))!;
    expect(Math.abs((events + 640 * above) / poissonInterval(events).high - 1)).toBeLessThan(0.1);
    expect(estimateMeanError(toBlocks(totals.map((total) => -total)))).toEqual({
      above: below,
      below: above,
    });
  },
);

test('seven blocks with values give no interval', () => {
  expect(estimateMeanError([...toBlocks([1, 2, 3, 4, 5, 6, 7]), { total: 0, count: 0 }])).toBeUndefined();
});

test('few trials are cut into blocks, and many take turns', () => {
  expect([findBlockOfRun(0, 4, 0), findBlockOfRun(1, 4, 0.5), findBlockOfRun(3, 4, 0.99)]).toEqual([
    0, 24, 63,
  ]);
  expect([1, 65, 999].map((trial) => findBlockOfRun(trial, 1000, 0.5))).toEqual([1, 1, 39]);
});
