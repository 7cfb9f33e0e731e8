import { expect, test } from 'vitest';
import { importLogText, listArrivedHeartbeatRows, listLostHeartbeatRows } from '../../../dev/testing/logs.ts';

const interval = 500;

test.each([
  ['count,pings\n0,34\n1,43.5\n2,\n4,31\n', {}],
  ['rtt_ms,#,\n34,0,\n43.5,1,\n,2,\n31,4,\n', {}],
  ['Pings of Monday\n\nseq;RTT (s)\n0;0,034\n1;0,0435\n2;timeout\n4;0,031\n', {}],
  ['n\tlatency\n0\t34000\n1\t43500\n2\t-1\n4\t31000\n', { unit: 'us' }],
])('%j is sent on schedule, and loses its failed and its missing probe', async (text, options) => {
  const { trial } = await importLogText(text, { interval, ...options });
  const [observation] = trial.observations;
  expect(listArrivedHeartbeatRows(observation)).toEqual([
    [0, 0, 34],
    [1, 500, 543.5],
    [4, 2000, 2031],
  ]);
  expect(listLostHeartbeatRows(observation)).toEqual([
    [2, 1000],
    [3, 1500],
  ]);
});

test('a probe without a round trip is lost, even if none has one', async () => {
  const { imported } = await importLogText('count,pings\n0,\n1,\n', { interval });
  expect(imported).toMatchObject({ heard: 0, lost: 2 });
});

test('an assumed unit is stated', async () => {
  const { said } = await importLogText('count,pings\n0,34\n1,43\n', { interval });
  expect(said).toContainEqual(expect.stringContaining('as milliseconds'));
});

test.each([
  ['without an interval', 'count,pings\n0,34\n1,43\n', {}, { fix: 'set it with --interval' }],
  ['whose count starts again', 'count,pings\n0,34\n1,43\n0,30\n', { interval }, { where: 'x.log:4' }],
])('a table %s is refused', async (_, text, options, error) => {
  await expect(importLogText(text, options)).rejects.toMatchObject(error);
});
