import { expect, test } from 'vitest';
import { DAY, HOUR } from '../../base/util/units.ts';
import { parseAtFlag } from './instant.ts';

/** Parses `--at` for a three-day trace that ends at the given time. */
function read(text: string, timeZone: string | undefined, end: string) {
  const startedAt = Date.parse(end) - 3 * DAY;
  const { from, until } = parseAtFlag(text, startedAt, 3 * DAY, timeZone);
  return [new Date(startedAt + from).toISOString().slice(0, 16), until - from];
}

test.each([
  ['03:00', undefined, '2026-12-24T08:00Z', '2026-12-24T03:00', 60_000],
  ['03:00', 'Europe/Berlin', '2026-12-24T08:00Z', '2026-12-24T02:00', 60_000],
  ['03:00', 'Europe/Berlin', '2026-07-24T08:00Z', '2026-07-24T01:00', 60_000],
  ['23:00', 'America/New_York', '2026-12-24T03:00Z', '2026-12-23T04:00', 60_000],
  ['00:10:05', 'Asia/Kolkata', '2026-12-24T19:00Z', '2026-12-24T18:40', 1000],
  ['2026-12-24T03:00', 'Europe/Berlin', '2026-12-24T08:00Z', '2026-12-24T02:00', 60_000],
  // Alerts print times in this format.
  ['2026-12-24T03:00:00Z', 'Europe/Berlin', '2026-12-24T08:00Z', '2026-12-24T03:00', 1000],
  ['2026-10-25', 'Europe/Berlin', '2026-10-26T08:00Z', '2026-10-24T22:00', 25 * HOUR],
  // A time of day means its last occurrence, even if daylight saving time repeats or skips it.
  ['02:30', 'Europe/Berlin', '2026-10-25T08:00Z', '2026-10-25T01:30', 60_000],
  ['02:30', 'Europe/Berlin', '2026-03-29T08:00Z', '2026-03-28T01:30', 60_000],
])('%s in %s, until %s', (text, timeZone, end, from, length) => {
  expect(read(text, timeZone, end)).toEqual([from, length]);
});

test.each(['2026-10-25T02:30', '2026-03-29T02:30'])('%s is not one time in Berlin', (text) => {
  expect(() => read(text, 'Europe/Berlin', '2026-10-26T08:00Z')).toThrow(/twice|skipped/);
});
