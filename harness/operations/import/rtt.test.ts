import { describe, expect, test } from 'vitest';
import {
  countGapsOverTimeout,
  importLogText,
  listArrivedHeartbeatRows,
  listLostHeartbeatRows,
} from '../../dev/testing/logs.ts';

const from = 'rtt';
/** A log with round trips of 60 ms, and one round trip of five seconds. */
const OUTAGE = `${[...Array.from({ length: 20 }, () => 60), 5000, ...Array.from({ length: 20 }, () => 60)].join('\n')}\n`;

describe('time-faithful', () => {
  test('a heartbeat arrives with the next response', async () => {
    const { trace, trial } = await importLogText('50\n200\n20\n60\n', { from });
    // Responses arrive at 50, 250, 270 and 330 ms. The minimum delay is the 5th percentile, 20 ms.
    expect(listArrivedHeartbeatRows(trial.observations[0]!)).toEqual([
      [0, 0, 50],
      [1, 100, 250],
      [2, 200, 250],
      [3, 300, 330],
    ]);
    expect(trace.about).toMatchObject({ interval: 100, sendTimes: 'scheduled' });
  });

  test('a heartbeat sent just before a response still takes the minimum delay', async () => {
    const { trial } = await importLogText('99\n3\n98\n98\n98\n98\n', { from, interval: 100 });
    // This heartbeat is sent 2 ms before the response at 102 ms.
    expect(listArrivedHeartbeatRows(trial.observations[0]!)[1]).toEqual([1, 100, 103]);
  });

  test('an outage keeps its length', async () => {
    const { trial, said } = await importLogText(OUTAGE, { from });
    const [observation] = trial.observations;
    expect(countGapsOverTimeout(1000, observation!)).toBe(1);
    expect(Math.max(...listArrivedHeartbeatRows(observation!).map(([, sent, at]) => at! - sent!))).toBe(5000);
    expect(listLostHeartbeatRows(observation!)).toEqual([]);
    expect(said).toEqual([]);
  });
});

test('one-per-heartbeat shortens an outage to one late heartbeat, with a warning', async () => {
  const { trace, trial, said } = await importLogText(OUTAGE, { from, conversion: 'one-per-heartbeat' });
  const [observation] = trial.observations;
  expect(observation!.heard.at).toHaveLength(41);
  expect(countGapsOverTimeout(1000, observation!)).toBe(0);
  expect(listArrivedHeartbeatRows(observation!).at(-1)).toEqual([20, 2000, 7000]);
  expect(said).toEqual([expect.stringMatching(/^warning: one-per-heartbeat: /)]);
  expect(trace.about.origin).toMatch(/one-per-heartbeat: /);
});

test.each([
  ['a negative time', '5\n-1\n', 'invalid-file', 'x.log:2'],
  ['text instead of a time', '5\nabc\n', 'invalid-file', 'x.log:2'],
  ['a log without round trips', '\n', 'not-enough-data', 'x.log'],
  ['a log of many months', '5e9\n5000000001\n', 'too-large', 'x.log:2'],
])('rejects %s', async (_, text, code, where) => {
  await expect(importLogText(text, { from })).rejects.toMatchObject({ code, where });
});

test('time-faithful keeps the duration of the recording', async () => {
  const { imported } = await importLogText(OUTAGE, { from });
  // The round trips take 40 · 60 + 5000 = 7400 ms. The last heartbeat is sent at 7300 ms and takes the
  // minimum delay.
  expect(imported).toMatchObject({ heard: 74, lost: 0, duration: 7300 + 60 });
});
