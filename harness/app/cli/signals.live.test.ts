/**
 * Tests signals that reach all processes of a command at once, as a terminal sends them on Ctrl-C and when it
 * is closed.
 */
import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { constants } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { packageRoot } from '../../base/util/host.ts';
import { JSON_REPORTER_ONLY_FLAGS, readLatestResult, spawnFlatline } from '../../dev/testing/cli.ts';
import { buildLiveScenarioYaml, waitForRecordedTime } from '../../dev/testing/live-runs.ts';
import { findSurvivingProcesses, listDescendantProcesses } from '../../dev/testing/processes.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';

type Run = ReturnType<typeof spawnFlatline>;

/** A fault that crashes a node frequently, so that a signal is likely to arrive during a restart. */
const RESTARTS = '      - { fault: crash, node: n1, every: 1300ms, for: 100ms }\n';

async function said(run: Run, words: string): Promise<void> {
  await new Promise<void>((resolve) => {
    run.stderr!.on('data', (chunk: Buffer) => chunk.includes(words) && resolve());
  });
}

/**
 * Sends a signal to the whole process group. Returns the exit code of flatline as a shell would report it,
 * and its standard error.
 */
async function endAfter(run: Run, signal: NodeJS.Signals): Promise<{ code: number; stderr: string }> {
  const children = await listDescendantProcesses(run.pid!);
  process.kill(-run.pid!, signal);
  const { exitCode, signal: by, stderr } = await run;
  expect(await findSurvivingProcesses(children)).toEqual([]);
  return { code: exitCode ?? 128 + constants.signals[by!], stderr: String(stderr) };
}

function startRun(length: string): { cwd: string; run: Run } {
  const cwd = createTestFolder();
  writeFileSync(join(cwd, 'long.yaml'), buildLiveScenarioYaml(length, RESTARTS));
  const run = spawnFlatline(['run', 'long.yaml', '-o', 'out'], { cwd, detached: true });
  return { cwd, run };
}

const moments: readonly [string, NodeJS.Signals, string, (run: Run, cwd: string) => Promise<unknown>][] = [
  [
    'while Toxiproxy starts',
    'SIGINT',
    '40s',
    (_, cwd) => expect.poll(() => existsSync(join(cwd, 'out', 'runs')), { interval: 5 }).toBe(true),
  ],
  ['in a trial', 'SIGTERM', '40s', (_, cwd) => waitForRecordedTime(cwd, 2900)],
  ['in a trial', 'SIGHUP', '40s', (_, cwd) => waitForRecordedTime(cwd, 3300)],
  ['while results are judged', 'SIGINT', '1s', (run) => said(run, 'scoring')],
];

test.each(moments)(
  '%s, %s ends a run with 130, and its results are saved',
  async (_, signal, length, moment) => {
    const { cwd, run } = startRun(length);
    // Also wait for the run itself, so that an early exit fails the test with the run's own error.
    await Promise.race([moment(run, cwd), run]);
    const { code, stderr } = await endAfter(run, signal);
    expect(stderr).not.toMatch(/error|failed/);
    expect(code).toBe(130);
    expect(readdirSync(join(cwd, 'out', 'latest'))).toContain('report.html');
  },
);

test('Ctrl-C before flatline is loaded ends it as any other program', async () => {
  const cwd = createTestFolder();
  // The process signals itself, because on a busy machine a signal from this test could come too late.
  const preload = `import { registerHooks } from 'node:module';
    registerHooks({ load(url, context, next) {
      if (url.endsWith('/cli/main.ts')) process.kill(process.pid, 'SIGINT');
      return next(url, context);
    } });`;
  const env = { NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(preload)}` };
  const { signal, stderr } = await spawnFlatline(['run', 'crash', '-o', 'out'], { cwd, env });
  expect({ signal, stderr }).toEqual({ signal: 'SIGINT', stderr: '' });
  expect(existsSync(join(cwd, 'out'))).toBe(false);
});

test('through npm, Ctrl-C saves the results too', async () => {
  const cwd = createTestFolder();
  writeFileSync(join(cwd, 'long.yaml'), buildLiveScenarioYaml('40s', RESTARTS));
  const args = [
    'run',
    '-s',
    'flatline',
    '--',
    'run',
    join(cwd, 'long.yaml'),
    '-o',
    join(cwd, 'out'),
    ...JSON_REPORTER_ONLY_FLAGS,
  ];
  const run = execa('npm', args, { cwd: packageRoot(), reject: false, stdin: 'ignore', detached: true });
  await expect.poll(() => existsSync(join(cwd, 'out'))).toBe(true);
  await waitForRecordedTime(cwd, 2500);
  expect((await endAfter(run as unknown as Run, 'SIGINT')).code).toBe(130);
  expect(readLatestResult(cwd).state).toBe('interrupted');
});

test('SIGTERM ends a fit whose detector is busy, and prints the best setting so far', async () => {
  const cwd = createTestFolder();
  // The search tries the second pace after it has found a setting with the first. Probes have no latency.
  const detector = `import { writeFileSync } from 'node:fs';
    import { defineDetector } from 'flatline';
    export default defineDetector({
      name: 'own',
      params: { timeout: '1s', pace: 1 },
      grid: () => ({ timeout: [1000, 4000], pace: [1, 2] }),
      create: ({ timeout, pace }) => ({ heartbeat(at, seq, sentAt) {
        if (pace === 2 && at - sentAt > 500) for (writeFileSync('busy', ''); ; );
        return at + timeout;
      } }),
    });`;
  writeFileSync(join(cwd, 'own.mjs'), detector);
  const args = 'run --fault loss:2% latency:600ms --budget 10/h --fit --simulate -j 1 --quiet -d ./own.mjs';
  const run = spawnFlatline(args.split(' '), { cwd, detached: true });
  await expect.poll(() => existsSync(join(cwd, 'busy')), { timeout: 60_000 }).toBe(true);
  expect((await endAfter(run, 'SIGTERM')).code).toBe(130);
  expect((await run).stdout).toMatch(/unconfirmed.*\n {2}own: -d \S*own\.mjs:timeout=2\.\d+s/);
});
