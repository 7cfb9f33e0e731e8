/** The trials of a program cover the phases of its heartbeat, and a user's times apply as written. */
import { appendFileSync, cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { flatline, readLatestResult } from '../../../dev/testing/cli.ts';
import { createProject } from '../../../dev/testing/heartbeat-runs.ts';

function createClientProject(files = {}) {
  const cwd = createProject(files);
  cpSync(new URL('../../../dev/testdata/phases', import.meta.url), cwd, { recursive: true });
  return cwd;
}

async function simulate(cwd, args, system) {
  const flags = ['--system', system, '--simulate', '--out', 'out', '--reporter', 'terminal,json'];
  const printed = await flatline(['run', ...args, ...flags], { cwd });
  return { ...printed, readScenarios: () => readLatestResult(cwd).scenarios };
}

function editFile(cwd, name, before, after) {
  const text = readFileSync(join(cwd, name), 'utf8');
  expect(text).toContain(before);
  writeFileSync(join(cwd, name), text.replace(before, after));
}

const listWarningIds = ({ warnings }) => warnings.map(({ id }) => id);

test.each([
  [25_000, 2000],
  [5000, 15_000],
])('with an interval of %i and a timeout of %i, detection times are uniform', async (interval, timeout) => {
  const trials = 20;
  const cwd = createClientProject({
    'cut.json': {
      truth: { partitioned: 'suspect' },
      trials,
      duration: '40s',
      faults: [{ fault: 'partition', kind: 'drop' }],
    },
  });
  const { readScenarios } = await simulate(
    cwd,
    ['./cut.json'],
    `./client.mjs:interval=${interval}ms,timeout=${timeout}ms`,
  );
  const { times, counts } = readScenarios()[0].rows[0].partitionTimes.detected;
  const shares = times.flatMap((time, i) => Array(counts[i]).fill((time - timeout) / interval));
  expect(shares).toHaveLength(trials);
  // Independent draws would exceed this Kolmogorov distance in most runs.
  for (const [i, share] of shares.entries()) expect(Math.abs(share - (i + 0.5) / trials)).toBeLessThan(0.1);
});

test.each([
  { timeout: 5100, exitCode: 1 },
  { timeout: 4900, exitCode: 0 },
])(
  'one trial holds a timeout of $timeout to its deadline at the worst phase',
  async ({ timeout, exitCode }) => {
    const run = await simulate(
      createClientProject(),
      ['./half-open.yaml'],
      `./client.mjs:timeout=${timeout}ms`,
    );
    expect(run.exitCode, run.stderr).toBe(exitCode);
    expect(run.readScenarios()[0].worstDetections).toMatchObject([
      { watcher: 'client', peer: 'server', time: expect.closeTo(25_000 + timeout, -1) },
    ]);
    expect(run.stdout).toContain('worst detection time');
  },
);

test('a short delay meets a ping in its share of the trials, and a later trial replays', async () => {
  const cwd = createClientProject();
  appendFileSync(join(cwd, 'hiccup.yaml'), 'thresholds: { false_positives: "<= 0" }\n');
  const { exitCode, stdout, readScenarios } = await simulate(cwd, ['./hiccup.yaml'], './client.mjs');
  expect(exitCode).toBe(1);
  // The delay lasts a fifth of the interval, and the scenario has 20 trials.
  expect(readScenarios()[0].rows[0].metrics.false_positives.value).toBeOneOf([3, 4, 5]);
  expect(stdout).toMatch(/client\.mjs:\d+/);
  expect((await simulate(cwd, ['./hiccup.yaml', '--trials', '1'], './client.mjs')).exitCode).toBe(0);
});

test('an error that only a later phase provokes is reported', async () => {
  const cwd = createClientProject();
  editFile(cwd, 'client.mjs', 'function drop() {', "function drop() { new BroadcastChannel('tabs');");
  expect((await simulate(cwd, ['./hiccup.yaml', '--trials', '1'], './client.mjs')).exitCode).toBe(0);
  const { exitCode, stderr } = await simulate(cwd, ['./hiccup.yaml'], './client.mjs');
  expect(exitCode).not.toBe(0);
  expect(stderr).toContain('BroadcastChannel');
});

test.each([
  { line: '', crashAfter: 100 },
  // Several clients must first stay connected for two intervals and timeouts.
  { line: 'clients: 2', crashAfter: 51_100 },
])('a crash during a head start fails its rule, with $line', async ({ line, crashAfter }) => {
  const cwd = createClientProject();
  appendFileSync(join(cwd, 'hiccup.yaml'), `${line}\n`);
  editFile(
    cwd,
    'heartbeat.mjs',
    'isUp = true;',
    `isUp = true; setTimeout(() => { throw new Error('late'); }, ${crashAfter});`,
  );
  const { exitCode, stderr, readScenarios } = await simulate(
    cwd,
    ['./hiccup.yaml', '--trials', '2'],
    './heartbeat.mjs:interval=25s,timeout=500ms',
  );
  expect(exitCode, stderr).toBe(1);
  expect(readScenarios()[0].checks).toMatchObject([{ rule: { name: 'no-crash', exercised: 2, held: 0 } }]);
});

test('a drop counts although the built-in server also gives up soon afterwards', async () => {
  const gap = { fault: 'loss', rate: '100%', ways: 'both', for: '8s' };
  const cwd = createClientProject({ 'gap.json': { warmup: '1500ms', duration: '30s', faults: [gap] } });
  const { readScenarios } = await simulate(cwd, ['./gap.json'], './client.mjs:interval=1s,timeout=3s');
  expect(readScenarios()[0].rows[0].metrics.false_positives.value).toBe(1);
});

test('identical trials count once, and trials with random faults each count', async () => {
  const calm = { duration: '10m', trials: 12, thresholds: { false_positive_rate: '< 5/h' } };
  const cwd = createClientProject({
    'calm.json': calm,
    'lossy.json': { ...calm, background: [{ fault: 'loss', rate: '0.1%' }] },
  });
  const { readScenarios } = await simulate(cwd, ['./calm.json', './lossy.json'], './client.mjs');
  const [identical, random] = readScenarios();
  expect(identical.checks).toMatchObject([{ verdict: 'inconclusive' }]);
  expect(identical.checks[0]).not.toHaveProperty('moreObservedTime');
  expect(listWarningIds(identical)).toContain('identical-trials');
  expect(random.checks).toMatchObject([{ verdict: 'pass' }]);
  expect(listWarningIds(random)).not.toContain('identical-trials');
});

test.each(['exact: true', 'exact: false'])('a short crash with %s keeps its times', async (exact) => {
  const cwd = createClientProject();
  editFile(cwd, 'quick-restart.yaml', 'exact: true', exact);
  const healthy = await simulate(cwd, ['./quick-restart.yaml'], './client.mjs');
  expect(healthy.exitCode, healthy.stderr).toBe(0);
  expect(healthy.readScenarios()[0].phases.map(({ from, until }) => until - from)).toEqual([5000, 20_000]);
  expect(healthy.stdout).not.toContain('stretch');

  const slow = await simulate(cwd, ['./quick-restart.yaml'], './client.mjs:retry=120000');
  expect(slow.exitCode).toBe(1);
});

test.each(['stretch: true', 'thresholds: { missed: "<= 0" }'])(
  '%s stretches, and says so once',
  async (line) => {
    const cwd = createClientProject();
    appendFileSync(join(cwd, 'quick-restart.yaml'), `${line}\n`);
    const run = await simulate(cwd, ['./quick-restart.yaml'], './client.mjs:retry=120000');
    expect(run.exitCode, run.stderr).toBe(0);
    expect(run.readScenarios()[0].stretch).toEqual({ kind: 'all', factor: 22 });
    await flatline(['report', 'out/latest', '--reporter', 'markdown,html', '--out', 'copy'], { cwd });
    const reports = ['summary.md', 'report.html'].map((name) =>
      readFileSync(join(cwd, 'copy', name), 'utf8'),
    );
    for (const text of [run.stdout + run.stderr, ...reports]) expect(text.match(/\(22×\)/g)).toHaveLength(1);
  },
);

test('a sweep of intervals says that it stretched the crashes of a user', async () => {
  const cwd = createProject({
    'own.json': { duration: '9s', faults: [{ fault: 'crash', node: 'n1', for: '3s' }] },
  });
  const args = [
    'run',
    './own.json',
    '-d',
    'fixed',
    '--interval',
    '100ms|1s',
    '--simulate',
    '--reporter',
    'terminal',
  ];
  const { stdout, stderr } = await flatline(args, { cwd });
  expect((stdout + stderr).match(/\(4×\)|stretch:\s+false/g)).toHaveLength(2);
});

test('a scenario that stretching makes too long is told so', async () => {
  const cwd = createClientProject();
  editFile(cwd, 'quick-restart.yaml', 'for: 20s', 'for: 3h');
  appendFileSync(join(cwd, 'quick-restart.yaml'), 'stretch: true\n');
  const { exitCode, stderr } = await simulate(cwd, ['./quick-restart.yaml'], './client.mjs');
  expect(exitCode).toBe(64);
  expect(stderr).toMatch(/\(22×\)/);
});
