import { expect, test } from 'vitest';
import { LogTimestampParser } from './log-clock.ts';

/** Each pair of lines is two seconds apart. */
test.each([
  ['2026-12-01 08:00:00,123 x', '2026-12-01 08:00:02,123 x'],
  ['2026-12-31T23:59:59.5+01:00 x', '2027-01-01T00:00:01.5+01:00 x'],
  ['2026-10-25T02:59:59+02:00 x', '2026-10-25T02:00:01+01:00 x'],
  ['2026/12/01 08:00:00 x', '2026/12/01 08:00:02 x'],
  ['2026-12-01_08:00:00.28621 [etcd] Dec 01 08:00:00.286 x', '2026-12-01_08:00:02.28621 [etcd] x'],
  ['2026-12-01  8:00:00 0 [Note] x', '2026-12-01  8:00:02 0 [Note] x'],
  ['20261201 08:00:00.1 x', '20261201 08:00:02.1 x'],
  ['261201  8:00:00 [Note] x', '261201  8:00:02 [Note] x'],
  ['2026-12-01 @ 08:00:00.419\tx', '2026-12-01 @ 08:00:02.419\tx'],
  ['Dec 1, 2026 @ 08:00:00.419 x', 'Dec 1, 2026 @ 08:00:02.419 x'],
  [
    'Tue, Dec 1 2026 8:00:00 am | 1:X 01 Dec 2026 14:00:00.7 # x',
    'Tue, Dec 1 2026 8:00:02 am | 1:X 01 Dec 2026 14:00:02.7 # x',
  ],
  ['26 12 01 08:00:00 x', '26 12 01 08:00:02 x'],
  ['26/12/31 23:59:59 x', '27/01/01 00:00:01 x'],
  ['[WARNING][01.12.2026 08:00:00][Thread 8] x', '[WARNING][01.12.2026 08:00:02][Thread 8] x'],
  ['[7/20/2026 11:59:59 AM] x', '[7/20/2026 12:00:01 PM] x'],
  ['4711:X 31 Dec 23:59:59.123 * x', '4711:X 01 Jan 00:00:01.123 * x'],
  ['Dec  1 08:00:00 host etcd[1]: x', 'Dec  1 08:00:02 host etcd[1]: x'],
  ['Feb 29 23:59:59 host x', 'Mar  1 00:00:01 host x'],
  ['Dec 1, 2026 11:59:59 AM x', 'Dec 1, 2026 12:00:01 PM x'],
  ['Dez 01, 2026 8:00:00 AM x', 'Dez 01, 2026 8:00:02 AM x'],
  ['Tue Dec  1 08:00:00 2026 x', 'Tue Dec  1 08:00:02 2026 x'],
  ['=ERROR REPORT==== 1-Dec-2026::08:00:00 ===', '=INFO REPORT==== 1-Dec-2026::08:00:02 ==='],
  ['01/Dec/2026:08:00:00 +0000 x', '01/Dec/2026:08:00:02 +0000 x'],
  ['I1231 23:59:59.123456       1 x.go:1] x', 'E0101 00:00:01.123456       1 x.go:1] x'],
  ['[INFO] [12/01/2026 08:00:00.123] x', '[INFO] [12/01/2026 08:00:02.123] x'],
  ['1796112000.123 x', '1796112002.123 x'],
  ['{"level":"info","ts":1796112000.123}', '{"level":"info","ts":1796112002.123}'],
  [
    '{"MESSAGE":"x","__REALTIME_TIMESTAMP":"1796112000123456"}',
    '{"__REALTIME_TIMESTAMP":"1796112002123456"}',
  ],
  ['{"log":"a long line","time":"2026-12-01T08:00:00.1Z"}', '{"log":"","time":"2026-12-01T08:00:02.1Z"}'],
  ['2026-12-01T08:00:00.123456789Z I0101 00:00:00.1 x', '2026-12-01T08:00:02.123456789Z I0101 00:00:00.1 x'],
  ['db-1  | 2026/12/01 08:00:00 x', 'db-1  | 2026/12/01 08:00:02 x'],
  ['\u001B[33m2026-12-01 08:00:00\u001B[0m x', '\u001B[33m2026-12-01 08:00:02\u001B[0m x'],
  ['WARN  23:59:59.376UTC x', 'WARN  00:00:01.376UTC x'],
])('%s', (before, after) => {
  const clock = new LogTimestampParser();
  clock.recognize([before, before, '  at Some.java:12', after, 'since 2020-01-01 00:00:00']);
  const start = clock.read(before)!;
  expect(clock.read('no time')).toBeUndefined();
  expect(clock.read(after)! - start).toBe(2000);
});

const DAY = 86_400_000;

/** The localized month names are as journald and java.util.logging write them. */
test.each([
  ['Spanish, which begins as English does', ['nov 30 08:00:00 a', 'dic  1 08:00:00 a', 'ene  1 08:00:00 a']],
  ['French', ['nov. 30 08:00:00 a', 'déc. 01 08:00:00 a', 'janv. 01 08:00:00 a']],
  ['Portuguese', ['set 30 08:00:00 a', 'out  1 08:00:00 a', 'nov  1 08:00:00 a']],
  ['Dutch', ['feb 28 08:00:00 a', 'mrt  1 08:00:00 a', 'apr  1 08:00:00 a']],
  ['Polish', ['lis 30 08:00:00 a', 'gru  1 08:00:00 a', 'sty  1 08:00:00 a']],
  ['Russian', ['апр 30 08:00:00 a', 'мая  1 08:00:00 a', 'июн  1 08:00:00 a']],
  ['Chinese', ['11月 30 08:00:00 a', '12月  1 08:00:00 a', ' 1月  1 08:00:00 a']],
  ['Korean', ['11월 30, 2026 8:00:00 오전 a', '12월 01, 2026 8:00:00 오전 a', '1월 01, 2027 8:00:00 오전 a']],
  [
    'Java 8 in Chinese',
    ['十一月 30, 2026 8:00:00 a', '十二月 01, 2026 8:00:00 a', '一月 01, 2027 8:00:00 a'],
  ],
])('months in %s', (_, [last, next, later]) => {
  for (const head of [[last!], [last!, next!]]) {
    const clock = new LogTimestampParser();
    clock.recognize(head);
    const start = clock.read(last!)!;
    const days = [next!, later!].map((line) => (clock.read(line)! - start) / DAY);
    expect(days).toEqual([1, expect.toSatisfy((day: number) => day >= 31 && day <= 32)]);
    expect(clock.hasDates).toBe(true);
  }
});

test.each([
  ['10月 29, 2026 11:54:38 上午 a', '10月 29, 2026 1:04:38 下午 a'],
  ['2026-10-29 오전 11:54:38 a', '2026-10-29 오후 1:04:38 a'],
  ['29/10/2026 11:54:38 a. m. b', '29/10/2026 1:04:38 p. m. b'],
  ['2026年10月29日 11:54:38 a', '2026年10月29日 13:04:38 a'],
])('halves of the day: %s', (before, after) => {
  const clock = new LogTimestampParser();
  clock.recognize([before]);
  expect(clock.read(after)! - clock.read(before)!).toBe(70 * 60_000);
});

test.each([
  ['Americans write the month first', ['1/31/2026 8:00:00', '2/1/2026 8:00:00']],
  ['others write the day first', ['31/01/2026 08:00:00', '01/02/2026 08:00:00']],
  ['a log can begin with a date that is ambiguous', ['01/02/2026 08:00:00', '02/02/2026 08:00:00']],
  ['or for Americans', ['02/01/2026 08:00:00', '02/02/2026 08:00:00']],
])('%s', (_, [one, next]) => {
  const clock = new LogTimestampParser();
  clock.recognize([one!]);
  const start = clock.read(one!)!;
  expect(clock.read(one!)).toBe(start);
  expect(clock.read(next!)! - start).toBe(DAY);
});

test.each([
  ['all lines at the same moment', (line: string) => `2026-12-24 08:00:00.139\t${line}`],
  ['in batches', (line: string, i: number) => `2026-12-24T08:00:0${i % 3}Z {app="db"} ${line}`],
  ['Docker', (line: string) => JSON.stringify({ log: line, time: '2026-12-24T08:00:00.1Z' })],
  ['Loki', (line: string) => JSON.stringify(['1798099200000000000', line])],
])('the time of collection is not that of the line: %s', (_, collect) => {
  const times = ['01 08:00:00', '01 08:00:10', '01 08:00:20', '02 08:00:00'];
  const lines = times.map((time, i) =>
    collect(`2026-12-${time} UTC [1]: no action since 2020-01-01 00:00:00`, i),
  );
  const clock = new LogTimestampParser();
  clock.recognize(lines);
  const [start, ...later] = lines.map((line) => clock.read(line)!);
  expect(later.map((at) => at - start!)).toEqual([10_000, 20_000, DAY]);
});

test('a time above a record with its own is that of the reader', () => {
  const lines = [
    'Dec 1, 2026 @ 13:30:00.100',
    '2026-12-01T08:00:00.100Z INFO a',
    'Dec 1, 2026 @ 13:30:10.101',
    '[2026-12-01 08:00:10,100] INFO b',
    'Dec 1, 2026 @ 13:30:10.101',
    '  at c',
  ];
  const clock = new LogTimestampParser();
  clock.recognize(lines);
  const times = lines.map((line) => clock.read(line));
  const start = Date.UTC(2026, 11, 1, 8, 0, 0, 100);
  expect(times).toEqual([undefined, start, undefined, start + 10_000, undefined, undefined]);
});

test('a time above a record without one is that of the record', () => {
  const lines = [
    'Dec 1, 2026 @ 13:30:00.100',
    'restored 2026-11-01 08:00:00',
    'Dec 1, 2026 @ 13:30:10.100',
    'b',
  ];
  const clock = new LogTimestampParser();
  clock.recognize(lines);
  expect(clock.read(lines[2]!)! - clock.read(lines[0]!)!).toBe(10_000);
});

test('dates in messages are no times, however old they are', () => {
  const lines = [1, 2, 3, 4].map((i) => `2026-12-01 08:0${i}:00 restored 2026-11-0${i} 08:00:00 in 1 s`);
  const clock = new LogTimestampParser();
  clock.recognize(lines);
  expect(clock.read(lines[1]!)! - clock.read(lines[0]!)!).toBe(60_000);
});

test('says when a log has no dates, or no years', () => {
  const about = (...lines: string[]): unknown[] => {
    const clock = new LogTimestampParser();
    clock.recognize(lines);
    const at = clock.read(lines[0]!)! + clock.epoch;
    return [clock.hasDates, Number.isNaN(at) ? 'unknown' : new Date(at).toISOString()];
  };
  expect(about('23:59:59.376 x')).toEqual([false, 'unknown']);
  expect(about('Dec  1 08:00:00 x')).toEqual([true, 'unknown']);
  expect(about('Dec  1 08:00:00 x', '2026-12-01 08:00:01 x')).toEqual([true, '2026-12-01T08:00:00.000Z']);
  expect(about('2026-12-01T08:00:00+01:00 x')).toEqual([true, '2026-12-01T07:00:00.000Z']);
});

test('an hour back in autumn is not the next day', () => {
  const clock = new LogTimestampParser();
  clock.recognize(['02:59:59.000 x']);
  expect(clock.read('02:59:59.000 x')! - clock.read('02:00:00.000 x')!).toBe(3_599_000);
});
