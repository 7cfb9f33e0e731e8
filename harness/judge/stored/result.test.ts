import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Row } from '../../base/result/row.ts';
import type { Result, ScenarioResult } from '../../base/result.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { SAMPLE_RUN_RESULT } from '../../dev/testing/results.ts';
import { run } from '../../index.ts';
import { readStoredResult } from './result.ts';

function folderWith(text: string): string {
  const folder = createTestFolder();
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'result.json'), text);
  return folder;
}

test('reads a result', () => {
  const folder = folderWith(JSON.stringify(SAMPLE_RUN_RESULT));
  expect(readStoredResult(folder, '.')).toMatchObject({ result: { id: SAMPLE_RUN_RESULT.id }, folder });
});

test('an unknown run names the newest outage measurement, which `latest` does not cover', () => {
  const out = createTestFolder();
  const folders = ['2026-12-02T080000', '2026-12-01T080000'].map((date) => join(out, 'outage', date));
  for (const folder of folders) {
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, 'tries.json'), '{}');
  }
  expect(() => readStoredResult('latest', out)).toThrow(
    expect.objectContaining({ fix: expect.stringContaining(`flatline outage is ${folders[0]}`) }),
  );
});

test.each([
  '',
  'null',
  '{}',
  '{"schema":"flatline-result/1"}',
  '{"schema":"constructor"}',
  JSON.stringify({ schema: SAMPLE_RUN_RESULT.schema }),
  '{"schema":"flatline-result/6"}',
  '{"schema":"flatline-result/6","scenarios":[{}]}',
])('rejects a result.json with %j', (text) => {
  const folder = folderWith(text);
  const error = { code: 'invalid-file', where: join(folder, 'result.json') };
  expect(() => readStoredResult(folder, '.')).toThrow(expect.objectContaining(error) as Error);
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
    findings: [],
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
    const folder = folderWith(asVersion6(json));
    expect(readStoredResult(folder, '.').result).toEqual(
      JSON.parse(
        JSON.stringify(json, (key, value) => (key === 'toleratedPause' ? undefined : value)),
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
  const folder = folderWith(JSON.stringify({ ...json, findings: [], scenarios: json.scenarios.map(old) }));
  expect(readStoredResult(folder, '.').result).toEqual(JSON.parse(JSON.stringify(json)));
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
  const { result: read } = readStoredResult(folderWith(JSON.stringify({ ...json, pooled })), '.');
  expect(read.pooled[0]!.rows[0]!.figures.perHour.high).toBeGreaterThan(10);
  expect(read).toEqual(JSON.parse(JSON.stringify(json)));
});
