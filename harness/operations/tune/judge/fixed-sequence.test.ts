import { expect, test } from 'vitest';
import { testFixedSequences } from './fixed-sequence.ts';

test.each([
  { passing: [8, 4, 2, 1], expected: [1] },
  { passing: [8, 4], expected: [4] },
  { passing: [8, 2, 1], expected: [8] },
  { passing: [4, 2, 1], expected: [] },
])('no step counts after one that did not pass: $passing', async ({ passing, expected }) => {
  const findPassing = async (steps: readonly number[]): Promise<number[]> =>
    steps.filter((step) => passing.includes(step));
  expect(await testFixedSequences([[8, 4, 2, 1], []], findPassing)).toEqual(expected);
});
