import { expect, test } from 'vitest';
import { isFarWorse } from './far-worse.ts';

const inBlocks = (counts) => ({ trials: { falsePositives: [counts] }, metrics: {} });
const side = { interval: 1000, trials: { observedTime: [Array(8).fill(3_600_000)] } };

test.each([
  ['a rise from none to hundreds', Array(8).fill(0), Array(8).fill(100), true],
  ['twice plus three, which chance explains', [1, 0, 0, 0, 0, 1, 0, 0], [1, 1, 1, 0, 1, 1, 1, 1], false],
  ['one burst on many links', Array(8).fill(0), [0, 0, 300, 0, 0, 0, 0, 0], false],
  ['a certain rise by half', Array(8).fill(1000), Array(8).fill(1500), false],
])('false positives: %s', (_, before, after, expected) => {
  const subject = { scenario: { a: side, b: side }, row: { a: inBlocks(before), b: inBlocks(after) } };
  expect(isFarWorse({ metric: 'false_positive_rate', a: 0, b: 1 }, subject)).toBe(expected);
});

test.each([
  [1200, 2100, true, true],
  [1200, 2100, false, false],
  [1200, 2300, false, true],
  [4000, 5900, true, false],
])('a detection time from %i to %i ms on a single crash, paired: %s', (a, b, paired, expected) => {
  const row = { a: inBlocks([]), b: inBlocks([]) };
  const subject = { scenario: { a: side, b: side }, row, paired, crashes: [new Map(), new Map()] };
  expect(isFarWorse({ metric: 'detection_time_mean', a, b }, subject)).toBe(expected);
});
