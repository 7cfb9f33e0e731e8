import { expect, test } from 'vitest';
import { fc, prop } from '../../dev/testing/scenarios.ts';
import { formatDurationExact } from './format-time.ts';
import {
  formatPercent,
  formatPercentWithNines,
  formatThreeDigits,
  parseDuration,
  parsePercent,
} from './units.ts';

test.each([
  ['1w', 604_800_000],
  ['1 day', 86_400_000],
  ['2 hours 30 min', 9_000_000],
  ['100us', 0.1],
  ['250ms', 250],
  ['1.5s', 1500],
  ['1m30s', 90_000],
  ['1h30m', 5_400_000],
  ['1d', 86_400_000],
  ['0s', 0],
  ['1.5 s', 1500],
  ['1 h 30 m', 5_400_000],
  ['250 µs', 0.25],
])('%s is %d ms', (text, ms) => {
  expect(parseDuration(text)).toBeCloseTo(ms, 9);
});

test.each(['5', '-5s', '1,5s', '100 msec', 'foo 3s', '3  s', '3 4s', '', '3s foo', '1e3ms', 's'])(
  '"%s" is not a duration',
  (text) => {
    expect(parseDuration(text)).toBeUndefined();
  },
);

test.each([
  ['5%', 0.05],
  ['0.5%', 0.005],
  ['100 %', 1],
])('%s is %d', (text, ratio) => {
  expect(parsePercent(text)).toBeCloseTo(ratio, 12);
});

test.each(['0.05', '5', '-1%', 'five%'])('"%s" is not a percentage', (text) => {
  expect(parsePercent(text)).toBeUndefined();
});

test('keeps all leading nines of a share', () => {
  expect([0, 0.5, 0.9, 0.97, 0.9996, 0.999952, 1].map(formatPercentWithNines)).toEqual([
    '0%',
    '50%',
    '90%',
    '97%',
    '99.96%',
    '99.9952%',
    '100%',
  ]);
});

prop.prop([fc.integer({ min: 0, max: 2 ** 50 })])(
  'reads exact durations again to the nanosecond',
  (nanoseconds) => {
    const ms = nanoseconds / 1e6;
    expect(parseDuration(formatDurationExact(ms))).toBeCloseTo(ms, 6);
  },
);

test('rounds numbers to three digits', () => {
  expect([0, 0.12345, 1.005, 12.34, 999.6, 12_345].map(formatThreeDigits)).toEqual([
    '0',
    '0.123',
    '1',
    '12.3',
    '1000',
    '12345',
  ]);
});

prop.prop([fc.integer({ min: 1, max: 999 }), fc.constantFrom('us', 'ms', 's', 'm', 'h', 'd')])(
  'reads whole amounts of every unit',
  (amount, unit) => {
    const once = parseDuration(`1${unit}`)!;
    expect(parseDuration(`${amount}${unit}`)).toBeCloseTo(amount * once, 6);
  },
);

test('formats a share as a percentage', () => {
  expect(formatPercent(0.125)).toBe('12.5%');
});
