/** Tests that a live run judges a scenario before the next ones have run. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { JSON_REPORTER_ONLY_FLAGS, readLatestResult, spawnFlatline } from '../dev/testing/cli.ts';
import { createTestFolder, writeTestFiles } from '../dev/testing/projects.ts';

const HEALTHY = readFileSync(
  new URL('../dev/testing/subjects/deadline-heartbeat.js', import.meta.url),
  'utf8',
);

/** Nothing is wrong in these scenarios, so no peer is ever suspected. */
function expectSuspicionFor(node: string, duration: string): string {
  const expectations = [{ suspected: { nodes: [node] } }];
  return JSON.stringify({
    description: 'a test',
    warmup: '1s',
    duration,
    trials: 1,
    stretch: false,
    expect: expectations,
  });
}

test.each([
  ['a connection system', 'client', ['--system', './app.mjs:interval=1s,timeout=20s']],
  ['a detector', 'n1', ['-d', 'fixed:timeout=20s', '--jobs', '1']],
])('--bail stops %s after the scenario that failed', async (_, node, subject) => {
  const cwd = createTestFolder();
  writeTestFiles(cwd, {
    'app.mjs': HEALTHY,
    'first.yaml': expectSuspicionFor(node, '1s'),
    // Live detectors are judged after the trial that has already started, and programs at once.
    'second.yaml': expectSuspicionFor(node, node === 'n1' ? '1s' : '1h'),
    'third.yaml': expectSuspicionFor(node, '1h'),
  });
  const flags = ['--bail', '--out', 'out', ...JSON_REPORTER_ONLY_FLAGS];
  const { exitCode, stderr } = await spawnFlatline(
    ['run', './first.yaml', './second.yaml', './third.yaml', ...subject, ...flags],
    { cwd },
  );
  expect(stderr).toMatch(/^FAIL {2}first: /m);
  expect(exitCode).toBe(1);
  expect(readLatestResult(cwd).skipped.map(({ name }) => name)).toEqual(['second', 'third']);
});
