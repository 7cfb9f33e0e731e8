import { expect, test } from 'vitest';
import { buildFailoverTables, findClientsWithLongerDowntime } from './failovers.ts';

const outage = (time, forgotten = 0) => ({ time, end: 'took over', forgotten });
const resultWith = (failovers, truth = { paused: 'trust', partitioned: 'suspect' }) =>
  ({ scenarios: [{ invalid: [], truth, rows: [{ label: 'redis-sentinel', failovers }] }] }) as never;

test('each kind of fault has a row of its own', () => {
  const [table] = buildFailoverTables(
    resultWith([
      { kind: 'killed', outage: outage(3300), noticed: 2100, leader: { node: 'n2', after: 3200 } },
      { kind: 'killed', outage: outage(3100), noticed: 2000, leader: { node: 'n2', after: 3000 } },
      { kind: 'isolated', outage: outage(0, 30_400), noticed: 2100 },
      // This failover is not scored, because another node was still starting when the fault hit.
      { kind: 'killed', outage: outage(9000), early: true },
    ]),
  );
  expect(table!.rows.map(({ cells }) => cells.map(({ text }) => text))).toEqual([
    ['a crash', '2', '2.00 s', '3.00 s', '3.10 s', '–'],
    ['a partition', '1', '2.10 s', '–', 'none', '30.4 s'],
  ]);
});

test('a client that still hung from an earlier fault has no figure, rather than no downtime', () => {
  const hung = { patience: 900_000, ...outage(0), duringOutage: true };
  const blocked = { patience: 900_000, ...outage(256_000), end: 'open' };
  const [table] = buildFailoverTables(
    resultWith([
      { kind: 'silent', downtime: outage(12_900), outage: outage(30_100), patient: [blocked] },
      { kind: 'stopped', downtime: outage(0), outage: outage(700), patient: [hung] },
    ]),
  );
  expect(table!.rows.map(({ cells }) => cells.map(({ text }) => text))).toEqual([
    ['a host failure', '1', '12.9 s', '30.1 s', 'over 256 s'],
    ['a graceful shutdown', '1', 'none', '0.70 s', 'not measured'],
  ]);
});

test('a suspicion after a pause or a partition is marked as wrong, unless the scenario allows it', () => {
  const failovers = [
    { kind: 'silent', node: 'n2', noticed: 660 },
    { kind: 'paused', node: 'n2', noticed: 420 },
    { kind: 'paused', node: 'n3' },
    { kind: 'paused', node: 'n4', noticed: 420, early: true },
    { kind: 'isolated', node: 'n2', noticed: 500 },
  ];
  const cellsWith = (truth) =>
    buildFailoverTables(resultWith(failovers, truth))[0]!.rows.map(({ cells }) =>
      cells.map(({ text }) => text),
    );
  expect(cellsWith({ paused: 'trust', partitioned: 'suspect' })).toEqual([
    ['a host failure', '1', '–', '0.66 s'],
    ['a process pause', '2', '1 of 2', '0.42 s'],
    ['a partition', '1', '–', '0.50 s'],
  ]);
  expect(cellsWith({ paused: 'suspect', partitioned: 'trust' }).map((cells) => cells[2])).toEqual([
    '–',
    '–',
    '1 of 1',
  ]);
});

test('a single kind needs no table', () => {
  expect(buildFailoverTables(resultWith([{ kind: 'killed', outage: outage(3300) }]))).toEqual([]);
});

test('a client with a longer request timeout is named only if its downtime was clearly longer', () => {
  const after = (typical) =>
    findClientsWithLongerDowntime({
      kind: 'silent',
      faults: 1,
      noticed: null,
      led: null,
      unreplaced: 0,
      forgotten: 0,
      writes: { failed: [1500], unended: [] },
      patient: [{ patience: 5000, typical }],
    });
  expect([after(1600).length, after(5100).length]).toEqual([0, 1]);
});

test('a lease has a new owner, and other faults without any figure get no row', () => {
  const failovers = [{ kind: 'killed', leader: { node: 'n2', after: 3200 } }, { kind: 'other' }];
  const rows = [{ label: 'lease', failovers, leadership: { hasStore: true } }];
  const [table] = buildFailoverTables({ scenarios: [{ invalid: [], truth: {}, rows }] } as never);
  expect(table!.columns.map(({ head }) => head)).toEqual(['after', 'faults', 'new owner p50']);
  expect(table!.rows.map(({ cells }) => cells[0]!.text)).toEqual(['a crash']);
});
