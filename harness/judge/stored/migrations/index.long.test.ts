import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Row } from '../../../base/result/row.ts';
import type { Result, ScenarioResult } from '../../../base/result.ts';
import { KITS_FOLDER } from '../../../dev/compatibility/kits.ts';
import { SAMPLE_RUN_RESULT } from '../../../dev/testing/results.ts';
import { run } from '../../../index.ts';
import { findChangedScenarioFields } from '../../compare/pairs.ts';
import { poolCurves } from '../../scoring/curves/pool.ts';
import { groupScenarios } from '../../scoring/totals/summary.ts';
import { canMigrate, migrate } from './index.ts';

const withoutRevision = (key, value) => (key === 'revision' ? undefined : value);
const read = (text) => JSON.parse(JSON.stringify(migrate(JSON.parse(text))), withoutRevision);
const readKitFile = (path) => JSON.parse(readFileSync(join(KITS_FOLDER, path), 'utf8'));

function migrateScenario(fields) {
  const scenarios = [{ ...SAMPLE_RUN_RESULT.scenarios[0], ...fields }];
  return migrate({ ...SAMPLE_RUN_RESULT, schema: 'flatline-result/7', scenarios }).scenarios[0];
}

test('a baseline is no old result', () => {
  expect(canMigrate('flatline-baseline/1', 'flatline-baseline/2')).toBe(true);
  expect(canMigrate('flatline-baseline/1', 'flatline-result/8')).toBe(false);
});

function withoutWireTraffic(key: string, value: unknown): unknown {
  return key === 'traffic' && 'wireBytes' in Object(value) ? undefined : value;
}

/** Converts a result to the JSON that flatline 0.1 would have stored. */
function asVersion6(given: Result): string {
  const rowsOf = <T extends { readonly rows: readonly Row[] }>(group: T) => ({
    ...group,
    ...('warnings' in group && {
      warnings: (group as unknown as ScenarioResult).warnings.map(({ candidate: _, ...warning }) => warning),
    }),
    rows: group.rows.map(({ figures: _, detectionTimes: __, ...row }) => row),
  });
  return JSON.stringify({
    ...given,
    schema: 'flatline-result/6',
    scenarios: given.scenarios.map(rowsOf),
    pooled: given.pooled.map(rowsOf),
  });
}

test('adds to a result of version 6 what a new one has, except traffic on the wire and the tolerated pause', async () => {
  const runs = await Promise.all([
    run({
      scenario: ['lossy-link', 'partition-drop'],
      detectors: ['fixed:timeout=200ms', 'phi'],
      simulate: true,
    }),
    run({ scenario: ['one-crash', 'crash'], patterns: ['swim', 'ring'], simulate: true, trials: 2 }),
  ]);
  for (const { json } of runs) {
    expect(read(asVersion6(json))).toEqual(
      JSON.parse(
        JSON.stringify(json, (key, value) =>
          key === 'toleratedPause' ? undefined : withoutRevision(key, value),
        ),
        withoutWireTraffic,
      ),
    );
  }
});

test('headlines of 0.2.0 left out what came while a link was silent', async () => {
  const { json } = await run({
    scenario: 'bursty-loss',
    detectors: ['fixed:timeout=300ms', 'fixed:timeout=1s'],
    simulate: '30m',
  });
  const old = <T extends { readonly rows: readonly Row[] }>(group: T): T => ({
    ...group,
    rows: group.rows.map(
      ({ figures: { perHour: _, observedTime: __, excused: ___, mean: ____, ...figures }, ...row }) => ({
        ...row,
        figures: { ...figures, falsePositives: figures.falsePositives - figures.suspectedWhileCut },
      }),
    ) as unknown as Row[],
  });
  const stored = JSON.stringify({ ...json, schema: 'flatline-result/7', scenarios: json.scenarios.map(old) });
  expect(read(stored)).toEqual(JSON.parse(JSON.stringify(json), withoutRevision));
});

test('a pooled row of 0.3.0 with two upper bounds gets one', async () => {
  const { json } = await run({
    scenario: ['crash', 'gc-pause'],
    detectors: ['fixed:timeout=5s'],
    simulate: true,
  });
  const pooled = json.pooled.map((group) => ({
    ...group,
    rows: group.rows.map((row) => ({
      ...row,
      figures: { ...row.figures, perHour: { value: 0, low: 0, high: 0.24 } },
    })),
  }));
  const migrated = read(JSON.stringify({ ...json, schema: 'flatline-result/7', pooled }));
  expect(migrated.pooled[0]!.rows[0]!.figures.perHour.high).toBeGreaterThan(10);
  expect(migrated).toEqual(JSON.parse(JSON.stringify(json), withoutRevision));
});

test('a baseline of 0.10 has its heartbeat size, and unknown faults only where they were hashed wrongly', () => {
  const [outages, spikes] = migrate(readKitFile('0.10.0/baseline.json')).scenarios;
  expect(spikes).toMatchObject({ name: 'wan-spikes', subject: 'detector', revision: 10, heartbeatBytes: 64 });
  const withOtherFaults = (entry) => ({
    ...entry,
    content: { ...entry.content, phases: '0123', warmup: '4567' },
  });
  expect(findChangedScenarioFields(spikes, withOtherFaults(spikes))).toEqual(['warmup']);
  expect(findChangedScenarioFields(outages, withOtherFaults(outages)).sort()).toEqual(['phases', 'warmup']);
});

test('the curve of a fit of 0.8 keeps its points', () => {
  const stored = readKitFile('0.8.0/runs/fitted/result.json');
  const [{ label, outcome }] = stored.scenarios[0].fit.settings;
  const { scenarios } = migrate(stored);
  expect(scenarios[0].fit.settings[0].outcome).not.toHaveProperty('curve');
  const curve = poolCurves(groupScenarios(scenarios)[0]).find(
    (found) => found.configurations[0].label === label,
  );
  const expected = outcome.curve.toSorted((a, b) => a.mean - b.mean);
  expect(expected.length).toBeGreaterThan(1);
  expect(curve.points).toMatchObject(
    expected.map(({ margin, mean, perHour }) => ({
      value: margin.replace(`${curve.param}=`, ''),
      mean: expect.closeTo(mean),
      perHour: { value: expect.closeTo(perHour.value), high: expect.closeTo(perHour.high) },
    })),
  );
});

test.for([
  ['push:interval=50ms', ['fixed timeout=1s', 'phi'], [['push', 50]]],
  [
    'push:interval=50ms|250ms',
    ['push+fixed interval=50ms timeout=1s', 'push+fixed interval=250ms timeout=1s'],
    [
      ['push', 50],
      ['push', 250],
    ],
  ],
  [
    'swim, ring:successors=2',
    ['swim', 'ring successors=2'],
    [
      ['swim', 100],
      ['ring', 100],
    ],
  ],
])('the protocols %s are read from the labels', ([pattern, labels, expected]) => {
  const rows = labels.map((label) => ({ ...SAMPLE_RUN_RESULT.scenarios[0].rows[0], label }));
  const { patterns } = migrateScenario({ pattern, nodes: 10, interval: 100, rows });
  expect(patterns.map(({ name, interval }) => [name, interval])).toEqual(expected);
});

test('a scenario of a connection system is marked, and gets the prerequisites of its name', () => {
  expect(migrateScenario({ name: 'frozen', cluster: 'real' })).toMatchObject({
    testsConnections: true,
    buildsOn: ['idle', 'silent'],
  });
  expect(migrateScenario({ name: 'frozen', cluster: 'real', buildsOn: [] }).buildsOn).toEqual([]);
});

test('a live repeat of 0.3 gets its observed times, and claims no agreement', () => {
  const [sample] = SAMPLE_RUN_RESULT.scenarios;
  const [{ label, figures }] = sample.rows;
  const counts = { typical: 250, falsePositives: 26 };
  const { findings } = migrate({
    ...SAMPLE_RUN_RESULT,
    schema: 'flatline-result/7',
    scenarios: [sample, { ...sample, repeats: sample.id, invalid: [] }],
    findings: [{ kind: 'repeated live', settings: [{ candidate: label, simulated: counts, live: counts }] }],
  });
  const exposed = { ...counts, observedTime: figures.observedTime, crashes: figures.crashes };
  expect(findings).toMatchObject([
    { budget: 1, settings: [{ simulated: exposed, live: exposed, agreement: 'no interval' }] },
  ]);
});
