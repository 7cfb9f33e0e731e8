import { expect, test } from 'vitest';
import { findCallChange, isSteadyInControl } from './call-counts.ts';

test.each([
  [[5, 0, 0, 0], 'stopped'],
  [[4, 0, 0, 0], undefined],
  [[20, 0, 1, 0], undefined],
  [[10, 18, 18, 40], 'multiplied'],
  [[10, 17, 30, 40], undefined],
])('the calls %j count as %s', (calls, change) => {
  expect(findCallChange(calls)).toBe(change);
});

test.each([
  [[20, 15, 25, 20], true],
  [[20, 20, 20, 26], false],
  [undefined, false],
])('beside 20 calls, the control %j is steady: %s', (control, isSteady) => {
  expect(isSteadyInControl([20, 0, 0, 0], control)).toBe(isSteady);
});
