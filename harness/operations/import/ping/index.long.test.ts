import { expect, test } from 'vitest';
import { importLogText, listArrivedHeartbeatRows, listLostHeartbeatRows } from '../../../dev/testing/logs.ts';

const PING = 'PING 10.0.0.1 (10.0.0.1) 56(84) bytes of data.\n';
const reply = (seq: number, time: string): string =>
  `64 bytes from 10.0.0.1: icmp_seq=${seq} ttl=64 time=${time} ms\n`;
const END = '\n--- 10.0.0.1 ping statistics ---\n';

test('without time stamps, derives send times from the summary', async () => {
  const { trace, trial, said } = await importLogText(
    `${PING}${reply(1, '20.5')}${reply(4, '3000')}${reply(5, '1000')}${END}6 packets transmitted, 3 received, 50% packet loss, time 10000ms\nrtt min/avg/max/mdev = 1/2/3/4 ms\n`,
  );
  expect(said).toEqual(['recognized as ping']);
  // Ping took 10 s from the first request to the sixth, so the interval is 2 s.
  expect(listArrivedHeartbeatRows(trial.observations[0]!)).toEqual([
    [1, 2000, 2020.5],
    [4, 8000, 11_000],
    [5, 10_000, 11_000],
  ]);
  expect(listLostHeartbeatRows(trial.observations[0]!)).toEqual([
    [2, 4000],
    [3, 6000],
    [6, 12_000],
  ]);
  expect(trial.observations[0]).toMatchObject({ from: 2000, until: 12_000 });
  expect(trace.about).toMatchObject({ interval: 2000, sendTimes: 'scheduled' });
});

test('without a summary, uses --interval or the default of ping', async () => {
  const text = `${PING}${reply(1, '1')}${reply(2, '1')}`;
  expect((await importLogText(text)).trace.about.interval).toBe(1000);
  const { trace, trial } = await importLogText(text, { interval: 200 });
  expect(listArrivedHeartbeatRows(trial.observations[0]!)).toEqual([
    [1, 200, 201],
    [2, 400, 401],
  ]);
  expect(trace.about.interval).toBe(200);
});

test('with time stamps, subtracts the round trip to get the send time', async () => {
  const stamped = (stamp: string, seq: number, time: string): string => `[${stamp}] ${reply(seq, time)}`;
  const { trace, trial } = await importLogText(
    `${PING}${stamped('1697189070.520000', 2, '20')}${stamped('1697189070.730000', 3, '30')}[1697189070.9] no answer yet for icmp_seq=4\n${stamped('1697189071.110000', 5, '10')}[1697189071.5] no answer yet for icmp_seq=6\n`,
  );
  expect(listArrivedHeartbeatRows(trial.observations[0]!)).toEqual([
    [2, 200, 220],
    [3, 400, 430],
    [5, 800, 810],
  ]);
  // The send times of lost requests at the start and end of the log are derived from the median gap.
  expect(listLostHeartbeatRows(trial.observations[0]!)).toEqual([
    [1, 0],
    [4, 600],
    [6, 1000],
  ]);
  expect(trace.about).toMatchObject({ interval: 200, sendTimes: 'stamped' });
});

test('keeps duplicates, reads errors as losses, and ignores other lines', async () => {
  const { trial } = await importLogText(
    `${PING}${reply(1, '10')}64 bytes from 10.0.0.1: icmp_seq=1 ttl=64 time=30.0 ms (DUP!)\nFrom 10.0.0.9 icmp_seq=2 Destination Host Unreachable\nping: sendmsg: Network is unreachable\n${reply(3, '0.045')}^C`,
  );
  expect(listArrivedHeartbeatRows(trial.observations[0]!)).toEqual([
    [1, 1000, 1010],
    [1, 1000, 1030],
    [3, 3000, 3000.045],
  ]);
  expect(listLostHeartbeatRows(trial.observations[0]!)).toEqual([[2, 2000]]);
});

test('replies out of order are no loss', async () => {
  const { trial } = await importLogText(`${PING}${reply(1, '1')}${reply(3, '1')}${reply(2, '1500')}`);
  expect([...trial.observations[0]!.heard.seq]).toEqual([1, 3, 2]);
  expect(trial.observations[0]!.lost.seq).toHaveLength(0);
});

test('continues numbers that wrap to 0', async () => {
  const seqs = [65_533, 65_535, 65_534, 1, 0, 3];
  const { trial } = await importLogText(seqs.map((seq) => reply(seq, '1')).join(''));
  expect([...trial.observations[0]!.heard.seq]).toEqual([65_533, 65_534, 65_535, 65_536, 65_537, 65_539]);
  expect([...trial.observations[0]!.lost.seq]).toEqual([65_538]);
});

test.each([
  [
    'macOS',
    'PING 10.0.0.1 (10.0.0.1): 56 data bytes\n64 bytes from 10.0.0.1: icmp_seq=0 ttl=64 time=1.5 ms\nRequest timeout for icmp_seq 1\n64 bytes from 10.0.0.1: icmp_seq=2 ttl=64 time=2.5 ms\n',
  ],
  [
    'busybox',
    'PING 10.0.0.1 (10.0.0.1): 56 data bytes\n64 bytes from 10.0.0.1: seq=0 ttl=64 time=1.5 ms\n64 bytes from 10.0.0.1: seq=2 ttl=64 time=2.5 ms\n',
  ],
])('reads the ping of %s, which counts from 0', async (_, text) => {
  const { trial } = await importLogText(text);
  expect(listArrivedHeartbeatRows(trial.observations[0]!)).toEqual([
    [0, 0, 1.5],
    [2, 2000, 2002.5],
  ]);
  expect([...trial.observations[0]!.lost.seq]).toEqual([1]);
});

test.each([
  '64 bytes from 10.0.0.1: icm',
  '64 bytes from 10.0.0.1: icmp_seq=3 ttl=64 time=55.',
  'no answer yet for icmp_seq=12',
])('ignores %j at the end of a log that is cut off, with a warning', async (rest) => {
  const { trial, said } = await importLogText(`${PING}${reply(1, '1')}${reply(2, '1')}${rest}`);
  expect([...trial.observations[0]!.heard.seq]).toEqual([1, 2]);
  expect(trial.observations[0]!.lost.seq).toHaveLength(0);
  expect(said.at(-1)).toMatch(/^warning: .*line 4/);
});

test.each([
  ['a log without replies', PING, 'not-enough-data', 'x.log'],
  ['a second ping', `${PING}${reply(1, '1')}${PING}`, 'invalid-file', 'x.log:3'],
  [
    'replies without a time',
    `${PING}64 bytes from 10.0.0.1: icmp_seq=1 ttl=64\n`,
    'not-enough-data',
    'x.log',
  ],
  [
    'time stamps on some replies only',
    `${PING}${reply(1, '1')}[1697189070.5] ${reply(2, '1')}`,
    'invalid-file',
    'x.log:3',
  ],
])('rejects %s', async (_, text, code, where) => {
  await expect(importLogText(text)).rejects.toMatchObject({ code, where });
});

test('requests keep their schedule if the clock of ping -D is set back', async () => {
  const lines = [20, 21, 22, 13, 14].map((second, i) => `[${second}.5] ${reply(i + 1, '1')}`);
  const { trial, said } = await importLogText(PING + lines.join(''));
  expect([...trial.observations[0]!.heard.at]).toEqual([1, 1001, 2001, 3001, 4001]);
  expect(said.at(-1)).toContain('the time jumps at line 5');
});

test('a reply that is too short for a time takes as long as the one before', async () => {
  const { trial, said } = await importLogText(
    `${PING}${reply(1, '5')}72 bytes from 10.0.0.1: icmp_seq=2 ttl=64 (truncated)\n${reply(3, '7')}`,
  );
  expect(
    listArrivedHeartbeatRows(trial.observations[0]!).map(([seq, sent, at]) => [seq, at! - sent!]),
  ).toEqual([
    [1, 5],
    [2, 5],
    [3, 7],
  ]);
  expect(said.at(-1)).toMatch(/^warning: 1 replies have no round-trip time/);
});

test('macOS says which requests had no answer, also at the end', async () => {
  const { imported } = await importLogText(
    'PING 10.0.0.1 (10.0.0.1): 56 data bytes\n64 bytes from 10.0.0.1: icmp_seq=0 ttl=64 time=1.5 ms\nRequest timeout for icmp_seq 1\nRequest timeout for icmp_seq 2\n',
  );
  expect(imported).toMatchObject({ heard: 1, lost: 2 });
});

test.each([
  ['German', 'Bytes von', 'Zeit=%s ms', '6 Pakete übertragen, 3 empfangen, 50% Paketverlust, Zeit 10000ms'],
  ['French', 'octets de', 'temps=%s ms', '6 paquets transmis, 3 reçus, 50 % paquets perdus, temps 10000 ms'],
  [
    'Japanese',
    'バイト応答 送信元',
    '時間=%s ミリ秒',
    '送信パケット数 6, 受信パケット数 3, パケット損失 50%, 時間 10000ミリ秒',
  ],
  ['Chinese', '字节，来自', '时间=%s 毫秒', '已发送 6 个包， 已接收 3 个包, 50% 包丢失, 耗时 10000 毫秒'],
  ['Ukrainian', 'байтів від', 'час=%s мс', 'передано 6 пакетів, отримано 3, 50% втрачено, час 10000 мс'],
])('reads the ping of Linux in %s', async (_, from, time, summary) => {
  const line = (seq: number): string =>
    `64 ${from} 10.0.0.1: icmp_seq=${seq} ttl=64 ${time.replace('%s', '11.9')}\n`;
  const { trial, trace } = await importLogText(`${PING}${line(1)}${line(2)}${line(5)}${END}${summary}\n`);
  expect(listArrivedHeartbeatRows(trial.observations[0]!)).toEqual([
    [1, 2000, 2011.9],
    [2, 4000, 4011.9],
    [5, 10_000, 10_011.9],
  ]);
  expect([...trial.observations[0]!.lost.seq]).toEqual([3, 4, 6]);
  expect(trace.about.interval).toBe(2000);
});

test('reads replies with a host name, a lost first request, and a measured interval with a fraction', async () => {
  const named = (seq: number, time: string): string =>
    `64 bytes from 5g.example.org (192.0.2.1): icmp_seq=${seq} ttl=57 time=${time} ms\n`;
  const { trace, trial, said } = await importLogText(
    `PING 5g.example.org (192.0.2.1) 56(84) bytes of data.\n${named(2, '2500')}${named(3, '1490')}${named(4, '480')}\n--- 5g.example.org ping statistics ---\n4 packets transmitted, 3 received, 25% packet loss, time 3037ms\nrtt min/avg/max/mdev = 480.000/1490.000/2500.000/824.662 ms, pipe 3\n`,
  );
  expect(said).toEqual(['recognized as ping']);
  // The interval is 3037 ms divided by 3.
  expect(trace.about.interval).toBe(1012.333);
  expect(listArrivedHeartbeatRows(trial.observations[0]!)).toEqual([
    [2, 2024.666, 4524.666],
    [3, 3036.999, 4526.999],
    [4, 4049.332, 4529.332],
  ]);
  expect(listLostHeartbeatRows(trial.observations[0]!)).toEqual([[1, 1012.333]]);
});

test('failures after the last numbered line stop the import', async () => {
  const reply = (seq: number): string => `64 bytes from 10.0.0.1: icmp_seq=${seq} ttl=64 time=1.5 ms\n`;
  const failure = 'ping: sendmsg: Network is unreachable\n';
  expect((await importLogText(reply(1) + failure + reply(3))).imported).toMatchObject({ heard: 2, lost: 1 });
  await expect(importLogText(reply(1) + reply(2) + failure)).rejects.toMatchObject({
    code: 'unread-input',
    where: 'x.log:3',
  });
});

test.each([
  [65_000, 100],
  [66_000, 100],
  [140_000, 102],
  [66_000, 150],
])('keeps an outage of %i requests, one every %i ms, although their numbers wrap', async (missed, pace) => {
  const line = (seq, at) =>
    `[${(1.79e9 + at / 1000).toFixed(6)}] 64 bytes from 10.0.0.1: icmp_seq=${seq % 65_536} ttl=64 time=1 ms\n`;
  const before = Array.from({ length: 1000 }, (_, i) => line(1 + i, 100 * i));
  const after = Array.from({ length: 1000 }, (_, i) =>
    line(1001 + missed + i, 100 * (1000 + i) + pace * missed),
  );
  const imported = importLogText([...before, ...after].join(''));
  if (pace === 150)
    await expect(imported).rejects.toMatchObject({ fix: expect.stringContaining('--long-gaps') });
  else
    expect((await imported).imported).toMatchObject({
      lost: missed,
      breaks: [],
      silences: { 0: { length: pace * missed + 100 } },
    });
});
