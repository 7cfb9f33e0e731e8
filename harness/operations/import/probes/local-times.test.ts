import { expect, test } from 'vitest';
import { importLogText } from '../../../dev/testing/logs.ts';

/** Returns a local time every five minutes in the given hours of a day. */
function times(day, hours) {
  return hours.flatMap((hour) =>
    Array.from({ length: 12 }, (_, i) => `${day} 0${hour}:${String(5 * i).padStart(2, '0')}:00`),
  );
}

const table = (rows) => `Time,db1\n${rows.map((time) => `${time},1\n`).join('')}`;
const MARCH = times('2026-03-29', [1, 3]);
const OCTOBER = times('2026-10-25', [1, 2, 2, 3]);
const BERLIN = { timeZone: 'Europe/Berlin' };
const MINUTE = 60_000;

const WRITERS = [
  ['a table', table],
  ['a status log', (rows) => rows.map((time) => `${time} db1 is up\n`).join('')],
  [
    'ping',
    (rows) => rows.map((time, i) => `${time} 64 bytes from db1: icmp_seq=${i} ttl=9 time=0 ms\n`).join(''),
  ],
  ['fping', (rows) => rows.map((time, i) => `[${time}] db1 : [${i}], 64 bytes, 0 ms (0 avg)\n`).join('')],
  ['tcpdump', (rows) => rows.map((time) => `${time}.000000 IP 10.0.0.1.7 > 10.0.0.2.7: UDP\n`).join('')],
];

test.each([
  ['March', 'Europe/Berlin', MARCH],
  ['March', 'America/New_York', times('2026-03-08', [1, 3])],
  ['March', 'Asia/Jerusalem', times('2026-03-27', [1, 3])],
  ['October', 'Europe/Berlin', OCTOBER],
  ['October, the newest row first,', 'Europe/Berlin', OCTOBER.toReversed()],
  ['October, in a log that starts in the second pass,', 'Europe/Berlin', OCTOBER.slice(30)],
  ['November', 'America/New_York', times('2026-11-01', [0, 1, 1, 2])],
])('undoes the change of %s in %s', async (_, timeZone, rows) => {
  const { trial, said } = await importLogText(table(rows), { timeZone });
  expect([...trial.observations[0].heard.at]).toEqual(rows.map((_, i) => 5 * MINUTE * i));
  expect(said).toEqual(['recognized as csv']);
});

test.each(WRITERS)(
  '%s with a repeated hour needs its time zone, which gives it its date',
  async (_, write) => {
    await expect(importLogText(write(OCTOBER), { ignoreUnread: true })).rejects.toMatchObject({
      code: 'missing-value',
      fix: expect.stringContaining('--time-zone'),
    });
    const { imported } = await importLogText(write(OCTOBER), BERLIN);
    expect(imported).toMatchObject({ heard: 48, duration: 47 * 5 * MINUTE });
    expect(imported.about.startedAt).toBe(Date.UTC(2026, 9, 24, 23));
  },
);

test.each(WRITERS)('%s keeps a missing hour as a gap, unless its zone skips that hour', async (_, write) => {
  const findLongestGap = async (rows, request) =>
    (await importLogText(write(rows), request)).imported.silences[0].length;
  expect(await findLongestGap(MARCH)).toBe(65 * MINUTE);
  expect(await findLongestGap(MARCH, { timeZone: 'America/New_York' })).toBe(65 * MINUTE);
  expect(await findLongestGap(MARCH, BERLIN)).toBe(5 * MINUTE);
});

test.each([
  ['within the second pass', 28, 3],
  ['across the change', 21, 10],
  ['of the whole first pass and more', 8, 20],
  ['of the whole second pass and more', 20, 20],
])('an outage %s keeps its length', async (_, first, count) => {
  const { imported } = await importLogText(table(OCTOBER.toSpliced(first, count)), BERLIN);
  expect(imported.silences[0]).toMatchObject({
    from: (first - 1) * 5 * MINUTE,
    length: (count + 1) * 5 * MINUTE,
  });
});

test('each link has its own passes', async () => {
  const rows = ['a', 'b'].flatMap((host) => OCTOBER.slice(14).map((time) => `${time},${host}`));
  const { imported } = await importLogText(`time,host\n${rows.join('\n')}`, BERLIN);
  expect([imported.links, imported.duration, imported.silences[0].length]).toEqual([
    2,
    165 * MINUTE,
    5 * MINUTE,
  ]);
});

test.each(['+01', '+01:00', ' +0100'])(
  'a time with the offset %j is exact, whatever the zone',
  async (offset) => {
    const rows = OCTOBER.map((time, i) => time + (i < 24 ? offset.replace('1', '2') : offset));
    for (const request of [{}, { timeZone: 'Asia/Tokyo' }]) {
      const { imported } = await importLogText(table(rows), request);
      expect(imported).toMatchObject({
        duration: 235 * MINUTE,
        about: { startedAt: Date.UTC(2026, 9, 24, 23) },
      });
    }
  },
);

test('rows in any order need no zone', async () => {
  const rows = times('2026-10-25', [1, 2, 3]);
  const shuffled = rows.map((_, i) => rows[(i * 25) % rows.length]);
  const oneLate = [...rows.toSpliced(5, 1).toSpliced(16, 0, rows[5])];
  for (const order of [shuffled, oneLate, rows.toReversed()])
    expect((await importLogText(table(order))).imported).toMatchObject({ heard: 36, duration: 175 * MINUTE });
});

test('a first day whose month is ambiguous gets no offset of another season', async () => {
  const rows = ['01/07/2026 23:50:00', '01/07/2026 23:55:00', '02/07/2026 00:00:00', '02/07/2026 00:05:00'];
  const { imported } = await importLogText(table(rows), BERLIN);
  expect(imported).toMatchObject({
    duration: 15 * MINUTE,
    about: { startedAt: Date.UTC(2026, 6, 1, 21, 50) },
  });
});

test('times without a year are taken to be the most recent, with a warning', async () => {
  const log = ['00', '05', '10'].map((minute) => `Jan  1 00:${minute}:00 db1 is up\n`).join('');
  const { imported, said } = await importLogText(log, BERLIN);
  expect(Date.now() - imported.about.startedAt).toBeLessThan(367 * 24 * 60 * MINUTE);
  expect(said.at(-1)).toContain('the times have no year');
});

test.each([
  ['a time that the zone skips', table(times('2026-03-29', [1, 2])), /skipped/],
  ['a repeated hour that the zone lacks', table(times('2026-11-01', [0, 1, 1, 2])), /did not change then/],
  ['a repeated hour that was sorted', table(OCTOBER.toSorted()), /two passes/],
  ['times without a date', '10:00:00 up\n10:01:00 up\n', /no full date/],
])('refuses %s', async (_, text, cause) => {
  await expect(importLogText(text, BERLIN)).rejects.toThrow(cause);
});
