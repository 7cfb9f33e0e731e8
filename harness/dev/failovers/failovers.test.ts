import { join } from 'node:path';
import { expect, test } from 'vitest';
import { systems } from '../../catalogue/systems/index.ts';
import { selectClientWithTimeout, selectFirstClient } from '../../judge/scoring/programs/failovers.ts';
import { createTestFolder } from '../testing/projects.ts';
import { formatEventTimeCell, formatSingleClientCell, formatWriteDowntimeCell } from './cells.ts';
import { extractTrialMeasurements, readFailoverResults, writeFailoverResults } from './data.ts';
import { insertFailoverTables, renderFailoverTables, renderSystemFailoverTable } from './page.ts';
import { FAILOVER_FAULT_KINDS, FAILOVER_SYSTEM_NAMES } from './products.ts';
import { buildScenarioWithFaultKinds, hasEnoughFailoverSamples, planRemainingTrials } from './scenario.ts';

const outage = (time: number, end = 'took over') => ({ time, end, forgotten: 0 });
const fault = (time: number, more = {}) =>
  ({
    trial: 0,
    at: 0,
    kind: 'killed',
    fault: 'crash',
    downtime: outage(time),
    outage: outage(2 * time),
    healed: 9000,
    ...more,
  }) as never;
const trial = (more = {}, peakLoad = 0.5) => ({
  date: '2026-12-24',
  peakLoad,
  failovers: FAILOVER_FAULT_KINDS.map((kind) => fault(1000, { kind, ...more })),
});
const resultsOf = (system: string, trials) => ({ system, programs: ['program 3.4'], setup: 'a', trials });
const fiveTrials = Array.from({ length: 5 }, () => trial());
const duringOutage = { ...outage(0), duringOutage: true };

test('a cell has the median, the range and the number of faults', () => {
  expect(formatWriteDowntimeCell([])).toBe('not measured yet');
  expect(formatWriteDowntimeCell([fault(0), fault(0)])).toBe('under 0.2 s (2)');
  expect(formatWriteDowntimeCell([fault(1500)])).toBe('1.50 s (1)');
  expect(formatWriteDowntimeCell([1000, 0, 3000, 2000].map((time) => fault(time)))).toBe(
    '2.00 s (1.00–3.00, 3 of 4)',
  );
  expect(formatWriteDowntimeCell([fault(0, { downtime: outage(9500, 'healed') })])).toBe('over 9.00 s (1)');
  expect(formatEventTimeCell([fault(0, { noticed: 200 }), fault(0)], ({ noticed }) => noticed)).toBe(
    '0.20 s (1 of 2)',
  );
});

test('lost writes are stated with the length of the partition', () => {
  const losing = (until: number) =>
    fault(0, {
      kind: 'isolated',
      healed: 42_900,
      loss: { from: 0, until, storedBefore: 900, lostBefore: 0 },
    });
  expect(formatWriteDowntimeCell([53_100, 53_500, 53_700].map(losing))).toBe(
    'under 0.2 s (3); **lost all writes during the 42.9 s partition and 10.6 s more (10.2–10.8, 3)**',
  );
  expect(formatWriteDowntimeCell([16_300, 0].map(losing))).toBe(
    'under 0.2 s (2); **lost 16.3 s (1 of 2) of writes in the 42.9 s partition**',
  );
  expect(formatSingleClientCell([losing(53_100)], selectFirstClient)).toBe(
    'no outage (1); **writes were lost**',
  );
});

test('a fault that loses all data is not blamed on the fault before it', () => {
  const crash = fault(1000, { at: 5000, outage: { ...outage(1000), forgotten: 52_000 } });
  const wipe = fault(1000, { at: 58_000 });
  const loss = { lost: 2800, storedBefore: 2800, lostBefore: 2800, from: -58_000, until: -10 };
  const { lostWrites, failovers } = extractTrialMeasurements({
    failovers: [crash, wipe],
    losses: [{ trialNumber: 1, acknowledged: 9000, lost: 2800, fault: { failover: wipe, loss } }],
    metrics: { writes_lost: { value: 2800 } },
  });
  expect(lostWrites).toBe(2800);
  expect(failovers.map((failover) => formatWriteDowntimeCell([{ ...failover, trial: 0 }]))).toEqual([
    '1.00 s (1)',
    '1.00 s (1); **lost all data (1 of 1)**',
  ]);
});

test.each([
  [[0, 7], '7'],
  [[0, null], '0; 1 of 2 trials not checked'],
  [[null, null], 'not checked'],
])('trials that lost %j writes are summed up as "%s"', (counts, text) => {
  const trials = counts.map((value) => ({
    ...trial(),
    ...extractTrialMeasurements({ failovers: trial().failovers, metrics: { writes_lost: { value } } }),
  }));
  expect(renderFailoverTables([resultsOf('etcd', trials)])).toContain(`| 2 | 8 | 0 | 0 | ${text} |`);
});

test('a hung client is bounded by the fault, and its later faults are left out', () => {
  const cell = (...outages: object[]) =>
    formatSingleClientCell(
      outages.map((client) => fault(1000, { patient: [{ patience: 5000, ...client }] })),
      selectClientWithTimeout(5000),
    );
  expect(cell(outage(256_200, 'open'))).toBe('over 9.00 s (1)');
  expect(cell(outage(5000), duringOutage, duringOutage)).toBe('5.00 s (1); 2 left out');
  expect(cell(outage(0))).toBe('no outage (1)');
  expect(cell(duringOutage)).toBe('not measured yet; 1 left out');
});

test('a system is measured until each kind of fault has counted five times', () => {
  const four = fiveTrials.slice(1);
  expect(hasEnoughFailoverSamples(fiveTrials)).toBe(true);
  expect(hasEnoughFailoverSamples(four)).toBe(false);
  expect(hasEnoughFailoverSamples([...four, trial({ early: true })])).toBe(false);
  expect(hasEnoughFailoverSamples([...four, trial({ downtime: duringOutage })])).toBe(false);
});

test('the remaining trials inject only the faults that lack samples', () => {
  expect(planRemainingTrials('etcd', [])).toEqual(Array(5).fill(FAILOVER_FAULT_KINDS));
  expect(planRemainingTrials('pekko', fiveTrials.slice(1))).toEqual([
    ['killed', 'isolated', 'stopped', 'silent'],
  ]);
  const lacking = (count: number) => ({ ...trial(), failovers: trial().failovers.slice(0, -count) });
  expect(planRemainingTrials('etcd', [...fiveTrials.slice(2), lacking(1), lacking(2)])).toEqual([
    ['stopped', 'isolated'],
    ['stopped'],
  ]);
  expect(planRemainingTrials('etcd', fiveTrials)).toEqual([]);
  expect(planRemainingTrials('etcd', Array(12).fill(trial({ early: true })))).toEqual([]);
});

test('a scenario with fewer faults keeps their length and spacing', () => {
  const faults = [
    { fault: 'shutdown', at: '1s', for: '33s' },
    { fault: 'partition', at: '54s', for: '33s' },
  ];
  expect(buildScenarioWithFaultKinds(['stopped', 'isolated'])).toMatchObject({
    phases: [{ for: '94000ms', faults }],
  });
});

test('what is stored comes back, and is all that the page needs', () => {
  const file = join(createTestFolder(), 'failovers.json');
  expect(readFailoverResults(file)).toEqual([]);
  const stored = [
    resultsOf('etcd', [
      trial(),
      trial({}, 1.49),
      trial({ early: true }),
      trial({ downtime: duringOutage }),
      trial({ downtime: duringOutage }),
    ]),
  ];
  writeFailoverResults(file, stored);
  expect(readFailoverResults(file)).toEqual(stored);
  const page = insertFailoverTables(
    'a\n<!-- written by npm run failovers -->\nstale\n<!-- until here -->\nb\n',
    stored,
  );
  expect(page).toMatch(/^a\n[\s\S]*\nb\n$/);
  expect(page).not.toContain('stale');
  expect(page).toContain(`| etcd 3.4 |${' 1.00 s (1.00–1.00, 2) |'.repeat(4)} 1.49 |`);
  expect(page).toContain(
    `| etcd 3.4: a client with a 0.5 s timeout |${' 2.00 s (2.00–2.00, 2) |'.repeat(4)}`,
  );
  expect(page).toContain('| etcd 3.4 | `etcd` | 3 | 2026-12-24 | 9.00 s | 5 | 20 | 4 | 8 |');
  expect(page).toContain(`| NATS JetStream |${' not measured yet |'.repeat(4)} – |`);
});

test.each([1.5, undefined])('a stored trial with the peak load %s is refused', (peakLoad) => {
  const file = join(createTestFolder(), 'failovers.json');
  writeFailoverResults(file, [resultsOf('etcd', [{ ...trial(), peakLoad }])]);
  expect(() => readFailoverResults(file)).toThrow(expect.objectContaining({ code: 'invalid-file' }));
});

test('the empty page states the load limit above its first table', () => {
  const page = renderFailoverTables([]);
  expect(page.slice(0, page.indexOf('|'))).toContain('below 1.5 per core, with at most 2 systems');
  expect(page).not.toMatch(/undefined|NaN|Infinity/);
});

test('the complete page fills every cell, and names no client library', () => {
  const usualClients = FAILOVER_SYSTEM_NAMES.map((name) => systems[name]!.run!.client?.usual);
  const complete = FAILOVER_SYSTEM_NAMES.map((name, i) => {
    const patient = [{ patience: usualClients[i]?.patience, ...outage(5000) }];
    return resultsOf(name, Array(5).fill(trial({ patient, leader: { node: 'n2', after: 700 } })));
  });
  const page = [renderFailoverTables(complete), ...complete.map(renderSystemFailoverTable)].join('\n');
  expect(page).not.toMatch(/not measured|undefined|NaN/);
  expect(page).toContain('MongoDB replica sets 3.4: a client with a 20 s timeout | 5.00 s');
  expect(page).toContain('| new primary elected | 0.70 s');
  expect(page).toContain('| first write acknowledged | 1.00 s');
  expect(usualClients.filter((usual) => usual && page.includes(usual.name))).toEqual([]);
});
