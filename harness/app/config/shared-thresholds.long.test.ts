/** The exit code of a run with inconclusive checks, and with thresholds that apply to only a part of it. */

import { expect, test } from 'vitest';
import { flatline } from '../../dev/testing/cli.ts';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';

const CALM = 'heartbeat: { interval: 1s }\nduration: 1m\ntrials: 4\n';
const CRASH = `${CALM}assumeCrashes: false\nfaults: [{ fault: crash, node: senders, at: 30s }]\n`;

function createProject(config: object, files: Record<string, string> = {}) {
  const cwd = createTestFolder();
  writeTestFiles(cwd, {
    'calm.yaml': CALM,
    'crashing.yaml': CRASH,
    'flatline.config.yaml': JSON.stringify(config),
    ...files,
  });
  return async (...args: string[]) => {
    const flags = ['--simulate', '-d', 'fixed:3s', '--jobs', '1', '--json', '--reporter', 'json'];
    const { exitCode, stdout, stderr } = await flatline(['run', ...args, ...flags], { cwd });
    const verdicts = JSON.parse(stdout).scenarios.map(({ checks }) => checks.map(({ verdict }) => verdict));
    return { exitCode, verdicts, stderr };
  };
}

test.each([
  ['by default', {}, [], 2],
  ['with --inconclusive warn', {}, ['--inconclusive', 'warn'], 0],
  ['with `inconclusive: pass`', { inconclusive: 'pass' }, [], 0],
  ['at level warn', { thresholds: { detection_time: { limit: 'p(99) < 5s', level: 'warn' } } }, [], 0],
])('an inconclusive check %s', async (_, config, flags, exitCode) => {
  const run = createProject({ thresholds: { detection_time: 'p(99) < 5s' }, ...config });
  expect(await run('./crashing.yaml', ...flags)).toMatchObject({ exitCode, verdicts: [['inconclusive']] });
});

test.each([
  ['p(50) < 5s', 0, 'pass'],
  ['p(50) < 1s', 1, 'fail'],
])('detection_time %s is skipped without a crash, and judged elsewhere', async (limit, exitCode, verdict) => {
  const run = createProject({ thresholds: { detection_time: limit } });
  const result = await run('./calm.yaml', './crashing.yaml');
  expect(result).toMatchObject({ exitCode, verdicts: [[], [verdict]] });
  expect(result.stderr).not.toContain('warning');
});

test.each([
  ['detection_time', 'p(50) < 5s'],
  ['disagreement', '< 1%'],
  ['writes_lost', '<= 0'],
])('a threshold on %s that applies nowhere in the run is inconclusive', async (metric, limit) => {
  const run = createProject({ thresholds: { [metric]: limit } });
  expect(await run('./calm.yaml')).toMatchObject({ exitCode: 2, verdicts: [['inconclusive']] });
});

test('a threshold on detection time applies to assumed crashes', async () => {
  const run = createProject({}, { 'calm.yaml': `${CALM}assumeCrashes: true` });
  expect(await run('./calm.yaml', '--threshold', 'detection_time p(50) < 5s')).toMatchObject({
    exitCode: 0,
    verdicts: [['pass']],
  });
});

test('a threshold in a scenario file is never skipped', async () => {
  const own = 'thresholds: { detection_time: p(50) < 5s }';
  const run = createProject({}, { 'calm.yaml': CALM + own, 'crashing.yaml': CRASH + own });
  expect(await run('./calm.yaml', './crashing.yaml')).toMatchObject({
    exitCode: 2,
    verdicts: [['inconclusive'], ['pass']],
  });
});

test('--last-failed skips what the last run skipped, and nothing else', async () => {
  const failing = { 'calm.yaml': `${CALM}thresholds: { messages_sent: < 0.1/s }` };
  const run = createProject({ thresholds: { detection_time: 'p(50) < 5s' } }, failing);
  await run('./calm.yaml', './crashing.yaml');
  expect((await run('./calm.yaml', './crashing.yaml', '--last-failed')).verdicts).toEqual([['fail']]);
  await run('./calm.yaml');
  expect((await run('./calm.yaml', '--last-failed')).verdicts).toEqual([['fail', 'inconclusive']]);
});
