import { expect, test } from 'vitest';
import { describeFitProgress } from './fit.ts';

test.each([
  [undefined, 'fitting: recording trials'],
  [27_000, 'fitting: 25% done, about 30 s left'],
  [0, 'fitting: 100% done'],
])('%s ms that remain after nine seconds read “%s”', (remaining, expected) => {
  expect(describeFitProgress(9000, remaining)).toBe(expected);
});
