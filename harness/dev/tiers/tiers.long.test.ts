/** Tests the set-up of Vitest with real Vitest processes. */
import { existsSync, readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { hasProcFiles } from '../../base/platform/proc.ts';
import { packageRoot } from '../../base/util/host.ts';
import { findSurvivingProcesses } from '../testing/processes.ts';
import { createTestFolder, writeTestFiles } from '../testing/projects.ts';
import { LONG_LANES, NIGHTLY_LANES, QUICK_LANES, runLanes } from './lanes.ts';
import { toRepositoryPath } from './results.ts';

const root = packageRoot();

test.skipIf(!existsSync(join(root, '.git')))(
  'each test file belongs to exactly one project, and each project to a tier',
  async () => {
    const { stdout } = await execa('vitest', ['list', '--filesOnly', '--json'], {
      cwd: root,
      preferLocal: true,
    });
    const listed = JSON.parse(stdout);
    const files = await execa('git', ['ls-files', '-co', '--exclude-standard', '*.test.ts'], {
      cwd: root,
      lines: true,
    });
    expect(listed.map(({ file }) => toRepositoryPath(file)).sort()).toEqual(
      files.stdout.filter((path) => existsSync(join(root, path))).sort(),
    );

    const inTiers = [QUICK_LANES, LONG_LANES, NIGHTLY_LANES].flatMap((lanes) => Object.values(lanes).flat());
    expect([...new Set(listed.map(({ projectName }) => projectName))].sort()).toEqual(
      ['lint', ...inTiers].sort(),
    );
  },
);

test('the results count a failed test, a failed hook and a file that does not load', async () => {
  const cwd = createTestFolder();
  const results = createTestFolder();
  symlinkSync(join(root, 'node_modules'), join(cwd, 'node_modules'));
  const vitest = "import { beforeAll, describe, expect, test } from 'vitest';";
  writeTestFiles(cwd, {
    'vitest.config.mjs': `import { keepTestResults } from '${join(import.meta.dirname, 'results.ts')}';
      export default { plugins: [keepTestResults()] };`,
    'a.test.js': `${vitest} test('good', () => {}); test.skip('later'); test('bad', () => expect(1).toBe(2));`,
    'b.test.js': `${vitest} describe('suite', () => { beforeAll(() => { throw new Error('no'); }); test('x', () => {}); });`,
    'c.test.js': "throw new Error('cannot load');",
  });
  const env = { FLATLINE_TEST_RESULTS: results };
  await execa('vitest', ['run', '--reporter=dot'], { cwd, env, preferLocal: true, reject: false });
  const saved = readdirSync(results).map((name) => JSON.parse(readFileSync(join(results, name), 'utf8')));
  expect(saved).toMatchObject([
    {
      passed: 1,
      skipped: 1,
      failures: [{ name: 'bad', message: expect.stringContaining('expected 1 to be 2') }],
    },
    { passed: 0, failures: [{ name: 'suite' }] },
    { passed: 0, failures: [{ name: '', message: expect.stringContaining('cannot load') }] },
  ]);
});

test.skipIf(!hasProcFiles())('stopping a tier ends a busy worker and its child process', async () => {
  const cwd = createTestFolder();
  const startedFile = join(cwd, 'started.json');
  symlinkSync(join(root, 'node_modules'), join(cwd, 'node_modules'));
  writeTestFiles(cwd, {
    'vitest.config.mjs': "export default { test: { name: 'busy' } };",
    'a.test.js': `import { spawn } from 'node:child_process';
      import { writeFileSync } from 'node:fs';
      const child = spawn(process.execPath, ['-e', 'setTimeout(() => {}, 60_000)']);
      const started = [{ pid: process.pid, command: 'worker' }, { pid: child.pid, command: 'child' }];
      writeFileSync(${JSON.stringify(startedFile)}, JSON.stringify(started));
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 60_000);`,
  });
  const readStarted = () => JSON.parse(readFileSync(startedFile, 'utf8'));
  const controller = new AbortController();
  const hasPassed = runLanes(
    { exclusive: ['busy'], realTime: [], compute: [] },
    { args: [`--root=${cwd}`], stop: controller.signal },
  );
  await expect.poll(readStarted).toHaveLength(2);

  controller.abort();

  expect(await findSurvivingProcesses(readStarted(), 15_000)).toEqual([]);
  expect(await hasPassed).toBe(false);
});
