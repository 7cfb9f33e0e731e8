import { expect, test } from 'vitest';
import { importLogText } from '../../dev/testing/logs.ts';
import { generatePatroniLog } from '../../dev/testing/patroni-log.ts';
import { heartbeatLogImportFormats } from './heartbeats.ts';

const importLines = (text: string) => importLogText(text, { formats: heartbeatLogImportFormats });

/** Each case is a made-up log with three heartbeats, in the wording of the system. */
test.each([
  [
    'patroni',
    `2026-12-01 08:00:00,100 INFO: no action. I am (pg-1), the leader with the lock
2026-12-01 08:00:10,100 INFO: no action. I am (pg-1), the leader with the lock
2026-12-01 08:00:20,100 INFO: no action. I am (pg-1), a secondary, and following a leader (pg-2)`,
    ['pg-1', 10_000],
  ],
  [
    'kubernetes',
    `I1201 08:00:00.100000       1 leaderelection.go:300] "Successfully renewed lease" lock="app/operator"
I1201 08:00:02.100000       1 leaderelection.go:300] "Successfully renewed lease" lock="app/operator"
I1201 08:00:04.100000       1 leaderelection.go:300] "Successfully renewed lease" lock="app/operator"`,
    ['app/operator', 2000],
  ],
  [
    'kafka',
    `2026-12-01 08:00:00.100 DEBUG [Consumer clientId=shop-1, groupId=orders] Received successful Heartbeat response
2026-12-01 08:00:03.100 DEBUG [Consumer clientId=shop-1, groupId=orders] Received successful Heartbeat response
2026-12-01 08:00:06.100 DEBUG [Consumer clientId=shop-1, groupId=orders] Received successful Heartbeat response`,
    ['shop-1', 3000],
  ],
  [
    'hazelcast',
    `{"@timestamp":"2026-12-01T08:00:00.1+00:00","message":"[10.0.0.1]:5701 [dev] [4.2] Received heartbeat from Member [10.0.0.2]:5701 - 088c43df (now: 2026-12-01 08:00:00.1, timestamp: 2026-12-01 08:00:00.0)"}
{"@timestamp":"2026-12-01T08:00:05.1+00:00","message":"[10.0.0.1]:5701 [dev] [4.2] Received heartbeat from Member [10.0.0.2]:5701 - 088c43df (now: 2026-12-01 08:00:05.1, timestamp: 2026-12-01 08:00:05.0)"}
{"@timestamp":"2026-12-01T08:00:10.1+00:00","message":"[10.0.0.1]:5701 [dev] [4.2] Received heartbeat from Member [10.0.0.2]:5701 - 088c43df (now: 2026-12-01 08:00:10.1, timestamp: 2026-12-01 08:00:10.0)"}`,
    ['[10.0.0.2]:5701', 5000],
  ],
])('the log of %s is a recording', async (name, log, [sender, interval]) => {
  const { trace, trial, said } = await importLines(log);
  expect(said[0]).toBe(`recognized as ${name}`);
  const [observation] = trial.observations;
  expect([observation!.link.from, trace.about.interval]).toEqual([sender, interval]);
  expect(Array.from(observation!.heard.at)).toEqual([0, interval, 2 * Number(interval)]);
});

const HOUR = 3_600_000;

test('a restart is no silence, and a failover is one', async () => {
  const log = generatePatroniLog({
    seed: 1,
    start: '2026-12-01T00:00:00Z',
    length: 5 * HOUR,
    late: [{ at: HOUR, needed: 8000 }],
    restarts: [{ at: 2 * HOUR, away: 95_000 }],
    failover: { at: 3 * HOUR, lasted: 45_000 },
  });
  const { trial, trace } = await importLines([...log].join(''));
  const gaps = trial.observations.map(({ heard: { at } }) =>
    Array.from(at.subarray(1), (time, i) => Math.round((time - at[i]!) / 1000)).filter((gap) => gap > 11),
  );
  expect(gaps).toEqual([[18], [50]]);
  expect(new Date(trace.about.startedAt!).toISOString()).toMatch(/^2026-12-01T00:00:00/);
});

test('what grep left out is no silence', async () => {
  const lines = ['01 08:00:00', '01 08:00:10', '05 08:00:00', '05 08:00:10'].map(
    (time) => `2026-12-${time} INFO: no action. I am (pg-1), the leader with the lock`,
  );
  const { imported, trial } = await importLines([...lines.slice(0, 2), '--', ...lines.slice(2)].join('\n'));
  expect(trial.observations.map(({ heard }) => heard.at.length)).toEqual([2, 2]);
  expect(imported.silences[0]!.length).toBe(10_000);
});

test('clocks that change in spring and autumn are no silence in their time zone', async () => {
  const line = (time: string): string => `${time} INFO: no action. I am (pg-1), the leader with the lock\n`;
  const spring = ['2026-03-29 01:59:40', '2026-03-29 01:59:50', '2026-03-29 03:00:00', '2026-03-29 03:00:10'];
  const autumn = ['2026-10-25 02:59:40', '2026-10-25 02:59:50', '2026-10-25 02:00:00', '2026-10-25 02:00:10'];
  for (const times of [spring, autumn]) {
    const { trial } = await importLogText(times.map(line).join(''), {
      formats: heartbeatLogImportFormats,
      timeZone: 'Europe/Berlin',
    });
    expect(Array.from(trial.observations[0]!.heard.at)).toEqual([0, 10_000, 20_000, 30_000]);
  }
});

test('a verdict that was not understood stops the import, unless it is accepted', async () => {
  const log = `2026-12-01 08:00:00,100 INFO: no action. I am (pg-1), the leader with the lock
2026-12-01 08:00:10,100 INFO: no action. I am (pg-1), the leader with the lock
2026-12-01 08:00:15,100 ERROR: Session expired
2026-12-01 08:00:20,100 INFO: no action. I am (pg-1), the leader with the lock`;
  await expect(importLines(log)).rejects.toMatchObject({ code: 'unread-input', where: 'x.log:3' });
  const { said } = await importLogText(log, { formats: heartbeatLogImportFormats, ignoreUnread: true });
  expect(said).toContainEqual(expect.stringMatching(/^warning: .*x\.log:3/));
});
