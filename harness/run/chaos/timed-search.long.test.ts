import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { flatline, readLatestResult } from '../../dev/testing/cli.ts';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';

const HEARTBEAT = readFileSync(new URL('../../dev/testing/subjects/heartbeat.js', import.meta.url), 'utf8');
const OUTPUT = ['--out', 'out', '--reporter', 'csv'];

function readRun(cwd) {
  const read = (path) => readFileSync(join(cwd, 'out', 'latest', path));
  return {
    scenarios: readLatestResult(cwd).scenarios,
    manifest: JSON.parse(read('run.json')).scenarios,
    metrics: read('metrics.csv').toString().replaceAll(readLatestResult(cwd).id, 'run'),
    trace: read('traces/chaos.fltrace').toString('base64'),
  };
}

test.each([
  ['a program', ['--system', './heartbeat.mjs:interval=5s'], '500ms'],
  ['two protocols', ['-p', 'ping', 'ring'], '300ms'],
])('the last line of a timed search of %s repeats it exactly', async (_, subject, time) => {
  const cwd = createTestFolder();
  writeTestFiles(cwd, { 'heartbeat.mjs': HEARTBEAT });
  const args = ['run', 'chaos', '--simulate', '--seed', '7', ...subject, '--search-for', time, ...OUTPUT];
  const { stderr, exitCode } = await flatline(args, { cwd });
  const timed = readRun(cwd);

  const command = stderr.trim().split('\n').at(-1);
  expect(command).toMatch(/flatline run chaos --seed 7 --simulate --trials \d+ /);
  const again = command.slice(command.indexOf('run chaos')).split(' ');
  expect((await flatline([...again, ...OUTPUT], { cwd })).exitCode).toBe(exitCode);
  expect(readRun(cwd)).toEqual(timed);
});

test('a timed search reports a failure before it scores', async () => {
  const cwd = createTestFolder();
  const args = ['run', 'chaos', '--simulate', '-d', 'fixed:timeout=20ms', '--search-for', '200ms', ...OUTPUT];
  const { stderr, exitCode } = await flatline(args, { cwd });
  expect(exitCode).toBe(1);
  expect(stderr).toMatch(
    /^✗ chaos \(seed 42, trial 1\), fixed timeout=20ms: recovery: .*\n(.*\n)*scoring\n/m,
  );
  expect(stderr).toMatch(/chaos: searched for .*: (\d+) trials?, \1 failed/);
});

test.each([
  [['chaos', '--simulate', '--trials', '5'], 'the length of the search is set twice'],
  [['chaos'], 'none of the selected scenarios is a simulated search'],
  [['crash', '--simulate'], 'none of the selected scenarios is a simulated search'],
  [['chaos', '--simulate', '--shard', '1/2'], '--shard'],
])('a time is refused with %j', async (args, message) => {
  const { stderr, exitCode } = await flatline(['run', ...args, '-d', 'fixed', '--search-for', '1m'], {
    cwd: createTestFolder(),
  });
  expect(stderr).toContain(message);
  expect(exitCode).toBe(64);
});
