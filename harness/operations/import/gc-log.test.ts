import { expect, test } from 'vitest';
import { countGapsOverTimeout, importLogText, listArrivedHeartbeatRows } from '../../dev/testing/logs.ts';

/** A GC log with a pause of 250 ms at 0.15 s, and a pause of 1 ms at 1 s. */
const CLASSIC = `0.150: [GC 0.150: [ParNew: 8064K->0K(8128K), 0.2400000 secs] 8064K->840K(131008K), 0.2500000 secs]
0.500: [CMS-concurrent-mark: 0.250/0.300 secs]
1.000: [Full GC 1.000: [CMS: 1K->1K(2K), 0.0001 secs] 1K->1K(2K), 0.0010000 secs] [Times: user=0.01 sys=0.00, real=2.00 secs]
`;

test('sends delayed heartbeats at the end of a pause, and records pauses as stalls of the sender', async () => {
  const { trial, said } = await importLogText(CLASSIC);
  expect(said).toEqual(['recognized as gc-log']);
  expect(listArrivedHeartbeatRows(trial.observations[0]!)).toEqual([
    [0, 0, 1],
    [1, 100, 101],
    [2, 400, 401],
    [3, 400, 401],
    // This heartbeat is due exactly at the end of the pause.
    [4, 400, 401],
    [5, 500, 501],
    [6, 600, 601],
    [7, 700, 701],
    [8, 800, 801],
    [9, 900, 901],
    [10, 1001, 1002],
  ]);
  expect(trial.truth).toEqual([
    { cause: 'stall', node: 'sender', from: 150, until: 400 },
    { cause: 'stall', node: 'sender', from: 1000, until: 1001 },
  ]);
});

test('with --stalled skip, sends only the newest delayed heartbeat', async () => {
  const { trial } = await importLogText(CLASSIC, { stalled: 'skip', delay: 5, peer: 'jvm' });
  expect(listArrivedHeartbeatRows(trial.observations[0]!).slice(0, 4)).toEqual([
    [0, 0, 5],
    [1, 100, 105],
    [3, 400, 405],
    [4, 400, 405],
  ]);
  expect(trial.truth[0]!.node).toBe('jvm');
});

test.each([
  [
    'with dates and decimal commas',
    '2010-02-26T08:31:51.990+0000: 0,150: [GC 0,150: [A: 1K->0K(2K), 0,2 secs] 1K->1K(2K), 0,25 secs]\n',
  ],
  [
    'interrupted by other messages',
    '0.150: [Full GC 0.150: [CMS0.300: [CMS-concurrent-mark: 0.6/0.6 secs]\n (concurrent mode failure): 1K->1K(2K), 0.2 secs] 1K->1K(2K), 0.25 secs]\n',
  ],
  [
    'of G1, without its concurrent phases',
    '0.100: [GC concurrent-mark-end, 0.5 secs]\n0.150: [GC pause (young), 0.25 secs]\n   [Parallel Time: 3.0 ms]\n',
  ],
  [
    'in unified logs, stamped at their end',
    '[0.010s][info][gc] Using G1\n[0.150s][info][gc,start    ] GC(0) Pause Young (Normal)\n[0.400s][info][gc          ] GC(0) Pause Young (Normal) (G1 Evacuation Pause) 24M->4M(256M) 250.000ms\n[0.5s][info][gc] GC(1) Concurrent Mark Cycle 90.1ms\n',
  ],
  [
    'with an uptime in milliseconds, behind the time of a container',
    '2024-01-01T10:00:00.010123456Z stdout F [10ms][gc] Using G1\n2024-01-01T10:00:00.400123456Z stdout F [400ms][gc] GC(0) Pause Full 4M->4M(256M) 250.000ms\n',
  ],
  [
    'that are safepoints of Java 8, which are longer than their collections',
    '0.300: [GC (Allocation Failure)  1K->1K(2K), 0.0500000 secs]\n0.400: Total time for which application threads were stopped: 0.2500000 seconds, Stopping threads took: 0.2000000 seconds\n',
  ],
  [
    'of ZGC',
    '[0.010s] GC(0) Y: Concurrent Mark 1.5ms\n[0.400s] GC(0) Y: Pause Mark Start (Major) 250.000ms\n',
  ],
  [
    'in unified logs with dates and milliseconds',
    '[2024-01-01T10:00:00.000+0000][400ms] GC(0) Pause Full (System.gc()) 4M->4M(256M) 250.000ms\n',
  ],
])('reads pauses %s', async (_, text) => {
  const { trial, said } = await importLogText(text);
  expect(said).toEqual(['recognized as gc-log']);
  expect(trial.truth).toEqual([{ cause: 'stall', node: 'sender', from: 150, until: 400 }]);
});

test('ignores a pause that is cut off, with a warning', async () => {
  const { trial, said } = await importLogText(`${CLASSIC}2.000: [GC 2.000: [ParNew: 8064K`);
  expect(trial.truth).toHaveLength(2);
  expect(said.at(-1)).toMatch(/^warning: .*truncated/);
});

/**
 * This line and the next ones are as Java 17 writes them with `-Xlog:gc*,safepoint:file=gc.log:time,uptime`.
 */
const START = '[2026-12-01T08:00:00.004+0000][0.004s] Using G1\n';
const COLLECTION =
  '[2026-12-01T08:00:00.400+0000][0.400s] GC(0) Pause Young (Normal) 24M->4M(96M) 50.000ms\n';
const SAFEPOINT =
  '[2026-12-01T08:00:00.402+0000][0.402s] Safepoint "G1CollectForAllocation", Time since last: 569825101 ns, Reaching safepoint: 200000000 ns, Cleanup: 0 ns, At safepoint: 52000000 ns, Total: 252000000 ns\n';

test.each([
  ['of Java 17', SAFEPOINT],
  ['of Java 25', SAFEPOINT.replace('\n', ', Threads: 0 runnable, 10 total\n')],
  [
    'of Java 11',
    '[0.402s][info][safepoint] Total time for which application threads were stopped: 0.2520000 seconds, Stopping threads took: 0.2000000 seconds\n',
  ],
  ['and the collections within them', COLLECTION + SAFEPOINT],
])('reads safepoints %s', async (_, text) => {
  const { trial, said } = await importLogText(text);
  expect(said).toEqual(['recognized as gc-log']);
  expect(trial.truth).toEqual([{ cause: 'stall', node: 'sender', from: 150, until: 402 }]);
});

test('finds the silence that a pause causes, and its date', async () => {
  const { trace, imported } = await importLogText(START + COLLECTION + SAFEPOINT);
  expect(trace.about.startedAt).toBe(Date.UTC(2026, 11, 1, 8));
  expect(imported.silences[0]).toEqual({ peer: 'sender', from: 101, length: 302 });
});

test('reads logs that have dates, but no uptimes', async () => {
  const { trace, trial } = await importLogText(
    (START + COLLECTION).replaceAll(/\[[\d.]+s\]/g, '[30369][info]'),
  );
  expect(trace.about.startedAt).toBe(Date.UTC(2026, 11, 1, 8, 0, 0, 4));
  expect(trial.truth).toEqual([{ cause: 'stall', node: 'sender', from: 346, until: 396 }]);
  expect(listArrivedHeartbeatRows(trial.observations[0]!)).toEqual([
    [0, 0, 1],
    [1, 100, 101],
    [2, 200, 201],
    [3, 300, 301],
  ]);
});

test.each([
  [
    'Java 8',
    '2026-12-01T08:00:00.004+0000: [GC (Allocation Failure)  1K->1K(2K), 0.0000000 secs]\n2026-12-01T08:00:00.350+0000: [Full GC (Ergonomics) 2026-12-01T08:00:00.351+0000: [A: 1K->1K(2K)] 1K->1K(2K), 0.0500000 secs]\n2026-12-01T08:00:00.400+0000: Total time for which application threads were stopped: 0.0500000 seconds\n',
  ],
  [
    'later ones, in milliseconds since 1970',
    `[${Date.UTC(2026, 11, 1, 8, 0, 0, 4)}ms] Using G1\n[${Date.UTC(2026, 11, 1, 8, 0, 0, 400)}ms] GC(0) Pause Full 4M->4M(96M) 50.000ms\n`,
  ],
])('dates alone are enough for %s', async (_, text) => {
  const { trace, trial } = await importLogText(text);
  expect(trace.about.startedAt).toBe(Date.UTC(2026, 11, 1, 8, 0, 0, 4));
  expect(trial.truth.at(-1)).toEqual({ cause: 'stall', node: 'sender', from: 346, until: 396 });
});

test('a log that continues another one starts with its first line', async () => {
  const { trace, trial } = await importLogText(
    '[2026-12-01T08:00:00.000+0000][86400.000s] GC(7) Concurrent Mark Cycle\n[2026-12-01T08:00:00.250+0000][86400.250s] GC(8) Pause Full 4M->4M(96M) 100.000ms\n',
  );
  expect(trace.about.startedAt).toBe(Date.UTC(2026, 11, 1, 8));
  expect(trial.truth).toEqual([{ cause: 'stall', node: 'sender', from: 150, until: 250 }]);
  expect(listArrivedHeartbeatRows(trial.observations[0]!).map(([, sentAt]) => sentAt)).toEqual([0, 100, 250]);
});

test('joins pauses that overlap because of rounding', async () => {
  const { trial } = await importLogText(
    '0.100: [GC 1K->1K(2K), 0.0506 secs]\n0.150: [GC 1K->1K(2K), 0.0100 secs]\n',
  );
  expect(trial.truth.map(({ from, until }) => [from, until])).toEqual([[100, 160]]);
});

test.each([
  ['a log without pauses', 'another message\n', 'not-enough-data', 'x.log'],
  ['pauses without a time', '[gc] GC(0) Pause Full 4M->4M(256M) 250.000ms\n', 'not-enough-data', 'x.log'],
  [
    'times that go back',
    '2.000: [GC 1K->1K(2K), 0.1 secs]\n1.000: [GC 1K->1K(2K), 0.1 secs]\n',
    'invalid-file',
    'x.log:2',
  ],
  [
    'a log of many months',
    '1.000: [GC 1K->1K(2K), 0.1 secs]\n20000000.000: [GC 1K->1K(2K), 0.1 secs]\n',
    'too-large',
    'x.log:2',
  ],
  ['a pause without a duration', '2.000: [GC 1K->1K(2K)]\n', 'invalid-file', 'x.log:1'],
])('rejects %s', async (_, text, code, where) => {
  await expect(importLogText(text, { from: 'gc-log' })).rejects.toMatchObject({ code, where });
});

test('reads every pause of a CMS cycle of Java 5, and none of its concurrent phases', async () => {
  const { trial } = await importLogText(`1.000: [GC [1 CMS-initial-mark: 60K(90K)] 70K(99K), 0.0020000 secs]
1.002: [CMS-concurrent-mark-start]
1.400: [CMS-concurrent-mark: 0.390/0.398 secs]
1.500: [GC[YG occupancy: 4 K (9 K)]1.500: [Rescan (parallel) , 0.0100000 secs]1.510: [weak refs processing, 0.0010000 secs] [1 CMS-remark: 60K(90K)] 64K(99K), 0.0120000 secs]
1.600: [CMS-concurrent-sweep: 0.080/0.088 secs]
2.050: [Full GC 2.050: [CMS (concurrent mode failure): 89K->50K(90K), 0.9400000 secs] 98K->50K(99K), [CMS Perm : 9K->8K(10K)], 0.9600000 secs]
`);
  expect(trial.truth.map(({ from, until }) => [from, until])).toEqual([
    [1000, 1002],
    [1500, 1512],
    [2050, 3010],
  ]);
  // The gap is longer than the pause, because it starts with the heartbeat at 2000 ms.
  expect([
    countGapsOverTimeout(1009, trial.observations[0]!),
    countGapsOverTimeout(1010, trial.observations[0]!),
  ]).toEqual([1, 0]);
});
