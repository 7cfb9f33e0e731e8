import { expect, test } from 'vitest';
import { wrapMethodForGood } from './wrap-method.ts';

test('every wrapper outlasts a replacement of the method', () => {
  const target = { say: () => 'old' };
  wrapMethodForGood(target, 'say', (method) => () => `(${method()})`);
  wrapMethodForGood(target, 'say', (method) => () => `[${method()}]`);
  expect(target.say()).toBe('[(old)]');
  target.say = () => 'new';
  expect(target.say()).toBe('[(new)]');
});
