/**
 * Adds a new metric to the metric table in a copy of the sources, and checks that it appears wherever metrics
 * are used.
 */
import { cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execaNode } from 'execa';
import { expect, test } from 'vitest';
import { packageRoot } from '../../../base/util/host.ts';
import { createTestFolder, SMALL_TEST_SCENARIO, writeTestFiles } from '../../../dev/testing/projects.ts';

const ROW = `
  {
    id: 'slowest_detection',
    label: 'slowest detection',
    unit: 'ms',
    better: 'lower',
    definition: 'The longest detection time in this run.',
    compute: ({ crashes }) => ({ value: crashes.times.detected.times.at(-1) ?? null }),
    // what follows is only for recorded traces
    replayed: ({ detection }) => ({ value: detection.worst }),
  },`;

function sourcesWithRow(): string {
  const copy = createTestFolder();
  for (const name of ['detectors', 'harness', 'reports', 'scenarios', 'package.json', 'tsconfig.json'])
    cpSync(join(packageRoot(), name), join(copy, name), {
      recursive: true,
      filter: (path) => !path.includes('node_modules'),
    });
  symlinkSync(join(packageRoot(), 'node_modules'), join(copy, 'node_modules'));
  const table = join(copy, 'harness/judge/scoring/totals/metrics.ts');
  const start = 'const metrics: readonly MetricDefinition[] = [';
  const text = readFileSync(table, 'utf8');
  expect(text).toContain(start);
  writeFileSync(table, text.replace(start, `${start}${ROW}`));
  return copy;
}

test('one row adds a metric to results, thresholds, comparisons and targets', async () => {
  const copy = sourcesWithRow();
  const cwd = createTestFolder();
  const flatline = async (...args: readonly string[]): Promise<string> => {
    const { stdout, stderr } = await execaNode(join(copy, 'harness/app/cli/bin.ts'), args, {
      cwd,
      nodeOptions: ['--conditions=flatline-source'],
      reject: false,
      stdin: 'ignore',
      timeout: 90_000,
    });
    expect(stdout, stderr).not.toBe('');
    return stdout;
  };
  const scenario = {
    ...SMALL_TEST_SCENARIO,
    phases: [{ name: 'a', for: '20s', faults: [{ fault: 'crash', node: 'n1', every: '5s', for: '2s' }] }],
    thresholds: { slowest_detection: ['< 450ms', { limit: '< 4s', level: 'warn' }] },
  };
  writeTestFiles(cwd, { 'a.yaml': scenario });
  const run = async (timeout: string) => {
    const json = await flatline('run', 'a.yaml', '--simulate', '-d', `fixed:timeout=${timeout}`, '--json');
    writeFileSync(join(cwd, `${timeout}.json`), json);
    return JSON.parse(json).scenarios[0];
  };
  const fast = await run('300ms');
  const slow = await run('600ms');

  const [quick, late] = [fast, slow].map(({ rows }) => rows[0].metrics.slowest_detection.value);
  expect(quick).toBeGreaterThan(200);
  expect(late).toBeGreaterThan(500);
  const verdicts = (of: typeof fast) => of.checks.map(({ verdict }: { verdict: string }) => verdict);
  expect([verdicts(fast), verdicts(slow)]).toEqual([
    ['pass', 'pass'],
    ['fail', 'pass'],
  ]);

  const pair = ['--pair', 'fixed timeout=300ms=fixed timeout=600ms'];
  const compared = JSON.parse(await flatline('compare', '300ms.json', '600ms.json', ...pair, '--json'));
  // The new metric has no confidence interval, so `compare` cannot tell a real difference from chance.
  expect(compared.scenarios[0].rows[0].comparisons).toContainEqual(
    expect.objectContaining({ metric: 'slowest_detection', a: quick, b: late, verdict: 'inconclusive' }),
  );

  await flatline('trace', 'generate', '--count', '5000', '--interval', '100ms', '-o', 'a.fltrace');
  const target = ['--target', 'slowest_detection < 400ms'];
  const tuned = JSON.parse(await flatline('tune', 'a.fltrace', '-d', 'fixed', ...target, '--json'));
  expect(tuned.rows[0].verdicts).toMatchObject([{ target: 'slowest_detection < 400ms', verdict: 'pass' }]);

  const lists = JSON.parse(await flatline('list', '--json'));
  for (const list of ['metrics', 'thresholds', 'targets'])
    expect(lists[list].map(({ name }: { name: string }) => name)).toContain('slowest_detection');
});
