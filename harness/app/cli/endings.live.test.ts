/**
 * Checks that however a run ends, flatline prints the reason, saves the results, and leaves no process
 * running.
 */
import { readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { describe, expect, test } from 'vitest';
import { JSON_REPORTER_ONLY_FLAGS, readLatestResult, spawnFlatline } from '../../dev/testing/cli.ts';
import { buildLiveScenarioYaml, listLeftoverTempFiles, startLiveRun } from '../../dev/testing/live-runs.ts';
import { createProcessStartLog } from '../../dev/testing/process-log.ts';
import { countMatchingProcesses, findSurvivingProcesses } from '../../dev/testing/processes.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { mountSmallDisk } from '../../dev/testing/small-disk.ts';

async function completeRun() {
  const cwd = createTestFolder();
  writeFileSync(join(cwd, 'long.yaml'), buildLiveScenarioYaml('2s'));
  const { env, processes } = await createProcessStartLog();
  const ended = await spawnFlatline(['run', 'long.yaml', '-o', 'out'], { cwd, env });
  return { cwd, ended, children: processes() };
}

test('two runs at the same time do not affect each other, and end with all their processes', async () => {
  for (const { cwd, ended, children } of await Promise.all([completeRun(), completeRun()])) {
    expect(countMatchingProcesses(children, 'toxiproxy-server')).toBe(1);
    expect(countMatchingProcesses(children, 'reaper-process')).toBe(1);
    expect(countMatchingProcesses(children, '/node.')).toBe(3);
    const { exitCode, stdout, stderr } = ended;
    expect(exitCode).toBe(0);
    expect(stdout).toMatch(/^No node crashed/m);
    expect(stderr).toMatch(/network: toxiproxy 2\.12\.0( \(.{1,53}\))?\n[\s\S]*✓ long: complete/);
    expect(await findSurvivingProcesses(children)).toEqual([]);
    expect(listLeftoverTempFiles(cwd)).toEqual([]);
    expect(readLatestResult(cwd)).toMatchObject({ state: 'complete', scenarios: [{ invalid: [] }] });
    expect(readdirSync(join(cwd, 'out', 'latest')).sort()).toEqual([
      'metrics.csv',
      'overhead.csv',
      'overhead.json',
      'report.html',
      'result.json',
      'run.json',
      'summary.md',
      'traces',
    ]);
  }
});

test('a second Ctrl-C stops at once, and leaves nothing running', async () => {
  const { run, children } = await startLiveRun(buildLiveScenarioYaml('10m'));
  run.kill('SIGINT');
  run.kill('SIGTERM');
  expect((await run).exitCode).toBe(130);
  expect(await findSurvivingProcesses(children)).toEqual([]);
});

test('Ctrl-C before anything runs says that there is no result', async () => {
  const { promise: isRead, resolve } = Promise.withResolvers<void>();
  // The input is larger than a pipe's buffer, so its last part is requested only once flatline has started
  // reading.
  let parts = 32;
  const input = new Readable({
    read: () => (parts-- > 0 ? input.push(`#${'-'.repeat(65_536)}\n`) : resolve()),
  });
  const run = spawnFlatline(['run', '-', '--simulate'], { cwd: createTestFolder(), input });
  await isRead;
  run.kill('SIGINT');
  const { exitCode, stderr } = await run;
  expect(stderr).toMatch(/interrupted before a result was available/);
  expect(exitCode).toBe(130);
});

test('only the scenario of a node that died is invalid', async () => {
  const cwd = createTestFolder();
  // The first scenario is long enough to still be running when the test kills its node.
  writeFileSync(join(cwd, 'one.yaml'), buildLiveScenarioYaml('10m'));
  writeFileSync(join(cwd, 'two.yaml'), buildLiveScenarioYaml('4s'));
  const { env, processes } = await createProcessStartLog();
  const run = spawnFlatline(
    ['run', 'one.yaml', 'two.yaml', '-j', '2', '-o', 'out', ...JSON_REPORTER_ONLY_FLAGS],
    {
      cwd,
      env,
    },
  );
  let seen = '';
  run.stderr!.on('data', (chunk: Buffer) => {
    seen += String(chunk);
  });
  await expect.poll(() => seen).toMatch(/▸ one[\s\S]*▸ two|▸ two[\s\S]*▸ one/);
  const [id] = readdirSync(join(cwd, 'out', 'runs'));
  const log = statSync(join(cwd, 'out', 'runs', id!, 'traces', 'one.1', 'n1.0.log'));
  process.kill(processes().find(({ stderr }) => stderr === log.ino)!.pid, 'SIGKILL');
  const { exitCode, stderr } = await run;
  expect(stderr).toMatch(
    /✗ one: failed: node n1 exited unexpectedly \(signal SIGKILL\); reproduce: .* run one\.yaml --seed 42$/m,
  );
  expect(exitCode).toBe(3);
  const verdicts = readLatestResult(cwd).scenarios.map(({ invalid: reasons }) => reasons.length);
  expect(verdicts).toEqual([1, 0]);
  expect(await findSurvivingProcesses(processes())).toEqual([]);
});

describe('a full disk', () => {
  test('stops the run with exit code 69', async ({ skip }) => {
    const cwd = createTestFolder();
    const small = join(cwd, 'out');
    await mountSmallDisk(small, '48k', skip);
    writeFileSync(
      join(cwd, 'long.yaml'),
      buildLiveScenarioYaml('40s').replace('interval: 100ms', 'interval: 10ms'),
    );
    const run = spawnFlatline(['run', 'long.yaml', '-o', 'out'], { cwd });
    const { exitCode, stderr } = await run;
    expect(stderr).toMatch(/error: the disk is full/);
    expect(exitCode).toBe(69);
  });
});
