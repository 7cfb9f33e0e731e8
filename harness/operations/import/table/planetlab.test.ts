import { expect, test } from 'vitest';
import { importLogText, listArrivedHeartbeatRows, listLostHeartbeatRows } from '../../../dev/testing/logs.ts';

/**
 * A log of two sites and an observer, each with its own clock. Heartbeat 3 of site 7 arrived before heartbeat
 * 2, and heartbeat 5 was lost.
 */
const LOG = `7 1 10965460869347846 2439202704391108 14
3 9 500000000000000 2439202705000000 8
7 3 10965461069347846 2439202904391108 14
7 2 10965460969347846 2439202905000000 14
3 10 500000100000000 2439202806000000 8
7 4 10965461169347846 2439203004491108 14
7 6 10965461369347846 2439203204391108 14
`;

test('reads a link per site, shifts send times to the clock of the observer, and adds lost heartbeats', async () => {
  const { trace, trial, said } = await importLogText(LOG);
  expect(said).toEqual([
    'recognized as planetlab',
    expect.stringContaining('no heartbeats from 3 in the last'),
  ]);
  expect(trial.observations.map(({ link }) => link.from)).toEqual(['7', '3']);
  expect(listArrivedHeartbeatRows(trial.observations[0]!)).toEqual([
    [1, 0, 0],
    [3, 200, 200],
    [2, 100, 200.609],
    [4, 300, 300.1],
    [6, 500, 500],
  ]);
  expect(listLostHeartbeatRows(trial.observations[0]!)).toEqual([[5, 400]]);
  expect(listArrivedHeartbeatRows(trial.observations[1]!)).toEqual([
    [9, 0.609, 0.609],
    [10, 100.609, 101.609],
  ]);
  expect(listLostHeartbeatRows(trial.observations[1]!)).toEqual([]);
  expect(trace.about).toMatchObject({ interval: 100, sendTimes: 'stamped' });
});

test('reads other layouts with --columns', async () => {
  const { trial } = await importLogText('12 x 0.5 0.6\n13 x 0.7 0.9\n', {
    from: 'planetlab',
    columns: ['seq', '-', 'sent', 'arrived'],
    unit: 's',
    clocks: 'shared',
  });
  expect(listArrivedHeartbeatRows(trial.observations[0]!)).toEqual([
    [12, 0, 100],
    [13, 200, 400],
  ]);
});

const three = ['seq', 'sent', 'arrived'];
test.each([
  ['a missing column', '1 2 3\n', {}, 'invalid-value', 'flag --columns'],
  ['text instead of a time', '1 2 y\n', { columns: three }, 'invalid-file', 'x.log:1'],
  ['text instead of a number', 'x 2 3\n', { columns: three }, 'invalid-file', 'x.log:1'],
  [
    'an arrival before its sending',
    '1 5 3\n',
    { columns: three, unit: 'ms', clocks: 'shared' },
    'invalid-file',
    'x.log:1',
  ],
  ['send times that go back', '1 5 6\n2 4 7\n', { columns: three, unit: 'ms' }, 'invalid-file', 'x.log:2'],
  ['--columns without arrived', '1 5\n', { columns: ['seq', 'sent'] }, 'invalid-file', 'x.log:1'],
  [
    '--columns with an unknown name',
    '1 5 6\n',
    { columns: ['seq', 'sent', 'arived'] },
    'unknown-name',
    'flag --columns',
  ],
  [
    '--columns with a duplicate',
    '1 5 6\n',
    { columns: ['seq', 'seq', 'sent'] },
    'invalid-value',
    'flag --columns',
  ],
  ['--peer if the log names its senders', LOG, { peer: 'n1' }, 'unsupported', 'flag --peer'],
] as const)('rejects %s', async (_, text, options, code, where) => {
  await expect(importLogText(text, { from: 'planetlab', ...options })).rejects.toMatchObject({ code, where });
});
