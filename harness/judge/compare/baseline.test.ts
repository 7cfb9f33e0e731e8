import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { buildComparisonSide } from '../../dev/testing/comparisons.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { SAMPLE_RESULT_WITH_CHECKS } from '../../dev/testing/results.ts';
import {
  attachBaselineValues,
  isBaselineFile,
  readBaseline,
  rejectNonBaselineOverwrite,
  updateBaseline,
} from './baseline.ts';
import { resultToComparisonSide } from './result.ts';

const rows = { 'b y=1': { falsePositives: [[1]] }, 'a y=1': { falsePositives: [[0]] } };

test('unchanged results give the same bytes, in whatever order they come', () => {
  const file = join(createTestFolder(), 'kept', 'flatline-baseline.json');
  expect(updateBaseline(file, buildComparisonSide(rows))).toEqual({ figures: 2, changed: 2 });
  const before = readFileSync(file, 'utf8');
  const other = buildComparisonSide({ 'a y=1': rows['a y=1'], 'b y=1': rows['b y=1'] });
  expect(updateBaseline(file, other)).toEqual({ figures: 2, changed: 0 });
  expect(readFileSync(file, 'utf8')).toBe(before);
  expect(isBaselineFile(file)).toBe(true);
});

test('replaces only scenarios that the run contains', () => {
  const file = join(createTestFolder(), 'flatline-baseline.json');
  updateBaseline(file, buildComparisonSide(rows));
  updateBaseline(file, buildComparisonSide(rows, { name: 'second' }));
  updateBaseline(file, buildComparisonSide({ 'a y=1': {} }));
  const { scenarios, baselineFor } = readBaseline(file);
  expect(scenarios.map(({ name, rows: all }) => [name, all.length])).toEqual([
    ['second', 2],
    ['test', 1],
  ]);
  expect(baselineFor('second', 'b y=1', 'false_positives')).toEqual({ value: 1 });
  expect(baselineFor('test', 'b y=1', 'false_positives')).toBe(undefined);
});

test('refuses to save an empty baseline', () => {
  const file = join(createTestFolder(), 'flatline-baseline.json');
  expect(() => updateBaseline(file, buildComparisonSide({}))).toThrow(/a baseline would be empty/);
  expect(existsSync(file)).toBe(false);
});

test('rejects an invalid result, and a file that is not a baseline', () => {
  const file = join(createTestFolder(), 'flatline-baseline.json');
  const update = (): unknown =>
    updateBaseline(file, { ...buildComparisonSide(rows), invalid: ['test: delivery missed'] });
  expect(update).toThrow(/an invalid result cannot be a baseline: a: test: delivery missed/);
  expect(() => readBaseline(file)).toThrow(
    expect.objectContaining({ code: 'file-not-found', fix: expect.stringContaining('--update-baseline') }),
  );
  writeFileSync(file, '{"schema":"flatline-result/3"}');
  expect(() => readBaseline(file)).toThrow(/its schema is flatline-result\/3/);
  expect(isBaselineFile(file)).toBe(false);
});

test.each([
  ['null', /it has no schema/],
  ['{"schema":"flatline-baseline/0","scenarios":[]}', /its schema is flatline-baseline\/0/],
  ['{"schema":"flatline-baseline/1"}', /the baseline is damaged: scenarios: expected array/],
  ['{"schema":"flatline-baseline/1","scenarios":[{"name":"a"}]}', /scenarios\[0\]\.seed: expected number/],
  ['{"schema":"flatline-bas', /cannot read the baseline/],
])('names the file of a baseline that holds %j, and replaces it on update', (text, says) => {
  const file = join(createTestFolder(), 'flatline-baseline.json');
  writeFileSync(file, text);
  expect(() => readBaseline(file)).toThrow(says);
  expect(() => readBaseline(file)).toThrow(
    expect.objectContaining({
      exit: 64,
      where: file,
      fix: expect.stringMatching(/--update-baseline/),
    }),
  );
  rejectNonBaselineOverwrite(file);
  expect(updateBaseline(file, buildComparisonSide(rows))).toEqual({
    figures: 2,
    changed: 2,
    unread: expect.stringMatching(says.source.split(':')[0]!),
  });
  expect(readBaseline(file).scenarios.length).toBe(1);
  expect(updateBaseline(file, buildComparisonSide(rows))).toEqual({ figures: 2, changed: 0 });
});

test('never overwrites a file that is not a baseline', () => {
  const folder = createTestFolder();
  const file = join(folder, 'mine.yaml');
  writeFileSync(file, 'description: mine\n');
  mkdirSync(join(folder, 'flatline-baseline.json'));
  for (const path of [file, join(folder, 'flatline-baseline.json')]) {
    expect(() => rejectNonBaselineOverwrite(path)).toThrow(
      expect.objectContaining({ code: 'file-exists', where: path }),
    );
    expect(() => updateBaseline(path, buildComparisonSide(rows))).toThrow(
      expect.objectContaining({ where: path }),
    );
  }
  expect(readFileSync(file, 'utf8')).toBe('description: mine\n');
  rejectNonBaselineOverwrite(join(folder, 'none.json'));
  writeFileSync(join(folder, 'nightly.json'), '<<<<<<< ours\n{"schema": "flatline-baseline/1"}');
  rejectNonBaselineOverwrite(join(folder, 'nightly.json'));
});

test('rejects an incomplete run as a baseline', () => {
  const file = join(createTestFolder(), 'flatline-baseline.json');
  const shard = resultToComparisonSide(
    { ...SAMPLE_RESULT_WITH_CHECKS, shard: { index: 1, count: 2 } },
    'part',
    'run',
  );
  expect(() => updateBaseline(file, { ...shard, invalid: [] })).toThrow(/cannot be a baseline: a shard/);
  const [scenario] = SAMPLE_RESULT_WITH_CHECKS.scenarios;
  const cutShort = { why: 'a limit', planned: 4, completed: 2 } as never;
  const cut = resultToComparisonSide(
    { ...SAMPLE_RESULT_WITH_CHECKS, scenarios: [{ ...scenario!, cutShort }] },
    'part',
    'run',
  );
  expect(() => updateBaseline(file, { ...cut, invalid: [] })).toThrow(/cannot be a baseline: .* ended early/);
});

test('adds the earlier figure to checks of an unchanged scenario', () => {
  const file = join(createTestFolder(), 'flatline-baseline.json');
  const [scenario] = SAMPLE_RESULT_WITH_CHECKS.scenarios;
  const limit = { ...scenario!.checks[0]!.measured!, metric: 'detection_time_p99' };
  const { baseline: _, ...check } = { ...scenario!.checks[0]!, measured: limit };
  const now = { ...SAMPLE_RESULT_WITH_CHECKS, scenarios: [{ ...scenario!, checks: [check] }] };
  updateBaseline(file, resultToComparisonSide(now, 'before', 'run'));
  const baselines = (given: typeof now) =>
    attachBaselineValues(given, readBaseline(file)).scenarios[0]!.checks.map(
      ({ baseline }) => baseline?.value,
    );
  expect(baselines(now)).toEqual([290]);
  const inPhase = { ...check, phase: 'crashes', measured: { ...limit, metric: 'detection_time_p50' } };
  const figures = { detection_time_p50: { value: 123 } };
  const rows = scenario!.rows.map((row) => ({ ...row, phases: [{ phase: 'crashes', metrics: figures }] }));
  const phased = { ...now, scenarios: [{ ...scenario!, rows, checks: [inPhase] }] };
  updateBaseline(file, resultToComparisonSide(phased, 'before', 'run'));
  expect(baselines(phased)).toEqual([123]);
  updateBaseline(file, resultToComparisonSide(now, 'before', 'run'));
  const simulated = { ...now.scenarios[0]!, cluster: 'simulated' as const };
  expect(baselines({ ...now, scenarios: [simulated] })).toEqual([undefined]);
  const other = { ...now.scenarios[0]!, content: { phases: 'others' } };
  expect(baselines({ ...now, scenarios: [other] })).toEqual([undefined]);
  const truth = { paused: 'trust', partitioned: 'suspect' } as const;
  const allowed = { ...now.scenarios[0]!, truth, content: { ...now.scenarios[0]!.content, truth: 'other' } };
  expect(baselines({ ...now, scenarios: [allowed] })).toEqual([290]);
  const rate = { ...check, measured: { ...limit, metric: 'false_positive_rate' } };
  expect(baselines({ ...now, scenarios: [{ ...now.scenarios[0]!, checks: [rate] }] })).toEqual([
    expect.any(Number),
  ]);
  expect(baselines({ ...now, scenarios: [{ ...allowed, checks: [rate] }] })).toEqual([undefined]);
});

test('an update drops the entries of another revision, and keeps the others', () => {
  const file = join(createTestFolder(), 'flatline-baseline.json');
  const save = (fields) => updateBaseline(file, buildComparisonSide({ fixed: {} }, fields));
  save({ name: 'current' });
  save({ name: 'old', revision: 1 });
  expect(save({ name: 'new' }).outdated).toEqual(['old']);
  expect(readBaseline(file).scenarios.map(({ name }) => name)).toEqual(['current', 'new']);
});
