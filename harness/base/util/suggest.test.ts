import { expect, test } from 'vitest';
import { didYouMean, findClosestName } from './suggest.ts';

test.each([
  ['crsh', 'crash'],
  ['intervall', 'interval'],
  ['Crash', 'crash'],
  ['partiton', 'partition'],
])('suggests for %s: %s', (wrong, right) => {
  expect(findClosestName(wrong, ['crash', 'interval', 'partition', 'pause'])).toBe(right);
});

test('suggests nothing if no name is similar', () => {
  expect(findClosestName('zzzz', ['crash', 'pause'])).toBeUndefined();
  expect(findClosestName('fi', ['sfd', 'fixed'])).toBe('fixed');
  expect(didYouMean('zzzz', ['crash'])).toBe('');
  expect(didYouMean('crsh', ['crash'])).toBe('; did you mean "crash"?');
});
