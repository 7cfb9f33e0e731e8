import { describe, expect, test } from 'vitest';
import { importLogText, listArrivedHeartbeatRows, listLostHeartbeatRows } from '../../dev/testing/logs.ts';

const from = 'arrivals';

test('numbers arrivals consecutively, starting at time 0', async () => {
  const { trace, trial } = await importLogText('1000\n1100.5 what follows\n1400,a\n\n 1500\n', {
    from,
    ignoreUnread: true,
  });
  expect(listArrivedHeartbeatRows(trial.observations[0]!)).toEqual([
    [0, 0, 0],
    [1, 100.5, 100.5],
    [2, 400, 400],
    [3, 500, 500],
  ]);
  expect(listLostHeartbeatRows(trial.observations[0]!)).toEqual([]);
  expect(trace.about).toMatchObject({
    interval: 101,
    sendTimes: 'unknown',
    origin:
      'x.log, imported as arrivals: arrival times in milliseconds, numbered consecutively, assuming no loss',
  });
});

test.each([
  ['s', '1697189070.697100\n1697189070.801237\n'],
  ['ms', '1697189070697.1\n1697189070801.237\n'],
  ['us', '1697189070697100\n1697189070801237\n'],
  ['ns', '1697189070697100000,310a\n1697189070801237000,320a\n'],
] as const)('keeps microseconds of times since the epoch in %s', async (unit, text) => {
  const { trial } = await importLogText(text, { from, unit });
  expect(listArrivedHeartbeatRows(trial.observations[0]!).map(([, , at]) => at)).toEqual([0, 104.137]);
});

test('recognizes the output of tcpdump, which is in seconds', async () => {
  const line = (time: string): string => `${time} IP 10.0.0.1.7000 > 10.0.0.2.7000: UDP, length 16\n`;
  const { trial, said } = await importLogText(line('1697189070.697100') + line('1697189070.797102'), {
    peer: 'n1',
  });
  expect(said).toEqual(['recognized as arrivals']);
  expect(trial.observations[0]!.link).toEqual({ from: 'n1', to: 'observer' });
  expect([...trial.observations[0]!.heard.at]).toEqual([0, 100.002]);
});

describe('with --lost infer', () => {
  const infer = (times: readonly number[], interval?: number) =>
    importLogText(times.join('\n'), { from, lost: 'infer', ...(interval && { interval }) });

  test('a gap without a burst is a loss', async () => {
    const { trial } = await infer([0, 100, 200, 500, 600, 705]);
    const [observation] = trial.observations;
    expect([...observation!.heard.seq]).toEqual([0, 1, 2, 5, 6, 7]);
    expect(listLostHeartbeatRows(observation!)).toEqual([
      [3, 300],
      [4, 400],
    ]);
  });

  test('a stall followed by a burst is no loss', async () => {
    const { trial } = await infer([0, 100, 500, 500, 501, 502, 600, 700], 100);
    expect([...trial.observations[0]!.heard.seq]).toEqual([0, 1, 2, 3, 4, 5, 6, 7]);
    expect(trial.observations[0]!.lost.seq).toHaveLength(0);
  });

  test('a burst that is too small for its stall means that the oldest heartbeats are lost', async () => {
    const { trial } = await infer([0, 100, 500, 501, 600, 700], 100);
    expect([...trial.observations[0]!.heard.seq]).toEqual([0, 1, 4, 5, 6, 7]);
    expect(listLostHeartbeatRows(trial.observations[0]!)).toEqual([
      [2, 233.333],
      [3, 366.667],
    ]);
  });

  test('a log that starts with a burst starts with number 0', async () => {
    const { trial } = await infer([0, 1, 2, 100, 200], 100);
    expect([...trial.observations[0]!.heard.seq]).toEqual([0, 1, 2, 3, 4]);
    const gap = (await infer([0, 1, 2, 500, 600], 100)).trial.observations[0]!;
    expect([...gap.heard.seq]).toEqual([0, 1, 2, 7, 8]);
  });

  test('estimates the interval from the mean of typical gaps, not from the median', async () => {
    // Two gaps in three are 99 ms long. With that interval, one heartbeat in a hundred would seem lost.
    const times = Array.from({ length: 1000 }, (_, i) => 100 * i - (i % 3));
    const { trace, trial } = await infer(times);
    expect(trial.observations[0]!.lost.seq).toHaveLength(0);
    expect(trace.about.interval).toBe(100);
  });

  test('rejects a gap of more than ten million heartbeats', async () => {
    const request = { from, lost: 'infer', interval: 100, longGaps: 'outages' };
    await expect(importLogText('0\n100\n200\n2e9', request)).rejects.toMatchObject({
      code: 'invalid-file',
      where: 'x.log',
    });
  });
});

test.each([
  ['a header', 'time,id\n1,a\n', 'invalid-file', 'x.log:1'],
  ['text instead of a time', '1\n2\nx\n', 'invalid-file', 'x.log:3'],
  ['times that go back', '1\n3\n2\n', 'invalid-file', 'x.log:3'],
  ['a log without arrivals', '\n\n', 'not-enough-data', 'x.log'],
  [
    'nanoseconds read as milliseconds',
    '1697189070697100000\n1697189071697100000\n1697192671697100000\n',
    'too-large',
    'x.log',
  ],
  ['a single arrival without --interval', '5\n', 'missing-value', 'x.log'],
])('rejects %s', async (_, text, code, where) => {
  await expect(importLogText(text, { from })).rejects.toMatchObject({ code, where });
});

test('reads lines of any log that start with a date', async () => {
  const lines = [0, 100, 200].map(
    (ms) => `2026-12-24 10:00:00,${String(ms).padStart(3, '0')} DEBUG heartbeat`,
  );
  const { trace, trial } = await importLogText(lines.join('\n'), { from: 'arrivals' });
  expect(trace.about).toMatchObject({ interval: 100, startedAt: Date.UTC(2026, 11, 24, 10) });
  expect([...trial.observations[0]!.heard.at]).toEqual([0, 100, 200]);
});

test('says so if a comma may have been a decimal one', async () => {
  const { said } = await importLogText('1,5\n2,5\n', { from: 'arrivals', unit: 's' });
  expect(said.at(-1)).toMatch(/^warning: .*"1,5"/);
});

test('measures the mean interval of a packet capture in nanoseconds, with a payload in hex', async () => {
  const capture = ['000000120', '102000120', '205000120', '312000120']
    .map((nanoseconds, i) => `1773403198${nanoseconds},3${i}0a\n`)
    .join('');
  const { trial, imported, said } = await importLogText(capture, { from, unit: 'ns' });
  expect([...trial.observations[0]!.heard.at]).toEqual([0, 102, 205, 312]);
  expect(imported).toMatchObject({ heard: 4, lost: 0, measuredInterval: 312 / 3 });
  expect(said).toEqual([]);
});

test.each([
  ['a failure word', 'db1 is alive', 'db1 timed out'],
  ['other words', 'Antwort von db1', 'keine Antwort'],
  ['another number', '200', '503'],
  ['a missing value', '0.52 ms', ''],
])('a line with %s stops the import', async (_, usual, other) => {
  const lines = (odd: string): string =>
    [0, 1, 2, 3, 4, 5].map((i) => `${100 * i} ${i === 4 ? odd : usual}\n`).join('');
  await expect(importLogText(lines(other), { from })).rejects.toMatchObject({
    code: 'unread-input',
    where: 'x.log:5',
  });
  expect((await importLogText(lines(usual), { from })).imported.heard).toBe(6);
});

test('a new month in the date is no other kind of line', async () => {
  const text = 'Nov 30 23:59:58 beat 7\nNov 30 23:59:59 beat 8\nDec  1 00:00:00 beat 9\n';
  expect((await importLogText(text, { from })).imported.heard).toBe(3);
});
