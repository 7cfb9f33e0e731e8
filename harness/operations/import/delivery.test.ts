import { expect, test } from 'vitest';
import { countGapsOverTimeout, importLogText, listArrivedHeartbeatRows } from '../../dev/testing/logs.ts';

const from = 'delivery';

test('a heartbeat takes the first free delivery, in order', async () => {
  const { trace, trial } = await importLogText('5\n5\n100\n350\n350\n351\n600\n', { from });
  expect(listArrivedHeartbeatRows(trial.observations[0]!)).toEqual([
    [0, 0, 5],
    // The second delivery at 5 ms is unused. The heartbeat sent at 100 ms is delivered at once.
    [1, 100, 100],
    [2, 200, 350],
    [3, 300, 350],
    // No heartbeat is waiting for the delivery at 351 ms.
    [4, 400, 600],
  ]);
  expect(trial.observations[0]!.lost.seq).toHaveLength(0);
  expect(trace.about).toMatchObject({ interval: 100, sendTimes: 'scheduled' });
});

test('several deliveries at the same time deliver several heartbeats', async () => {
  const { trial } = await importLogText('250\n250\n250\n250\n', { from, interval: 50 });
  expect([...trial.observations[0]!.heard.at]).toEqual([250, 250, 250, 250]);
});

test.each([
  ['times that go back', '5\n4\n', 'invalid-file', 'x.log:2'],
  ['two times on a line', '5 6\n', 'invalid-file', 'x.log:1'],
  ['a log without deliveries', '\n', 'not-enough-data', 'x.log'],
])('rejects %s', async (_, text, code, where) => {
  await expect(importLogText(text, { from })).rejects.toMatchObject({ code, where });
});

test('an outage of the link is one gap of its length, and the queue drains afterwards', async () => {
  const { trial } = await importLogText('0\n100\n1600\n1601\n1601\n1650\n', { from, interval: 500 });
  const [observation] = trial.observations;
  // No heartbeat is waiting at 100 ms. The heartbeats sent at 500, 1000 and 1500 ms are delivered together.
  expect([...observation!.heard.at]).toEqual([0, 1600, 1601, 1601]);
  expect([countGapsOverTimeout(1599, observation!), countGapsOverTimeout(1600, observation!)]).toEqual([
    1, 0,
  ]);
});
