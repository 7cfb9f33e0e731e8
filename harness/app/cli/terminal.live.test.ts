/** Checks that a run ends promptly after Ctrl-C, or when Toxiproxy stops responding. */
import { existsSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import {
  flatline,
  JSON_REPORTER_ONLY_FLAGS,
  readLatestResult,
  spawnFlatline,
} from '../../dev/testing/cli.ts';
import {
  buildLiveScenarioYaml,
  listLeftoverTempFiles,
  readRunningTrial,
  startLiveRun,
  waitForRecordedTime,
} from '../../dev/testing/live-runs.ts';
import { findSurvivingProcesses, listDescendantProcesses } from '../../dev/testing/processes.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import {
  filterSuspicionsCausedByFault,
  listRecordedSuspicions,
  readSingleLiveTrial,
} from '../../dev/testing/suspicions.ts';

test('Ctrl-C does not wait for a stalled node, and counts its stall so far', async () => {
  // The stall is longer than the test's timeout. A run that waited for the node would be killed and have no
  // exit code.
  const stall = '      - { fault: stall, node: n1, at: 1s, for: 15m }\n';
  const { run, children, cwd, result } = await startLiveRun(
    buildLiveScenarioYaml('20m', stall),
    JSON_REPORTER_ONLY_FLAGS,
  );
  const isStalledAndSuspected = () => {
    const trial = readRunningTrial(cwd);
    const [stalled] = trial.nodes.find(({ id }) => id === 'n1')!.stalls;
    const { opinions, heard } = trial.observations.find(({ link }) => link.from === 'n1')!;
    const latest = opinions[0]!.at(-1)!;
    return stalled !== undefined && latest.state === 'suspect' && latest.at > heard.at.at(-1)!;
  };
  await expect.poll(isStalledAndSuspected).toBe(true);
  run.kill('SIGINT');
  const { exitCode, stderr } = await run;
  expect(stderr).toContain('stopping and saving the results so far');
  expect(exitCode).toBe(130);
  expect(result()).toMatchObject({
    state: 'interrupted',
    scenarios: [{ name: 'long', state: 'interrupted' }],
  });
  expect(result().scenarios[0]!.heartbeats.heard).toBeGreaterThan(10);
  expect(listLeftoverTempFiles(cwd)).toEqual([]);
  const trial = readSingleLiveTrial(cwd);
  expect(trial.nodes.find(({ id }) => id === 'n1')!.stalls).toMatchObject([{ until: trial.end.end }]);
  const suspicions = listRecordedSuspicions(trial);
  const byStalls = trial.nodes.flatMap(({ id, stalls }) =>
    stalls.flatMap((span) =>
      filterSuspicionsCausedByFault(span, suspicions).filter(({ peer }) => peer === id),
    ),
  );
  expect(result().scenarios[0]!.rows[0]!.metrics['false_positives_stall']!.value).toBe(byStalls.length);
  expect(await findSurvivingProcesses(children)).toEqual([]);
});

test('Ctrl-C does not wait for nodes that are starting', async () => {
  const cwd = createTestFolder();
  writeFileSync(join(cwd, 'many.yaml'), buildLiveScenarioYaml('5s').replace('senders: 2', 'senders: 60'));
  const run = spawnFlatline(['run', 'many.yaml', '-o', 'out', ...JSON_REPORTER_ONLY_FLAGS], { cwd });
  await expect.poll(async () => (await listDescendantProcesses(run.pid!)).length).toBeGreaterThan(3);
  const children = await listDescendantProcesses(run.pid!);
  run.kill('SIGINT');
  const { exitCode, stderr } = await run;
  expect(stderr).toMatch(/✗ many: interrupted\nscoring/);
  expect(stderr).not.toMatch(/▸/);
  expect(exitCode).toBe(130);
  expect(await findSurvivingProcesses(children)).toEqual([]);
});

test('Ctrl-C ends a simulation, however fast its results arrive', async () => {
  const cwd = createTestFolder();
  writeFileSync(join(cwd, 'many.yaml'), buildLiveScenarioYaml('10m'));
  const flags = ['--simulate', '300h', '-d', 'fixed', '-o', 'out', ...JSON_REPORTER_ONLY_FLAGS];
  const run = spawnFlatline(['run', 'many.yaml', ...flags], { cwd });
  await new Promise<void>((resolve) => {
    run.stderr!.on('data', (chunk: Buffer) => chunk.includes('recording to') && resolve());
  });
  const recordings = (): number[] =>
    readdirSync(join(cwd, 'out'), { recursive: true })
      .map((name) => join(cwd, 'out', String(name)))
      .flatMap((path) => (path.endsWith('.part') ? statSync(path).size : []));
  await expect.poll(recordings).toContainEqual(expect.toSatisfy((size: number) => size > 10_000));
  run.kill('SIGINT');
  expect((await run).exitCode).toBe(130);
  const { planned, completed } = readLatestResult(cwd).scenarios[0]!.trialCount;
  expect(completed).toBeGreaterThan(0);
  expect(completed).toBeLessThan(planned / 2);
});

// The `script` program gives the run a terminal, so the run draws its progress line.
test.skipIf(process.platform !== 'linux' || !existsSync('/usr/bin/script'))(
  'Ctrl-C in a terminal saves the results so far',
  async () => {
    const cwd = createTestFolder();
    writeFileSync(join(cwd, 'long.yaml'), buildLiveScenarioYaml('60s'));
    const bin = fileURLToPath(new URL('./bin.ts', import.meta.url));
    const command = `${process.execPath} --conditions=flatline-source ${bin} run long.yaml -o out`;
    const run = execa('script', ['-qec', command, '/dev/null'], {
      cwd,
      reject: false,
      timeout: 240_000,
      killSignal: 'SIGKILL',
      stdin: 'pipe',
      env: { TERM: 'xterm', CI: '' },
    });
    await expect.poll(() => existsSync(join(cwd, 'out'))).toBe(true);
    await waitForRecordedTime(cwd, 1500);
    run.stdin.write('\x03');
    const { exitCode, stdout } = await run;
    expect(stdout).toMatch(/0 of 1 live trial done, 1 running; long: \d+ s left/);
    expect(stdout).toContain('This run was stopped early.');
    expect(exitCode).toBe(130);
    expect(readLatestResult(cwd).state).toBe('interrupted');
  },
);

test('Ctrl-C during doctor leaves no folder behind', async () => {
  const temporary = createTestFolder();
  const run = spawnFlatline(['doctor'], { env: { TMPDIR: temporary } });
  const folders = (): string[] =>
    readdirSync(temporary).filter((name) => name.startsWith('flatline-doctor-'));
  await expect.poll(folders, { interval: 20 }).toHaveLength(1);
  run.kill('SIGINT');
  const { exitCode, stderr } = await run;
  expect(stderr).toMatch(/stopping[\s\S]*error: interrupted before a result was available/);
  expect(exitCode).toBe(130);
  expect(folders()).toEqual([]);
});

test.skipIf(process.platform !== 'linux')('exits with 69 if the run folder cannot be created', async () => {
  const { exitCode, stderr } = await flatline(['run', 'crash', '-o', '/proc/nope']);
  expect(stderr).toMatch(/\[write-failed\][\s\S]*fix: .*--out/);
  expect(exitCode).toBe(69);
});
