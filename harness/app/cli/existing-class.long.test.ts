/** Runs the guide's wrapper around a class that reads the clock. */
import { readFileSync } from 'node:fs';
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
  const guide = readFileSync(join(packageRoot(), 'docs/detectors.md'), 'utf8');
  const cwd = createTestFolder();
  writeTestFiles(cwd, {
    'wrapped.ts': /## Wrap an existing class.*?```ts\n(.*?)```/s.exec(guide)[1],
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
