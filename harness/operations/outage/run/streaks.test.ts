import { expect, test } from 'vitest';
import { AcknowledgedWriteStreaks } from './streaks.ts';

test('a write without an answer splits a streak until it is acknowledged', () => {
  const streaks = new AcknowledgedWriteStreaks();
  for (const seq of [1, 2, 5, 4, 6]) streaks.add({ seq, began: 100 * seq });
  expect(streaks.longestSince(0)).toBe(200);
  streaks.add({ seq: 3, began: 300 });
  expect([0, 250, 700].map((start) => streaks.longestSince(start))).toEqual([500, 350, 0]);
});
