import { expect, test } from 'vitest';
import { cleanLogTail, createLineCleaner } from './clean-text.ts';

test('the tail of a log hides a secret whose name is before the cut', () => {
  expect(cleanLogTail('refused password: Zq7madeup', 3)).toBe('•••');
});

test('a line hides the URL-encoded form of an inherited secret', () => {
  const clean = createLineCleaner({ FEED_TOKEN: 'Zq7@made/up+1' });
  expect(clean('sent Zq7%40made%2Fup%2B1 twice', 100)).toBe('sent ••• twice');
});
