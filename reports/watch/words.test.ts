import { expect, test } from 'vitest';
import { formatDurationTwoUnits } from '../../harness/base/util/format-time.ts';
import { formatStillSuspectedLine } from './words.ts';

test.each([
  [3140, '3.1 s'],
  [59_900, '1 min'],
  [112_442, '1 min 52 s'],
  [120_400, '2 min'],
  [-112_442, '-1 min 52 s'],
  [137_000, '2 min 17 s'],
  [580_000, '10 min'],
  [3_564_000, '1 h'],
  [5_400_000, '1 h 30 min'],
  [7_199_000, '2 h'],
  [90_000_000, '1 d 1 h'],
])('%d ms are %s', (ms, text) => {
  expect(formatDurationTwoUnits(ms)).toBe(text);
});

test('a peer that was dead before a restart still is, in one line', () => {
  expect(formatStillSuspectedLine('bill\ning', Date.UTC(2026, 11, 24, 5))).toMatch(
    /^bill.+ing still SUSPECTED, silent since 2026-12-24T05:00:00\.000Z$/,
  );
});
