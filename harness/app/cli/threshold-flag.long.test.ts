/** `run --threshold`, and the automatic length of a simulation. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { flatline } from '../../dev/testing/cli.ts';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';

/** One trial observes 2.76 link-hours: three links until their crashes. */
const SCENARIO =
  'heartbeat: { interval: 30s }\nduration: 1h\nfaults: [{ fault: crash, node: senders, at: 55m }]\n';

async function run(flags, extra = '') {
  const cwd = createTestFolder();
  writeTestFiles(cwd, { 'hour.yaml': SCENARIO + extra });
  const args = ['run', './hour.yaml', '-d', 'fixed:timeout=100s', '--jobs', '1', '-o', 'out', ...flags];
  return { ...(await flatline(args, { cwd })), cwd };
}

test.each([
  ['detection_time p(50) < 100s', 0],
  ['detection_time: p(50) < 70s', 1],
  ['"detection_time{detector:fixed}": "p(50) < 70s"', 1],
  ['detection_time{detector:fxed} p(50) < 70s', 64],
  ['detection_time', 64],
  ['leader_overlap < 1s', 64],
  ['disagreement < 1%', 64],
])('%s exits %i', async (threshold, expected) => {
  const { exitCode } = await run(['--simulate', '--reporter', 'json', '--threshold', threshold]);
  expect(exitCode).toBe(expected);
});

const DAILY = ['--threshold', 'false_positive_rate < 1/day'];

// A rate needs the time of 50 false positives, and a p99 twice the 299 crashes of its one-sided bound.
test.each([
  [[...DAILY, '-d', 'phi'], '', 435],
  // The rate of a fixed timeout is calculated.
  [DAILY, '', 8],
  [['--threshold', 'detection_time p(99) < 2m'], '', 199],
  [['--threshold', 'wavered < 1%'], '', 179],
  [['--threshold', 'query_accuracy > 99.9%'], '', 499],
  [['auto', '--budget', '2/day'], '', 217],
  [['--budget', '2/day'], 'observe: auto', 217],
  [['--budget', '2/day'], '', 217],
  [[], '', 1],
  [['-d', 'phi'], 'thresholds: { false_positive_rate: < 1/day }', 435],
  [[], 'thresholds: { false_positive_rate: < 1/day }\ntrials: 5', 5],
  [[], 'thresholds: { false_positive_rate: < 1/day }\nobserve: 3h', 3],
  [['-d', 'phi'], 'thresholds: { false_positive_rate: < 1/day, undetected: <= 0 }', 435],
  [['3h', ...DAILY], '', 3],
  [['--trials', '2', ...DAILY], '', 2],
  [DAILY, 'trials: 5', 5],
  [[...DAILY, 'undetected <= 0'], '', 8],
  [['--threshold', 'undetected <= 0'], '', 1],
])('--simulate %j with "%s" in the file plans %i trials', async (flags, extra, trials) => {
  const { stdout } = await run(['--simulate', ...flags, '--list', '--json'], extra);
  expect(JSON.parse(stdout)).toMatchObject([{ trials }]);
});

// Each trial has one pause of each of three senders, and the automatic length is eight trials.
test.each([
  [[], 'false_positives <= 3', 'pass', 3],
  [[], 'false_positives <= 2', 'fail', 3],
  [[], 'false_positives < 1', 'fail', 24],
  [['auto'], 'false_positives <= 3', 'fail', 24],
  [['--trials', '2'], 'false_positives <= 3', 'fail', 6],
])('--simulate %j judges %s as a %s, with %i', async (flags, limit, verdict, value) => {
  const pauses = 'background: [{ fault: pause, node: senders, at: 40m, for: 3m }]';
  const thresholds = ['--threshold', limit, 'false_positive_rate < 100/h'];
  const { cwd } = await run(['--simulate', ...flags, '--reporter', 'json', ...thresholds], pauses);
  const { scenarios } = JSON.parse(readFileSync(join(cwd, 'out/latest/result.json'), 'utf8'));
  expect(scenarios[0].checks[0]).toMatchObject({ verdict, measured: { value } });
});

test('the automatic length of a scenario does not depend on its neighbours, even at its cap', async () => {
  const listTrials = async (...others) => {
    const args = ['run', 'crash', ...others, '-d', 'phi', '--simulate', ...DAILY, '--list', '--json'];
    return JSON.parse((await flatline(args, { cwd: createTestFolder() })).stdout)[0].trials;
  };
  const alone = await listTrials();
  // Each trial counts as 10,000 heartbeats, plus its own 1,080 and its fault events.
  expect(alone).toBeGreaterThan(2400);
  expect(alone).toBeLessThan(30_000_000 / 11_080);
  expect(await listTrials('steady')).toBe(alone);
});

test('a live run has no automatic length', async () => {
  expect((await run(['--observe', 'auto', '--list'])).stderr).toContain('[conflicting-options]');
});

test('a run without checks says so, and exits 0', async () => {
  const { exitCode, stdout, cwd } = await run(['--simulate', '--reporter', 'terminal,junit']);
  expect(exitCode).toBe(0);
  for (const text of [stdout, readFileSync(join(cwd, 'out/latest/junit.xml'), 'utf8')])
    expect(text).toContain('Nothing was checked.');
});

test('the suite ci asks for a detector, unless it is only listed', async () => {
  const cwd = createTestFolder();
  expect((await flatline(['run', '--suite', 'ci'], { cwd })).stderr).toContain('[missing-value]');
  expect((await flatline(['run', '--suite', 'ci', '--list'], { cwd })).exitCode).toBe(0);
});

const FIXED = ['--simulate', '-d', 'fixed:timeout=5s', '--jobs', '1'];

test.each([
  ['ci-calm', 'detection_time p(50) < 1s', 64],
  ['ci-calm', 'detecton_time p(50) < 1s', 64],
  ['ci-crash', 'detection_time p(50) < 1s', 0],
  ['crash', 'missed{detector:phi} <= 0', 64],
  ['crash', 'missed{detector:fixed} <= 0', 0],
  ['crash', 'writes_lost <= 0', 64],
  ['steady', 'unreachable_time p(50) < 1s', 64],
  ['partition-drop', 'unreachable_time p(50) < 1s', 0],
])('planning %s with %s exits %i, because a threshold must apply', async (scenario, threshold, expected) => {
  const args = ['run', scenario, ...FIXED, '--list', '--threshold', threshold];
  expect((await flatline(args, { cwd: createTestFolder() })).exitCode).toBe(expected);
});

test('the command that reruns a scenario has only the thresholds that apply to it', async () => {
  const cwd = createTestFolder();
  const flags = ['-o', 'out', '--reporter', 'json', '--threshold', 'missed <= 0'];
  await flatline(['run', 'ci-calm', 'ci-crash', ...FIXED, ...flags], { cwd });
  const { scenarios } = JSON.parse(readFileSync(join(cwd, 'out/latest/result.json'), 'utf8'));
  expect(scenarios.map(({ again }) => again.includes('--threshold'))).toEqual([false, true]);
});
