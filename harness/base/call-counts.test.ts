import { expect, test } from 'vitest';
import { classifyCallCountChange, isReplacement, isSteadyInControl } from './call-counts.ts';

test.each([
  [[5, 0, 0, 0], 'stopped'],
  [[4, 0, 0, 0], undefined],
  [[20, 0, 1, 0], undefined],
  [[10, 18, 18, 40], 'multiplied'],
  [[10, 17, 30, 40], undefined],
])('the calls %j count as %s', (calls, change) => {
  expect(classifyCallCountChange(calls)).toBe(change);
});

test.each([
  [[20, 15, 25, 20], true],
  [[20, 20, 20, 26], false],
  [undefined, false],
])('beside 20 calls, the control %j is steady: %s', (control, isSteady) => {
  expect(isSteadyInControl([20, 0, 0, 0], control)).toBe(isSteady);
});

test.for([
  ['decoder.onReply', [0, 30, 29], true],
  ['', [0, 30, 30], true],
  ['onError', [0, 30, 30], false],
  ['onReply', [30, 30, 30], false],
  ['onReply', [0, 30, 60], false],
])('%s with the calls %j replaces an onReply that has stopped: %s', ([name, calls, expected]) => {
  expect(isReplacement({ name, calls }, { name: 'onReply', calls: [30, 0, 0] })).toBe(expected);
});
