import { expect, test } from 'vitest';
import { importLogText, listArrivedHeartbeatRows, listLostHeartbeatRows } from '../../../dev/testing/logs.ts';

const START = Date.UTC(2026, 2, 4, 10);
const two = (number: number) => String(number).padStart(2, '0');
const iso = (minute: number, second = 0) => `2026-03-04 10:${two(minute)}:${two(second)}`;
const date = (minute: number) => `Wed Mar  4 10:${two(minute)}:00 UTC 2026`;
const reply = (seq: number, host = '10.0.0.1') => `64 bytes from ${host}: icmp_seq=${seq} ttl=58 time=4 ms`;

/** The output of `ping -c 2`, with replies to the first `received` requests. */
function run(received: number, host = '10.0.0.1'): string[] {
  return [
    `PING ${host} (${host}) 56(84) bytes of data.`,
    ...[1, 2].slice(0, received).map((seq) => reply(seq, host)),
    '',
    `--- ${host} ping statistics ---`,
    `2 packets transmitted, ${received} received, ${100 - 50 * received}% packet loss, time 1000ms`,
    ...(received > 0 ? ['rtt min/avg/max/mdev = 4.000/4.000/4.000/0.000 ms'] : []),
  ];
}

/** One run a minute. The third gets no reply. */
const RECEIVED = [2, 2, 0, 2];
const toLog = (lines: readonly (string | readonly string[])[]) => `${lines.flat().join('\n')}\n`;
const eachRun = (write: (lines: string[], minute: number) => string | string[]) =>
  toLog(RECEIVED.map((received, minute) => write(run(received), minute)));

test.each([
  ['a date above each run', eachRun((lines, minute) => [date(minute), ...lines])],
  ['a date below each run', eachRun((lines, minute) => [...lines, date(minute)])],
  ['a heading', eachRun((lines, minute) => [`=== Check at ${iso(minute)} ===`, ...lines, '-----'])],
  [
    'the same time on every line',
    eachRun((lines, minute) => lines.map((line) => `[${iso(minute)}] ${line}`)),
  ],
  [
    'a heading that sounds like a failure',
    eachRun((lines, minute) => [`${iso(minute)} ping (timeout 2s)`, ...lines]),
  ],
  ['a time without output', eachRun((lines, minute) => [date(minute), ...(minute === 2 ? [] : lines)])],
  ['a time without seconds', eachRun((lines, minute) => [`2026-03-04 10:0${minute}`, ...lines])],
  ['a run on one line', eachRun((lines, minute) => `${date(minute)} ${lines.filter(Boolean).join(' ')}`)],
  ['ping -q', eachRun((lines, minute) => [date(minute), ...lines.filter((line) => !/icmp_seq/.test(line))])],
  [
    'an error instead of a run',
    eachRun((lines, minute) => [
      date(minute),
      ...(minute === 2 ? ['ping: connect: Network is unreachable'] : lines),
    ]),
  ],
  [
    'a comment of the script',
    eachRun((lines, minute) => [date(minute), ...lines, minute === 2 ? 'Host is down' : 'Host is up']),
  ],
])('repeated runs with %s are one recording that keeps the outage', async (_, log) => {
  const { trace, trial, imported } = await importLogText(log);
  expect(listArrivedHeartbeatRows(trial.observations[0]!)).toEqual([
    [1, 0, 4],
    [2, 1000, 1004],
    [3, 60_000, 60_004],
    [4, 61_000, 61_004],
    [7, 180_000, 180_004],
    [8, 181_000, 181_004],
  ]);
  expect(listLostHeartbeatRows(trial.observations[0]!)).toEqual([
    [5, 120_000],
    [6, 121_000],
  ]);
  expect(trace.about).toMatchObject({ interval: 30_000, startedAt: START });
  expect(imported.silences[0]).toMatchObject({ peer: '10.0.0.1', length: 119_000 });
});

test('a time on each line places each reply, and the idle time between runs is explained', async () => {
  const { imported, said } = await importLogText(
    eachRun((lines, minute) => lines.map((line, i) => `${iso(minute, Math.min(i, 2))}: ${line}`)),
  );
  expect(imported).toMatchObject({ heard: 6, lost: 2, links: 1, duration: 181_004 });
  expect(said).toEqual(['recognized as ping', expect.stringContaining('gaps of about 59s are idle time')]);
});

test('each host is a link, also one that never answers', async () => {
  const log = toLog([0, 1, 2].map((minute) => [date(minute), ...run(2), ...run(0, '10.0.0.2')]));
  const { trial } = await importLogText(log);
  expect(
    trial.observations.map(({ link, heard, lost }) => [link.from, heard.seq.length, lost.seq.length]),
  ).toEqual([
    ['10.0.0.1', 6, 0],
    ['10.0.0.2', 0, 6],
  ]);
  await expect(importLogText(log, { peer: 'db' })).rejects.toMatchObject({ where: 'flag --peer' });
});

test('two pings that write to one file at once stay apart', async () => {
  const lines = [1, 2, 3].flatMap((seq) => [reply(seq), ...(seq === 2 ? [] : [reply(seq, '10.0.0.2')])]);
  expect((await importLogText(toLog(lines))).imported).toMatchObject({ links: 2, heard: 5, lost: 1 });
});

test('replies of ping -c 1 without headers are separate runs, and an error between them is a loss', async () => {
  const lines = [0, 1, 2, 3].map((minute) => `${iso(minute)} ${minute === 2 ? 'Request failed' : reply(1)}`);
  const { imported, trace } = await importLogText(toLog(lines));
  expect(imported).toMatchObject({ heard: 3, lost: 1 });
  expect(trace.about.interval).toBe(60_000);
});

test('filtered replies show their losses by the usual number of requests, and by a time alone', async () => {
  const seqs = [[1, 2], [1, 2], [1], [], [2], [1, 2], [1, 2]];
  const lines = seqs.map((run, minute) =>
    run.length > 0 ? run.map((seq) => `${iso(minute, seq)} ${reply(seq)}`) : iso(minute),
  );
  expect((await importLogText(toLog(lines))).imported).toMatchObject({ heard: 10, lost: 4 });
});

test('a silent run of ping -D is placed between its neighbours', async () => {
  const stamp = (line: string, minute: number, i: number) =>
    /icmp_seq/.test(line) ? `[${START / 1000 + 60 * minute + i - 1}.004000] ${line}` : line;
  const { trial } = await importLogText(
    eachRun((lines, minute) => lines.map((line, i) => stamp(line, minute, i))),
  );
  expect(listLostHeartbeatRows(trial.observations[0]!)).toEqual([
    [5, 120_004],
    [6, 121_004],
  ]);
});

test('whole seconds on one long run add no jitter, but show a stall', async () => {
  const seconds = [0, 1, 2, 3, 30, 31];
  const lines = seconds.map((second, i) => `${iso(0, second)} ${reply(i + 1)}`);
  const { trial } = await importLogText(toLog(lines), { interval: 1000 });
  expect(listArrivedHeartbeatRows(trial.observations[0]!).map(([, sent]) => sent)).toEqual(
    seconds.map((second) => 1000 * second),
  );
});

test.each([
  ['no seconds', (second: number) => iso(Math.floor((second + 30) / 60)).slice(0, -3)],
  [
    'a 12-hour clock',
    (second: number) => (second < 30 ? `12:59:${30 + second}` : `01:00:${two(second - 30)}`),
  ],
  ['a clock that is set back', (second: number) => iso(0, second < 30 ? second : second - 3)],
  ['a second that rounding skips', (second: number) => iso(0, second < 30 ? second - 1 : second)],
])('times with %s do not distort the gaps of one run', async (_, time) => {
  const seqs = Array.from({ length: 59 }, (_, i) => i + 1).filter((seq) => seq < 20 || seq > 24);
  const { imported } = await importLogText(toLog(seqs.map((seq) => `${time(seq)} ${reply(seq)}`)));
  expect(imported).toMatchObject({ heard: 54, lost: 5 });
  expect(imported.silences.map(({ length }) => Math.round(length / 1000)).slice(0, 2)).toEqual([6, 1]);
});

test('a host is named by its summary, or by the failed lookup of its name', async () => {
  const summary = (minute: number, host: string) =>
    `${iso(minute)} ${host} 2 packets transmitted, 2 received, 0% packet loss`;
  const lookup = (minute: number) => `${iso(minute)} ping: db3: Name or service not known`;
  const { trial } = await importLogText(
    toLog([0, 1].map((minute) => [summary(minute, 'db1'), summary(minute, 'db2'), lookup(minute)])),
  );
  expect(trial.observations.map(({ link, lost }) => [link.from, lost.seq.length])).toEqual([
    ['db1', 0],
    ['db2', 0],
    ['db3', 4],
  ]);
});

test('runs without times are refused with a line, or joined with --interval', async () => {
  const log = eachRun((lines) => lines);
  await expect(importLogText(log)).rejects.toMatchObject({
    where: 'x.log:8',
    message: expect.stringContaining('PING 10.0.0.1'),
  });
  expect((await importLogText(log, { interval: 1000 })).imported).toMatchObject({
    heard: 6,
    lost: 2,
    duration: 7004,
  });
});

test('text before the lines of ping is reported, and stops the import if it varies', async () => {
  const prefixed = (prefix: (minute: number) => string) =>
    eachRun((lines, minute) => [date(minute), ...lines.map((line) => `${prefix(minute)} ${line}`)]);
  const { imported, said } = await importLogText(prefixed((minute) => `pi ping[${minute}]:`));
  expect(imported).toMatchObject({ heard: 6, lost: 2 });
  expect(said).toContainEqual(expect.stringMatching(/ignored the text .* line 2: pi ping\[0\]: PING/));
  await expect(importLogText(prefixed((minute) => `eth${minute % 2}`))).rejects.toMatchObject({
    where: 'x.log:10',
  });
});

test('a failure that fits no host stops the import', async () => {
  const both = (minute: number) => [date(minute), ...run(2), ...run(2, '10.0.0.2')];
  await expect(
    importLogText(toLog([both(0), date(1), 'ping: connect: Network is unreachable', both(2)])),
  ).rejects.toMatchObject({ code: 'unread-input', where: 'x.log:17' });
});

const WINDOWS_REPLY = 'Reply from 10.0.0.1: bytes=32 time=4ms TTL=64';

test('Windows: a time before each line, as PowerShell writes it', async () => {
  const lines = [
    '',
    'Pinging 10.0.0.1 with 32 bytes of data:',
    WINDOWS_REPLY,
    WINDOWS_REPLY,
    'Request timed out.',
    WINDOWS_REPLY,
  ];
  const seconds = [0, 0, 0, 1, 6, 7];
  const { imported } = await importLogText(
    toLog(lines.map((line, i) => `3/4/2026 10:00:0${seconds[i]} AM - ${line}`)),
  );
  expect(imported).toMatchObject({ heard: 3, lost: 1, duration: 7004 });
});

test('Windows: repeated runs below the date and time of cmd', async () => {
  const runs = RECEIVED.map((received, minute) => [
    `Wed 03/04/2026 10:0${minute}:00.00`,
    'Pinging db1 [10.0.0.1] with 32 bytes of data:',
    ...Array(2).fill(received > 0 ? WINDOWS_REPLY : 'Request timed out.'),
    'Ping statistics for 10.0.0.1:',
    `    Packets: Sent = 2, Received = ${received}, Lost = ${2 - received} (${100 - 50 * received}% loss),`,
    'Approximate round trip times in milli-seconds:',
    '    Minimum = 4ms, Maximum = 4ms, Average = 4ms',
  ]);
  const { imported } = await importLogText(toLog(runs));
  expect(imported).toMatchObject({ heard: 6, lost: 2, links: 1 });
  expect(imported.silences[0]).toMatchObject({ peer: 'db1', length: 119_000 });
});

test('Windows: summaries alone count as replies only with a line of round trips', async () => {
  const runs = RECEIVED.map((received, minute) => [
    date(minute),
    'Ping statistics for 10.0.0.1:',
    '    Packets: Sent = 2, Received = 2, Lost = 0 (0% loss),',
    ...(received > 0 ? ['    Minimum = 4ms, Maximum = 4ms, Average = 4ms'] : []),
  ]);
  expect((await importLogText(toLog(runs))).imported).toMatchObject({ heard: 6, lost: 2, links: 1 });
});

test('Windows: a timeout among the replies of two hosts stops the import', async () => {
  const lines = [WINDOWS_REPLY, WINDOWS_REPLY.replace('.1:', '.2:'), WINDOWS_REPLY, 'Request timed out.'];
  await expect(importLogText(toLog(lines.map((line, i) => `${iso(i)} ${line}`)))).rejects.toMatchObject({
    code: 'unread-input',
    where: 'x.log:4',
  });
});

const HEADER = 'PING 10.0.0.1 (10.0.0.1) 56(84) bytes of data.';
const summary = (sent: number, received: number) =>
  `${sent} packets transmitted, ${received} received, 0% packet loss, time ${1000 * (sent - 1)}ms`;
const untimed = (seqs: number[], last: string) => toLog([HEADER, seqs.map((seq) => reply(seq)), last]);
const unreachable = (seq: number) => `From 10.0.0.9 icmp_seq=${seq} Destination Host Unreachable`;
const pending = (seq: number) => `no answer yet for icmp_seq=${seq}`;
const timed = (last: string) =>
  toLog([`${iso(0)} ${HEADER}`, [1, 2, 3, 4].map((seq) => `${iso(0, seq)} ${reply(seq)}`), last]);

test.each([
  ['its own, with losses at the end', timed(`${iso(0, 19)} ${summary(9, 4)}`), 4, 5],
  ['of a later run', timed(`${iso(50)} ${summary(9, 9)}`), 13, 0],
  ['of a later run with as many replies', timed(`${iso(50)} ${summary(9, 4)}`), 8, 5],
  ['of a shorter run', timed(`${iso(0, 9)} ${summary(2, 0)}`), 4, 2],
  ['with replies that are missing at the end', untimed([1, 2, 4], summary(9, 8)), 8, 1],
  ['with replies that are missing in the middle', untimed([1, 2, 8, 9], summary(9, 9)), 9, 0],
  ['of a run whose start is cut off', toLog([[6, 7, 9].map((seq) => reply(seq)), summary(9, 8)]), 3, 1],
  ['of a shorter run without losses or a time', untimed([1, 2, 3, 4], summary(2, 2)), 4, 0],
  ['that denies a listed loss', toLog([HEADER, reply(1), unreachable(2), reply(3), summary(9, 9)]), 2, 1],
  ['after a late reply', toLog([HEADER, reply(1), pending(2), reply(2), reply(3), summary(9, 9)]), 9, 0],
  [
    'of a run without its replies, one of them late',
    timed(`${iso(0, 4)} ${summary(4, 4)}`) +
      toLog([HEADER, pending(2), summary(9, 9)].map((line) => `${iso(50)} ${line}`)),
    13,
    0,
  ],
])('a summary invents no loss and drops none: %s', async (_, log, heard, lost) => {
  const { imported } = await importLogText(log);
  expect(imported).toMatchObject({ heard, lost });
});

test('gives the replies that only the summary counts to no request that is listed as lost', async () => {
  const lines = [HEADER, reply(1), unreachable(2), reply(3), reply(8), reply(9), summary(9, 8)];
  const { imported, trial } = await importLogText(toLog(lines));
  expect(imported).toMatchObject({ heard: 8, lost: 1 });
  expect([...trial.observations[0]!.lost.seq]).toEqual([2]);
});

test('refuses the losses of a summary that fits no run and has no time', async () => {
  await expect(importLogText(untimed([1, 2, 3, 4], summary(9, 0)))).rejects.toMatchObject({
    code: 'unread-input',
  });
});
