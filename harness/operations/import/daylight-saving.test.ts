import { expect, test } from 'vitest';
import { importLogText } from '../../dev/testing/logs.ts';

/** Returns a local time every five minutes in the given hours of a day. */
function times(day: string, hours: readonly number[]): string[] {
  return hours.flatMap((hour) =>
    Array.from({ length: 12 }, (_, i) => `${day} 0${hour}:${String(5 * i).padStart(2, '0')}:00`),
  );
}

const table = (rows: readonly string[]): string => `Time,db1\n${rows.map((time) => `${time},1\n`).join('')}`;
const MARCH = times('2026-03-29', [1, 3]);
const OCTOBER = times('2026-10-25', [1, 2, 2, 3]);

test.each([
  ['March', MARCH],
  ['March in North America', times('2026-03-08', [1, 3])],
  ['October', OCTOBER],
  ['October, the newest row first', OCTOBER.toReversed()],
  ['November in North America', times('2026-11-01', [0, 1, 1, 2])],
])('corrects the change in %s', async (_, rows) => {
  const { trial, said } = await importLogText(table(rows));
  expect(Array.from(trial.observations[0]!.heard.at)).toEqual(rows.map((_, i) => 300_000 * i));
  expect(said).toEqual(['recognized as csv', expect.stringContaining('daylight saving')]);
});

test('finds a silence in the repeated hour', async () => {
  const { imported } = await importLogText(table(OCTOBER.toSpliced(28, 3)));
  expect(imported.silences[0]).toMatchObject({ from: 27 * 300_000, length: 4 * 300_000 });
});

test.each([
  ['another day', times('2026-03-28', [1, 3])],
  ['times in UTC', MARCH.map((time) => `${time}Z`)],
])('a missing hour is a silence with %s', async (_, rows) => {
  const { imported, said } = await importLogText(table(rows));
  expect(imported.silences[0]!.length).toBe(65 * 60_000);
  expect(said.join()).not.toContain('daylight');
});

test.each([
  ['sorted rows in October', table(OCTOBER.toSorted()), {}],
  ['a longer silence in March', table(MARCH.toSpliced(12, 6)), {}],
  ['arrivals in March', MARCH.join('\n'), { from: 'arrivals' }],
])('names the likely cause for %s', async (_, text, request) => {
  expect((await importLogText(text, request)).said.join()).toMatch(
    /likely caused by (the end of )?daylight saving time/,
  );
});

test('names the likely cause when arrivals go back in October', async () => {
  await expect(importLogText(OCTOBER.join('\n'), { from: 'arrivals' })).rejects.toMatchObject({
    where: 'x.log:25',
    fix: expect.stringContaining('daylight saving'),
  });
});
