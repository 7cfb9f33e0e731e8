import { expect, test } from 'vitest';
import {
  formatDate,
  formatDateIso,
  formatDuration,
  formatDurationAbbreviated,
  formatDurationAsTyped,
  formatDurationCoarse,
  formatDurationCoarseNoBreak,
  formatDurationExact,
  formatDurationExactInMs,
  formatDurationExactNoBreak,
  formatDurationFiveDigits,
  formatDurationInSentence,
  formatDurationInWords,
  formatDurationMinutesSeconds,
  formatDurationRoundedUp,
  formatDurationSpaced,
  formatDurationTwoUnits,
  formatDurationWithDays,
  formatMeasuredSeconds,
  formatMeasuredSecondsNoBreak,
  formatMilliseconds,
  formatMinutesOrHoursInWords,
  formatRoundedMilliseconds,
  formatRoundedSeconds,
  formatSeconds,
  formatSecondsNoBreak,
  formatSecondsOrMinutes,
  formatSecondsOrMinutesInWords,
  spaceBeforeUnit,
} from './format-time.ts';
import { DAY, HOUR, MINUTE } from './units.ts';

const DURATIONS = [250, 1234.5, 110_000, 90 * MINUTE, 3 * DAY];

test.each([
  [formatDurationWithDays, ['250ms', '1.23s', '1.83m', '1.5h', '3d']],
  [formatDurationExactInMs, ['250ms', '1234.5ms', '110000ms', '5400000ms', '259200000ms']],
  [formatDurationAsTyped, ['250ms', '1.2345s', '110s', '90m', '72h']],
  [formatDurationRoundedUp, ['1s', '2s', '2m', '2h', '72h']],
  [formatDurationMinutesSeconds, ['1s', '2s', '1m50s', '1.5h', '72h']],
  [formatDurationSpaced, ['250 ms', '1.23 s', '1.83 m', '1.5 h', '72 h']],
  [formatDurationAbbreviated, ['250 ms', '1.23 s', '1.83 min', '1.5 h', '72 h']],
  [formatDurationInWords, ['0.3 seconds', '1.2 seconds', '1.8 minutes', '90 minutes', '3 days']],
  [formatDurationInSentence, ['250 ms', '1.23 s', '1.8 minutes', '90 minutes', '3 days']],
  [formatDurationCoarse, ['250 ms', '1.2 s', '110 s', '90 minutes', '72 hours']],
  [formatDurationTwoUnits, ['250 ms', '1.2 s', '1 min 50 s', '1 h 30 min', '3 d']],
  [formatMeasuredSeconds, ['0.25 s', '1.23 s', '110.0 s', '5400.0 s', '259200.0 s']],
  [formatRoundedSeconds, ['0.25 s', '1.23 s', '110 s', '5400 s', '259200 s']],
  [formatMilliseconds, ['250 ms', '1234.5 ms', '110000 ms', '5400000 ms', '259200000 ms']],
  [formatRoundedMilliseconds, ['250 ms', '1235 ms', '110000 ms', '5400000 ms', '259200000 ms']],
  [formatSecondsOrMinutes, ['0.25 s', '1.23 s', '1.83 min', '90 min', '4320 min']],
  [
    formatSecondsOrMinutesInWords,
    ['0.3 seconds', '1.2 seconds', '1.8 minutes', '90 minutes', '4320 minutes'],
  ],
  [formatMinutesOrHoursInWords, ['0 minutes', '0 minutes', '2 minutes', '90 minutes', '72 hours']],
])('%o formats durations from milliseconds to days', (format, expected) => {
  expect(DURATIONS.map((ms) => format(ms))).toEqual(expected);
});

test.each([
  [formatMeasuredSecondsNoBreak, ['0.25 s', '1.23 s', '110.0 s', '5400.0 s', '259200.0 s']],
  [formatSecondsNoBreak, ['0.25 s', '1.23 s', '110 s', '5400 s', '259200 s']],
  [formatDurationExactNoBreak, ['250 ms', '1.2345 s', '110 s', '5400 s', '259200 s']],
  [formatDurationCoarseNoBreak, ['0.25 s', '1.2 s', '110 s', '90 min', '72.0 h']],
])('%o puts a no-break space before the unit', (format, expected) => {
  expect(DURATIONS.map((ms) => format(ms))).toEqual(expected.map((text) => text.replace(' ', '\u00a0')));
});

test('a unit in words is singular for exactly one', () => {
  expect(formatDurationInWords(1000)).toBe('1 second');
  expect(formatDurationInWords(2 * HOUR)).toBe('2 hours');
});

test('a coarse bound is rounded outwards, but not by floating-point error', () => {
  expect(formatDurationCoarse(8240, Math.ceil)).toBe('8.3 s');
  expect(formatDurationCoarse(8290, Math.floor)).toBe('8.2 s');
  expect(formatDurationCoarse(7999.999_999, Math.floor)).toBe('8 s');
});

test('seconds keep trailing zeros, and an event that did not happen reads "never"', () => {
  expect(formatSeconds(1500, 2)).toBe('1.50 s');
  expect(formatMeasuredSeconds(null)).toBe('never');
});

test('a space goes between a number and its unit', () => {
  expect(spaceBeforeUnit('100ms')).toBe('100 ms');
  expect(spaceBeforeUnit('never')).toBe('never');
});

test('an ISO date drops the milliseconds', () => {
  expect(formatDateIso(Date.UTC(2026, 11, 24, 3, 12, 5, 999))).toBe('2026-12-24T03:12:05');
});

test('dates are in UTC', () => {
  const at = Date.UTC(2026, 11, 1, 8, 0, 59, 999);
  expect(formatDate(at)).toBe('2026-12-01 08:00 UTC');
  expect(formatDate(at, { seconds: true })).toBe('2026-12-01 08:00:59 UTC');
});

test('formats durations in the largest unit that fits', () => {
  expect([0, 250, 1500, 90_000, 5_400_000].map(formatDuration)).toEqual([
    '0ms',
    '250ms',
    '1.5s',
    '1.5m',
    '1.5h',
  ]);
  expect(formatDuration(Number.POSITIVE_INFINITY)).toBe('never');
});

test('formats precise durations with five digits', () => {
  expect([100, 99.99999, 103.7596, 1000, 12_345.67].map(formatDurationFiveDigits)).toEqual([
    '100ms',
    '100ms',
    '103.76ms',
    '1s',
    '12.346s',
  ]);
});

test('formats exact durations from one second on in seconds', () => {
  expect([0, 0.25, 999.5, 1000, 1234.5, 90_000].map(formatDurationExact)).toEqual([
    '0ms',
    '0.25ms',
    '999.5ms',
    '1s',
    '1.2345s',
    '90s',
  ]);
});
