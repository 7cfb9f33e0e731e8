/** Runs the guide's wrapper around a class that reads the clock. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { packageRoot } from '../../base/util/host.ts';
import {
  flatline,
  JSON_REPORTER_ONLY_FLAGS,
  readLatestResult,
  spawnFlatline,
} from '../../dev/testing/cli.ts';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';

function createProject() {
  const guide = readFileSync(join(packageRoot(), 'docs/reference/plugins.md'), 'utf8');
  const cwd = createTestFolder();
  writeTestFiles(cwd, {
    'wrapped.ts': /### Levels.*?```ts\n(.*?)```/s.exec(guide)[1],
    'failure-detector.ts': `export class FailureDetector {
      last = Date.now();
      heartbeat() { this.last = Date.now(); }
      isAvailable() { return Date.now() - this.last < 2500; }
    }`,
    'lossy.yaml': `heartbeat: { interval: 1s }
duration: 10m
trials: 4
faults: [{ fault: loss, rate: 10% }, { fault: crash, node: n1, at: 9m }]`,
  });
  return cwd;
}

test('it scores like the same timeout without a clock', async () => {
  const cwd = createProject();
  const args = 'run lossy.yaml --simulate --jobs 2 --out out -d ./wrapped.ts fixed:timeout=2500ms'.split(' ');
  await flatline([...args, ...JSON_REPORTER_ONLY_FLAGS], { cwd });
  const [wrapped, fixed] = readLatestResult(cwd).scenarios[0].rows.map(({ figures }) => figures);
  expect(fixed.falsePositives).toBeGreaterThan(30);
  expect(wrapped).toMatchObject({ falsePositives: fixed.falsePositives, unnoticed: 0 });
  expect(Math.abs(wrapped.mean - fixed.mean)).toBeLessThan(1);
});

test('it follows the contract in a new process, which loads the rules during its import', async () => {
  const { exitCode, stdout } = await spawnFlatline(
    ['detectors', 'check', './wrapped.ts', '--allow-unbounded-memory'],
    { cwd: createProject() },
  );
  expect(exitCode, stdout).toBe(0);
});

test('a class that reads Temporal.Now gets the trial’s time too', async () => {
  const cwd = createProject();
  writeTestFiles(cwd, {
    'failure-detector.ts': `export class FailureDetector {
      heartbeat() { this.last = Temporal.Now.instant().epochMilliseconds; }
      isAvailable() { return Temporal.Now.instant().epochMilliseconds - this.last < 2500; }
    }`,
  });
  const { stdout } = await spawnFlatline(
    ['detectors', 'check', './wrapped.ts', '--like', 'fixed:timeout=2500ms', '--json'],
    { cwd },
  );
  expect(JSON.parse(stdout)).toMatchObject([{ like: { verdict: 'alike' } }]);
});

test.each(['SIGINT', 'SIGTERM'])(
  '%s ends the check of a class that hangs, and prints what was judged',
  async (signal) => {
    const cwd = createProject();
    writeTestFiles(cwd, {
      'failure-detector.ts': `import { writeFileSync } from 'node:fs';
    export class FailureDetector {
      count = 0;
      heartbeat() {
        this.last = performance.now();
        if (++this.count < 2000) return;
        writeFileSync('hanging', '');
        for (;;);
      }
      isAvailable() { return performance.now() - this.last < 2500; }
    }`,
    });
    const check = spawnFlatline(['detectors', 'check', './wrapped.ts'], { cwd });
    await expect.poll(() => existsSync(join(cwd, 'hanging')), { timeout: 60_000 }).toBe(true);
    check.kill(signal);
    const { exitCode, stdout } = await check;
    expect(stdout).toContain('14 of 24 rules hold');
    expect(stdout).toContain('10 rules not judged, because the check was interrupted');
    expect(exitCode).toBe(130);
  },
);

test.for([
  ['computes', 'for (;;);'],
  ['waits', 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);'],
])('SIGTERM ends a run whose detector %s forever in the main thread', async ([, block]) => {
  const cwd = createProject();
  writeTestFiles(cwd, {
    'blocking.mjs': `import { writeFileSync } from 'node:fs';
    import { defineDetector } from 'flatline';
    const heartbeat = () => {
      writeFileSync('hanging', '');
      ${block}
    };
    export default defineDetector({ create: () => ({ heartbeat }) });`,
  });
  const run = spawnFlatline(['run', 'crash', '-d', './blocking.mjs', '--simulate'], { cwd });
  await expect.poll(() => existsSync(join(cwd, 'hanging')), { timeout: 60_000 }).toBe(true);
  run.kill('SIGTERM');
  expect(await run).toMatchObject({
    exitCode: 130,
    stderr: 'error: interrupted before a result was available [interrupted]',
  });
});
