import { expect, test } from 'vitest';
import { importLogText } from '../../../dev/testing/logs.ts';
import { listHeartbeatCaveats } from '../../../trace/caveats.ts';

const START = Date.UTC(2026, 10, 2, 8);
const MINUTE = 60_000;
const HOUR = 60 * MINUTE;

/** Lists the half minutes in the given ranges of hours. */
const during = (...ranges) =>
  ranges.flatMap(([from, until]) =>
    Array.from({ length: 120 * (until - from) }, (_, i) => from * HOUR + i * 30_000),
  );
const stamp = (at) => new Date(START + at).toISOString();
const table = (times, isDown = () => false) =>
  `time,status\n${times.map((at) => `${stamp(at)},${isDown(at) ? 'down' : 'up'}\n`).join('')}`;
const failsOnce = (at) => at === 10 * MINUTE;
const SPLIT = during([0, 2], [4, 6]);
const GAP = { from: 2 * HOUR - 30_000, length: 2 * HOUR + 30_000 };

test.each([
  ['a table', table(SPLIT, failsOnce)],
  ['a status log', SPLIT.map((at) => `${stamp(at)} db1 is ${failsOnce(at) ? 'down' : 'up'}\n`).join('')],
])('a long gap between successes needs --long-gaps in %s that lists failures', async (_, text) => {
  await expect(importLogText(text, { ignoreUnread: true })).rejects.toMatchObject({
    code: 'missing-value',
    fix: expect.stringMatching(/--long-gaps breaks.*--long-gaps outages/),
  });
  const { imported, trace, trial, said } = await importLogText(text, { longGaps: 'breaks' });
  expect(listHeartbeatCaveats(trace)).toEqual([expect.stringContaining('leaves out 2.01h')]);
  expect(imported).toMatchObject({ breaks: [GAP], links: 1, lost: 1, duration: 4 * HOUR - MINUTE });
  expect(imported.silences[0].length).toBe(MINUTE);
  expect(trial.observations.map(({ from }) => from)).toEqual([0, 4 * HOUR]);
  expect(said).toHaveLength(1);
  const kept = await importLogText(text, { longGaps: 'outages' });
  expect([kept.imported.breaks, kept.imported.silences[0]]).toMatchObject([[], GAP]);
  expect(listHeartbeatCaveats(kept.trace)).toEqual([]);
});

test.each([
  ['lists no failure', table(SPLIT)],
  ['has a failure just before it', table(SPLIT, (at) => at === GAP.from)],
  ['has a failure just after it', table(SPLIT, (at) => at === 4 * HOUR)],
  [
    'skips sequence numbers in it',
    `seq,time,status\n${SPLIT.map((at) => `${at / 30_000},${stamp(at)},${failsOnce(at) ? 'down' : 'up'}\n`).join('')}`,
  ],
])('a long gap stays an outage in a table that %s, unless the user says otherwise', async (_, text) => {
  const { imported, said } = await importLogText(text);
  expect(imported.breaks).toEqual([]);
  expect(imported.silences[0].length).toBeGreaterThanOrEqual(GAP.length);
  expect(said[1]).toContain('--long-gaps breaks');
  const cut = await importLogText(text, { longGaps: 'breaks' });
  expect(cut.imported.breaks).toEqual([GAP]);
  expect(cut.imported.lost).toBeLessThanOrEqual(1);
});

test('outages that are most of the log are refused, even with --ignore-unread', async () => {
  const text = table(during([0, 1], [4, 5]));
  await expect(importLogText(text, { ignoreUnread: true })).rejects.toMatchObject({
    code: 'missing-value',
    message: expect.stringContaining('3.01h from 2026-11-02 08:59:30 UTC'),
    fix: expect.stringMatching(/--long-gaps breaks.*--long-gaps outages/),
  });
  expect((await importLogText(text, { longGaps: 'outages' })).imported.heard).toBe(240);
});

test.each([
  ['an hour', SPLIT.map((at) => (at < 3 * HOUR ? at : at - HOUR - 30_000))],
  ['100 intervals', SPLIT.map((at) => (at < 3 * HOUR ? 4 * at : 4 * at - 4 * HOUR - 42 * MINUTE))],
])('a gap of exactly %s is no break', async (_, times) => {
  const { imported, said } = await importLogText(table(times, (at) => at === times[20]));
  expect([imported.breaks, said]).toEqual([[], ['recognized as csv']]);
});

const fleet = (rows) =>
  `time,host,status\n${Object.entries(rows)
    .flatMap(([host, times]) => times.map((at) => `${stamp(at)},${host},${failsOnce(at) ? 'down' : 'up'}\n`))
    .join('')}`;

test('a gap of one link is an outage while another has rows', async () => {
  const { imported } = await importLogText(fleet({ a: SPLIT, b: during([0, 6]) }), { longGaps: 'breaks' });
  expect([imported.breaks, imported.silences[0]]).toEqual([[], { peer: 'a', ...GAP }]);
});

test('a link keeps the silence that it has beside a break', async () => {
  const { imported, trial } = await importLogText(fleet({ a: SPLIT, b: during([0, 1], [5, 6]) }), {
    longGaps: 'breaks',
  });
  expect(imported.breaks).toEqual([GAP]);
  expect(imported.openOutages).toEqual(Array(2).fill({ peer: 'b', when: 'break', length: HOUR }));
  expect(trial.observations[2].until).toBe(GAP.from);
});

test.each([
  [
    'a counter that does not change',
    `Time,Value\n${during([0, 6])
      .map(
        (at) =>
          `${stamp(at)},${failsOnce(at) ? '' : 7 + (at < 4 * HOUR ? Math.min(at, GAP.from) : at) / 30_000}\n`,
      )
      .join('')}`,
  ],
  [
    'lines that were not understood',
    during([0, 6])
      .map((at) => `${stamp(at)} ${failsOnce(at) ? 'down' : SPLIT.includes(at) ? 'up' : 'kaputt'}\n`)
      .join(''),
  ],
  [
    'the numbers of ping',
    SPLIT.map(
      (at) =>
        `[${(START + at) / 1000}.0] ${failsOnce(at) ? 'no answer yet for' : '64 bytes from a:'} icmp_seq=${at / 30_000}${failsOnce(at) ? '' : ' ttl=9 time=0 ms'}\n`,
    ).join(''),
  ],
])('an outage with %s is no break, because the logger was running', async (_, text) => {
  const { imported } = await importLogText(text, { ignoreUnread: true, longGaps: 'breaks' });
  expect([imported.breaks, imported.silences[0]]).toMatchObject([[], GAP]);
});
