import { expect, test } from 'vitest';
import { hasStreakOfStoredWrites } from './storage-check.ts';

/** One acknowledged write every 100 ms for 10 s. The tests assume that the try ended with write 50. */
const writes = Array.from({ length: 100 }, (_, seq) => ({ seq, at: 100 * seq }));

test.each<[string, (seq: number) => boolean, boolean]>([
  ['stores everything', () => true, true],
  ['is read from a replica that has just caught up with the try', (seq) => seq <= 50, true],
  ['dropped writes for a while', (seq) => seq < 30 || seq > 80, true],
  ['dropped every second write for a while', (seq) => seq > 80 || seq % 2 === 0, true],
  ['drops everything since the fault', (seq) => seq < 30, false],
  ['drops every second write since the fault', (seq) => seq < 30 || seq % 2 === 0, false],
  ['drops every tenth write since the fault', (seq) => seq < 30 || seq % 10 > 0, false],
  ['has stored only the newest write', (seq) => seq < 30 || seq === 99, false],
])('a cluster that %s', (_, isFound, storesAgain) => {
  expect(hasStreakOfStoredWrites(writes, { isFound, reaches: 50, lasts: 1000 })).toBe(storesAgain);
});
