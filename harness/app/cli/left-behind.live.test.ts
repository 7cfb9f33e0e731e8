/** Checks that a killed or orphaned run leaves no process running, and loses no recorded heartbeats. */
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import type { Result } from '../../base/result.ts';
import { packageRoot } from '../../base/util/host.ts';
import { flatline, JSON_REPORTER_ONLY_FLAGS, readLatestResult } from '../../dev/testing/cli.ts';
import { buildLiveScenarioYaml, startLiveRun, waitForRecordedTime } from '../../dev/testing/live-runs.ts';
import {
  countMatchingProcesses,
  findSurvivingProcesses,
  listDescendantProcesses,
} from '../../dev/testing/processes.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';

test('SIGKILL of the harness ends paused nodes and Toxiproxy too, and the run can be recovered', async () => {
  const { run, children, cwd } = await startLiveRun(
    buildLiveScenarioYaml('40s').replace('for: 700ms', 'for: 30s'),
  );
  await waitForRecordedTime(cwd, 1800);
  run.kill('SIGKILL');
  await run;
  expect(countMatchingProcesses(children, 'toxiproxy-server')).toBe(1);
  expect(await findSurvivingProcesses(children)).toEqual([]);
  // The killed run wrote no result, but `report` can still score what it recorded.
  const [id] = readdirSync(join(cwd, 'out', 'runs'));
  const killed = join('out', 'runs', id!);
  const { exitCode, stdout } = await flatline(['report', killed, '--json'], { cwd });
  expect(exitCode).toBe(0);
  const { state, scenarios } = JSON.parse(stdout) as Result;
  expect(state).toBe('interrupted');
  expect(scenarios[0]).toMatchObject({ name: 'long', state: 'interrupted', invalid: [] });
  expect(scenarios[0]!.heartbeats.heard).toBeGreaterThan(10);

  // Other commands treat the killed run like any interrupted run.
  const tuned = await flatline(['tune', killed, '-d', 'fixed:timeout=200ms|400ms', '--json'], { cwd });
  expect(tuned.exitCode, tuned.stderr).toBe(0);
  expect((JSON.parse(tuned.stdout) as { traces: unknown[] }).traces.length).toBe(1);
  const reported = await flatline(['report', killed, '--reporter', 'json'], { cwd });
  expect(reported.exitCode, reported.stderr).toBe(0);
  const compared = await flatline(['compare', killed, killed], { cwd });
  expect(compared.exitCode, compared.stderr).toBe(0);
  expect(compared.stdout).toMatch(/PASS {2}0 worse, (\d+ inconclusive, )?\d+ unchanged/);
});

test('a run stops and saves its results if npm is terminated', async () => {
  const cwd = createTestFolder();
  writeFileSync(join(cwd, 'long.yaml'), buildLiveScenarioYaml('40s'));
  const args = ['run', '-s', 'flatline', '--', 'run', join(cwd, 'long.yaml'), '-o', join(cwd, 'out')];
  const npm = execa('npm', [...args, ...JSON_REPORTER_ONLY_FLAGS], {
    cwd: packageRoot(),
    reject: false,
    stdin: 'ignore',
  });
  await new Promise<void>((resolve) =>
    npm.stderr.on('data', (chunk: Buffer) => chunk.includes('▸') && resolve()),
  );
  const children = await listDescendantProcesses(npm.pid!);
  npm.kill('SIGTERM');
  expect(await findSurvivingProcesses(children, 20_000)).toEqual([]);
  expect(readLatestResult(cwd)).toMatchObject({ state: 'interrupted' });
});
