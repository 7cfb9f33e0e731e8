/** Checks that the error message for a file fits on a screen, however many errors the file has. */
import { expect, test } from 'vitest';
import { flatline } from '../../dev/testing/cli.ts';
import { keepOverheadMeasurement } from '../../dev/testing/overhead.ts';
import { createTestFolder, SMALL_TEST_SCENARIO, writeTestFiles } from '../../dev/testing/projects.ts';

keepOverheadMeasurement();

const many = <T>(count: number, create: (i: number) => T): T[] =>
  Array.from({ length: count }, (_, i) => create(i));

function runIn(files: Record<string, unknown>, args: readonly string[]) {
  const cwd = createTestFolder();
  writeTestFiles(cwd, files);
  return flatline(args, { cwd });
}

const faults = (fault: object) => ({ duration: '10s', faults: many(2000, () => fault) });

test.each([
  ['unknown nodes', faults({ fault: 'crash', node: 'n9' }), /^"n9"/, 1990, []],
  ['misspelt keys', faults({ fault: 'loss', rate: '1%', fro: '1s' }), /^"fro"/, 1990, []],
  // A check that compared every pair of crashes would exceed the test's timeout.
  [
    'crashes at the same time',
    faults({ fault: 'crash', node: 'n1', at: '1s' }),
    /^\{"fault"/,
    1990,
    [expect.stringMatching(/^ {2}fix: move the crash/)],
  ],
  [
    'unknown keys of one map',
    { duration: '10s', ...Object.fromEntries(many(2000, (i) => [`key${i}`, 1])) },
    /^"key\d"/,
    1990,
    [],
  ],
])('%s on one line give ten problems and a count', async (_, scenario, marked, more, fixes) => {
  const { exitCode, stderr } = await runIn({ 'a.json': scenario }, ['validate', './a.json']);
  expect(exitCode).toBe(64);
  const lines = stderr.trimEnd().split('\n');
  expect(lines.slice(10 * 3)).toEqual([expect.stringContaining(` ${more} `), ...fixes]);
  for (let i = 0; i < 30; i += 3) {
    const quoted = lines[i + 1]!;
    const mark = lines[i + 2]!;
    expect(quoted.length).toBeLessThanOrEqual('  1 | ……'.length + 100);
    expect(quoted.slice(mark.indexOf('^'))).toMatch(marked);
  }
});

test('a long value is not quoted in full', async () => {
  const { stderr } = await runIn(
    { 'a.json': { ...SMALL_TEST_SCENARIO, ['x'.repeat(1000)]: 1, trials: 'y'.repeat(100_000) } },
    ['validate', './a.json'],
  );
  expect(stderr).toContain('trials');
  expect(stderr.length).toBeLessThan(5000);
});

const projects = (count: number, project: object, rest = {}) => ({
  'flatline.config.json': { projects: many(count, (i) => ({ name: `p${i}`, ...project })), ...rest },
});

test('500 wrong projects give ten problems and a count', async () => {
  const { exitCode, stderr } = await runIn(projects(500, { scenaros: ['crash'] }), ['run']);
  expect(exitCode).toBe(64);
  expect(stderr.match(/^ +\| +\^$/gm)).toHaveLength(10);
  expect(stderr.length).toBeLessThan(4000);
});

test('of 500 projects, only some are offered', async () => {
  const { stderr } = await runIn(projects(500, { scenarios: ['crash'] }), ['run', '--project', 'nothing']);
  expect(stderr).toMatch(/ p59 and 440 more$/m);
});

test('validate shows the error of a shared file once, and ten of many files', async () => {
  const broken = { duration: 'soon' };
  const shared = await runIn({ ...projects(30, { scenarios: ['./a.json'] }), 'a.json': broken }, [
    'validate',
  ]);
  expect(shared.stderr.match(/^error/gm)).toHaveLength(1);
  const files = Object.fromEntries(many(30, (i) => [`s${i}.json`, broken]));
  const { exitCode, stderr, stdout } = await runIn(files, ['validate', './*.json', '--json']);
  expect([exitCode, stderr.match(/^error/gm)!.length, JSON.parse(stdout).length]).toEqual([64, 10, 30]);
});

test('what 30 projects have in common is said once, with names', async () => {
  const project = { scenarios: ['./a.json'], cluster: 'simulated', detectors: ['fixed:timeout=1s'] };
  const files = projects(30, { ...project, trials: 20, thresholds: { query_accuracy: '> 99.99%' } });
  const folder = { ...files, 'a.json': SMALL_TEST_SCENARIO };
  const { stderr } = await runIn(folder, ['run', '--list']);
  const { stdout } = await runIn(folder, ['run', '--reporter', 'terminal', '--verbose']);
  expect(stderr.match(/^warning: /gm)).toHaveLength(1);
  expect(stderr).toMatch(/at: .* and 27 more$/m);
  const said = stdout.replace(/\s+/g, ' ');
  expect(said.match(/had no false positives/g)).toHaveLength(1);
  expect(said).toContain('p1, p2 and 27 more');
  expect(said.match(/fixed 1s +[\d.]+ s /g)).toHaveLength(10);
  expect(said.match(/[\d.]+ k?B [\d.]+ [nµ]s Memory and CPU time are/g)).toHaveLength(1);
});

test.each(['', '- crash'])('a configuration %j is not taken for a scenario', async (text) => {
  const { stderr } = await runIn({ 'e.yaml': text }, ['run', '--config', 'e.yaml']);
  expect(stderr).toContain('"projects:');
});
