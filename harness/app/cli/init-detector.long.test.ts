import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { flatline, JSON_REPORTER_ONLY_FLAGS } from '../../dev/testing/cli.ts';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';

async function init(flags, files = {}) {
  const cwd = createTestFolder();
  writeTestFiles(cwd, files);
  const read = (path) => parse(readFileSync(join(cwd, path), 'utf8'));
  return { cwd, read, ...(await flatline(['init', '--no-install', ...flags], { cwd })) };
}

const SLOWER_WITH_AGE = `import { defineDetector } from 'flatline';
  export default defineDetector({ create() {
    let heard = 0;
    return { heartbeat: (at) => at + (++heard > 50_000 ? 9000 : 4500) };
  } });`;

test.each([
  ['gets slower with age', './mine.mjs'],
  ['is slow to trust a new peer', 'missed:misses=3,rise=15'],
])('a detector that %s meets the limits that it gets', async (_, detector) => {
  const { cwd, exitCode } = await init(['-d', detector], { 'mine.mjs': SLOWER_WITH_AGE });
  expect(exitCode).toBe(0);
  const files = ['./scenarios/first.yaml', './scenarios/live/gate.yaml'];
  const run = await flatline(['run', ...files, '--simulate', ...JSON_REPORTER_ONLY_FLAGS], { cwd });
  expect(run.exitCode, run.stdout).toBe(0);
});

test('the limit is twice the measured rate, which is printed', async () => {
  // One heartbeat in 100 is lost, and each loss is a false positive.
  const { read, stderr } = await init(['-d', 'fixed:timeout=1500ms']);
  const [, measured] = /false positives: (\d+) per link-hour/.exec(stderr);
  const [, limit] = /^< (\d+)\/h$/.exec(read('scenarios/first.yaml').thresholds.false_positive_rate);
  expect(Math.abs(measured - 36)).toBeLessThan(8);
  expect(limit / measured).toBeCloseTo(2, 0);
});

test('the situations get their lengths from the timeout', async () => {
  const { cwd } = await init(['-d', 'fixed:timeout=45s', '--interval', '10s']);
  expect(readFileSync(join(cwd, 'flatline.config.ts'), 'utf8')).toContain(
    "situations: { ...production, timeout: '45s' }",
  );
});

test('a flapping detector is refused, and nothing is written', async () => {
  const { cwd, exitCode, stderr } = await init(['-d', 'fixed:timeout=1010ms']);
  expect([exitCode, readdirSync(cwd)]).toEqual([64, []]);
  expect(stderr).toMatch(/has 4\d\d false positives per link-hour/);
});

test('a config file of another format is not hidden', async () => {
  const { cwd, exitCode, stderr } = await init([], { 'flatline.config.yaml': 'projects: []' });
  expect([exitCode, existsSync(join(cwd, 'flatline.config.ts'))]).toEqual([64, false]);
  expect(stderr).toContain('flatline.config.yaml already exists');
});

test('each package of a repository gets a workflow, on the repository’s branch and in its directory', async () => {
  const cwd = createTestFolder();
  await execa('git', ['init', '--initial-branch', 'trunk'], { cwd });
  const packages = ['apps/api', 'services/api', 'services-api', 'team #2: $&'];
  for (const folder of packages) await flatline(['init', '--no-install', '-o', folder], { cwd });
  const folder = join(cwd, '.github/workflows');
  const workflows = readdirSync(folder).map((name) => parse(readFileSync(join(folder, name), 'utf8')));
  expect(new Set(workflows.map(({ defaults }) => defaults.run['working-directory']))).toEqual(
    new Set(packages),
  );
  expect(new Set(workflows.map(({ name }) => name)).size).toBe(packages.length);
  expect(workflows[0].on.push.branches).toEqual(['main', 'master', 'trunk']);
});
