import { expect, test } from 'vitest';

import {
  apiIntervalsSchema,
  fileIntervalsSchema,
  formatIntervals,
  formatIntervalTitle,
  MAX_SWEEP_INTERVALS,
  parseIntervals,
} from './interval-option.ts';

test.each([
  [['100ms'], [100]],
  [['1s|50ms | 2.5 s'], [1000, 50, 2500]],
  [
    ['50ms|100ms', 250, '1m30s'],
    [50, 100, 250, 90_000],
  ],
])('reads %j in the order given', (written, intervals) => {
  expect(parseIntervals(written)).toEqual(intervals);
  expect(parseIntervals([formatIntervals(intervals)])).toEqual(intervals);
});

const tooMany = Array.from({ length: MAX_SWEEP_INTERVALS + 1 }, (_, i) => i + 1);

test.each([
  [['0ms'], 'at least 1ms'],
  [['500us'], 'at least 1ms'],
  [[-5], 'at least 1ms'],
  [['-5ms'], '"-5ms" is not an interval'],
  [[Number.POSITIVE_INFINITY], '"Infinity" is not an interval'],
  [['50ms|100'], '100 has no unit'],
  [['50ms,100ms'], 'is not an interval'],
  [['50ms 100ms'], 'is not an interval'],
  [['50ms|'], 'an interval is missing'],
  [['1s|1000ms'], '1s is listed twice'],
  [[], 'not an empty list'],
  [tooMany, 'too many intervals: 17'],
])('rejects %j', (written, problem) => {
  expect(parseIntervals(written)).toEqual({ problem: expect.stringContaining(problem) });
});

test('a number is milliseconds in code, and an error in a file', () => {
  expect(apiIntervalsSchema.parse([50, '1s'])).toEqual([50, 1000]);
  expect(fileIntervalsSchema.safeParse([50, '1s']).success).toBe(false);
});

test('titles name an interval exactly', () => {
  expect([250, 1000, 1234].map(formatIntervalTitle)).toEqual(['every 250 ms', 'every 1 s', 'every 1.234 s']);
});
