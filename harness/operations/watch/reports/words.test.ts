import { expect, test } from 'vitest';
import { formatStillSuspectedLine } from './words.ts';

test('a peer that was dead before a restart still is, in one line', () => {
  expect(formatStillSuspectedLine('bill\ning', Date.UTC(2026, 11, 24, 5))).toMatch(
    /^bill.+ing still SUSPECTED, silent since 2026-12-24T05:00:00\.000Z$/,
  );
});
