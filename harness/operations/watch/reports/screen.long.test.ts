import stringWidth from 'string-width';
import { expect, test } from 'vitest';
import {
  type ScriptedHeartbeatOutcome,
  type ScriptedPeerFleet,
  simulateWatchSnapshot,
} from '../../../dev/testing/fleet.ts';
import { INITIAL_VIEW_STATE, type WatchViewState } from './choices.ts';
import { renderWatchScreen } from './screen.ts';
import type { WatchSnapshot } from './snapshot.ts';

const always = (): ScriptedHeartbeatOutcome => 'comes';
const lostIn =
  (...spans: readonly (readonly [from: number, until: number])[]) =>
  (second: number): ScriptedHeartbeatOutcome =>
    spans.some(([from, until]) => second >= from && second < until) ? 'is lost' : 'comes';

const MINUTES = 20 * 60;

/**
 * The scripted peers. db3 sometimes loses two heartbeats, db4 had a false positive and later crashed, db5
 * restarted, and db6 is late.
 */
const fleet: ScriptedPeerFleet = {
  db1: always,
  db2: always,
  db3: lostIn([40, 42], [640, 642], [1190, 1192]),
  db4: lostIn([650, 656], [MINUTES - 9, MINUTES]),
  db5: (second) => (second === 915 ? 'is new' : lostIn([900, 915])(second)),
  db6: lostIn([MINUTES - 3, MINUTES]),
};

function shown(
  snapshot: WatchSnapshot,
  columns: number,
  rows: number,
  choices: Partial<WatchViewState> = {},
): string {
  const reader = { choices: { ...INITIAL_VIEW_STATE, ...choices }, hasKeys: true };
  return renderWatchScreen(snapshot, reader, { columns, rows })
    .lines.map(({ text }) => text)
    .join('\n');
}

test('a hundred peers in 80 columns and 24 rows', async () => {
  const others = Object.fromEntries(Array.from({ length: 94 }, (_, i) => [`db${i + 7}`, always]));
  expect(shown(await simulateWatchSnapshot({ ...fleet, ...others }, MINUTES), 80, 24)).toMatchInlineSnapshot(`
    "flatline watch: 100 peers, timeout 4s, recording to .flatline/watch 03:10:00 UTC
    SUSPECTED: db4, silent for 10 s
    LATE: db6, silent for 4 s, suspected in 50 ms
      peer   silent   left   gap   p99 closest near false            last 25 minutes
    ! db4      10.0   none   1.0   1.0    -3.0    0     1      ..........X........XX
    ~ db6       4.0    0.1   1.0   1.0     3.0    0     0      ...................79
      db3       1.0    3.0   1.0   1.0     1.0    3     0      7.........7........7.
      db1       1.0    3.0   1.0   1.0     3.0    0     0      .....................
      db2       1.0    3.0   1.0   1.0     3.0    0     0      .....................
      and 95 more without close calls

      timeout, since 02:50:00   false positives   detection time   suspects
      2s                                      4              2 s   db4, db6
      3s                                      4              3 s   db4, db6
    > 4s current                              1              4 s   db4
      5s                                      1              5 s   db4
      8s                                      0              8 s   db4

      last 24 hours: 1 false positive, 3 near misses, 1 restart
    03:09:54 db4 SUSPECTED after 4 s without a heartbeat
    03:09:52 db3 near miss: 3 s of silence, 1 s left, 2 lost
    03:05:15 db5 restarted after 16 s of silence
    03:05:03 db5 SUSPECTED after 4 s without a heartbeat
    . on time  5-9 tenths of timeout used  X suspected     ? help  q stops the watch"
  `);
});

test('six peers in 120 columns and 40 rows', async () => {
  expect(shown(await simulateWatchSnapshot(fleet, MINUTES), 120, 40)).toMatchInlineSnapshot(`
    "flatline watch: 6 peers, timeout 4s, recording to .flatline/watch                                           03:10:00 UTC
    SUSPECTED: db4, silent for 9.5 s
    LATE: db6, silent for 3.2 s, suspected in 830 ms
      peer  silent   left   gap   p99 longest  lost closest near false                                       last 52 minutes
    ! db4      9.5   none   1.0   1.0     7.0     6    -3.0    0     1                                 ..........X........XX
    ~ db6      3.2    0.8   1.0   1.0     1.0     0     3.0    0     0                                 ...................57
      db3      0.7    3.3   1.0   1.0     3.0     6     1.0    3     0                                 7.........7........7.
      db1      1.0    3.0   1.0   1.0     1.0     0     3.0    0     0                                 .....................
      db2      0.8    3.2   1.0   1.0     1.0     0     3.0    0     0                                 .....................
      db5      0.3    3.7   1.0   1.0     1.0     0     3.0    0     0                                 ...............X.....

      timeout, since 02:50:00   false positives   detection time   suspects
      2s                                      4              2 s   db4, db6
      3s                                      4              3 s   db4, db6
    > 4s current                              1              4 s   db4
      5s                                      1              5 s   db4
      8s                                      0              8 s   db4

      last 24 hours: 1 false positive, 3 near misses, 1 restart
    03:09:54 db4 SUSPECTED after 4 s without a heartbeat
    03:09:52 db3 near miss: 3 s of silence, 1 s left, 2 lost
    03:05:15 db5 restarted after 16 s of silence
    03:05:03 db5 SUSPECTED after 4 s without a heartbeat
    03:00:56 db4 false positive: alive, but missed the timeout by 3 s, 6 lost
    03:00:53 db4 SUSPECTED after 4 s without a heartbeat
    03:00:42 db3 near miss: 3 s of silence, 1 s left, 2 lost
    02:50:42 db3 near miss: 3 s of silence, 1 s left, 2 lost












    . on time  5-9 tenths of timeout used  X suspected                                             ? help  q stops the watch"
  `);
});

test('the smallest screen still says who is suspected', async () => {
  expect(shown(await simulateWatchSnapshot(fleet, MINUTES), 40, 10)).toMatchInlineSnapshot(`
    "flatline watch: 6 peers, t… 03:10:00 UTC
    SUSPECTED: db4
      peer  silent   left closest near false
    ! db4      9.5   none    -3.0    0     1
    ~ db6      3.2    0.8     3.0    0     0
      db3      0.7    3.3     1.0    3     0
      db1      1.0    3.0     3.0    0     0
      db2      0.8    3.2     3.0    0     0
      db5      0.3    3.7     3.0    0     0
    ? help  q stops the watch"
  `);
});

test('fills every size exactly, with any name', async () => {
  const names = [
    '数据库一号节点',
    'e\u0301'.repeat(30),
    '👩‍👩‍👧‍👦@home',
    'a\nb\x1b[2J',
    'x'.repeat(64),
    'نود',
  ];
  const strange = Object.fromEntries(names.map((name, i) => [name, Object.values(fleet)[i]!]));
  const snapshot = await simulateWatchSnapshot(strange, 90);
  for (let columns = 40; columns <= 200; columns += 7) {
    for (let rows = 10; rows <= 60; rows += 5) {
      for (const page of ['peers', 'peer', 'help'] as const) {
        const lines = shown(snapshot, columns, rows, { page, selected: `${names[0]} ` }).split('\n');
        expect(lines).toHaveLength(rows);
        expect(Math.max(...lines.map((line) => stringWidth(line)))).toBeLessThanOrEqual(columns);
        // biome-ignore lint/suspicious/noControlCharactersInRegex: names must not contain them
        expect(lines.join('')).not.toMatch(/[\u0000-\u001f]/);
      }
    }
  }
});

test('the answer: on time, late, suspected, and a network that is gone', async () => {
  const answer = async (own: ScriptedPeerFleet, seconds: number) =>
    shown(await simulateWatchSnapshot(own, seconds), 80, 24)
      .split('\n')
      .slice(1, 3);
  const dies = (at: number) => lostIn([at, 100]);
  expect(await answer({}, 10)).toEqual(['No heartbeats yet.', 'Start a sender.']);
  expect(await answer({ a: always, b: always }, 30)).toEqual([
    'All peers are on time. Closest call: a, 3 s left, at 02:50:11.',
    '',
  ]);
  expect(await answer({ a: always, b: dies(27) }, 30)).toEqual([
    'LATE: b, silent for 3.5 s, suspected in 500 ms',
    '',
  ]);
  expect(await answer({ a: always, b: dies(27), c: always, d: dies(20) }, 30)).toEqual([
    'SUSPECTED: d, silent for 10 s',
    'LATE: b, silent for 3.8 s, suspected in 250 ms',
  ]);
  expect(await answer({ a: dies(20), b: dies(20), c: always }, 30)).toEqual([
    "SUSPECTED: 2 of 3 at once. Check this host's network.",
    '',
  ]);
});

test('rows move only when something happens', async () => {
  const order = async (seconds: number): Promise<string[]> =>
    shown(await simulateWatchSnapshot(fleet, seconds), 80, 24)
      .split('\n')
      .flatMap((line) => /^.{2}(db\d) /.exec(line)?.[1] ?? []);
  const calm = ['db3', 'db1', 'db2', 'db4', 'db5', 'db6'];
  for (const seconds of [50, 51, 100, 600]) expect(await order(seconds)).toEqual(calm);
});

test('a chosen peer is always in sight', async () => {
  const many = Object.fromEntries(Array.from({ length: 50 }, (_, i) => [`db${i + 1}`, always]));
  const text = shown(await simulateWatchSnapshot(many, 30), 80, 24, { selected: 'db30 ' });
  expect(text).toMatch(/^ >db30 /m);
  expect(text).toMatch(/^ {2}\d+ to \d+ of 50$/m);
});

test('several observers say who hears whom', async () => {
  const text = shown(
    await simulateWatchSnapshot({ a: always, b: lostIn([20, 40]) }, 40, undefined, ['n1', 'n2']),
    80,
    24,
  );
  expect(text).toMatch(/^SUSPECTED: b → n1, silent for 21 s; b → n2, silent for 21 s$/m);
  expect(text).toMatch(/^! b → n1 /m);
});

test('help explains every word of the table', async () => {
  const snapshot = await simulateWatchSnapshot(fleet, 30);
  const help = shown(snapshot, 200, 60, { page: 'help' });
  const head = shown(snapshot, 200, 60)
    .split('\n')
    .find((line) => line.startsWith('  peer'))!;
  const words = head
    .replace('99 %', '99')
    .split(/\s+/)
    .filter((word) => !['', 'peer', 'last', '60'].includes(word));
  expect(words.length).toBeGreaterThan(8);
  for (const word of words) expect(help).toMatch(new RegExp(`^  ${word}\\b`, 'm'));
});
