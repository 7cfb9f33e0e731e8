import { expect, test } from 'vitest';
import { advanceDeadline, lengthenGap } from './longer-gaps.ts';

const longer = { from: 150, factor: 3 };

test('only a long gap lasts longer', () => {
  expect([100, 150, 400].map((gap) => lengthenGap(gap, longer))).toEqual([100, 450, 1200]);
});

test('a deadline is as far from the next heartbeat as in the longer gap', () => {
  expect(advanceDeadline(2000, 1000, 1100, longer)).toBe(2000);
  expect(advanceDeadline(2000, 1000, 1200, longer)).toBe(1600);
  expect(advanceDeadline(2000, 1000, 1900, longer)).toBeCloseTo(1000);
});
