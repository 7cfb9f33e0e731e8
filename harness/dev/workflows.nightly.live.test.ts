/** Runs the workflows that `flatline init` creates, and flatline's action, under act. */
import { cpSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { packageRoot } from '../base/util/host.ts';
import { JSON_REPORTER_ONLY_FLAGS, SINGLE_JOB_FLAGS, spawnFlatline } from './testing/cli.ts';
import { runUnderAct } from './testing/containers/act.ts';
import { type DockerEngine, findEngineProblem, startDockerEngine } from './testing/containers/engine.ts';
import { commitAllFiles } from './testing/containers/repository.ts';
import { installStandIns } from './testing/containers/stand-ins.ts';
import { getInitialisedRepository } from './testing/package.ts';
import { createTestFolder, writeTestFiles } from './testing/projects.ts';
import { openSharedBuilds } from './testing/shared-builds.ts';

const TIMEOUT_MS = 20 * 60_000;

const problem = await findEngineProblem(['act']);
if (problem) process.stderr.write(`Skipped: the workflows, because ${problem}\n`);

let engine: DockerEngine;

async function cloneProject(): Promise<string> {
  const cwd = createTestFolder();
  await execa('git', ['clone', await getInitialisedRepository(), cwd]);
  return cwd;
}

async function copyFromProject(paths: readonly string[]): Promise<string> {
  const cwd = createTestFolder();
  for (const path of paths)
    cpSync(join(await getInitialisedRepository(), path), join(cwd, path), { recursive: true });
  return cwd;
}

async function saveBaseline(cwd: string, args = '--project simulated,live'): Promise<void> {
  const flags = [
    '--update-baseline',
    '--out',
    createTestFolder(),
    ...JSON_REPORTER_ONLY_FLAGS,
    ...SINGLE_JOB_FLAGS,
  ];
  const { exitCode, stderr } = await spawnFlatline(['run', ...args.split(' '), ...flags], { cwd });
  expect(exitCode, stderr).toBe(0);
}

function editFile(cwd: string, file: string, before: string, after: string): void {
  const text = readFileSync(join(cwd, file), 'utf8');
  expect(text).toContain(before);
  writeTestFiles(cwd, { [file]: text.replace(before, after) });
}

async function pushAndExpect(status: 'success' | 'failure', cwd: string, actions?: readonly string[]) {
  await commitAllFiles(cwd);
  const job = await runUnderAct(engine, cwd, actions);
  expect(job.exitCode, job.output).toBe(status === 'success' ? 0 : 1);
  expect(job.summary, job.output).not.toBe('');
  return job;
}

describe.skipIf(problem)('under act', { timeout: TIMEOUT_MS }, () => {
  beforeAll(() => openSharedBuilds());
  beforeAll(async () => {
    engine = await startDockerEngine();
    await installStandIns(engine);
  }, TIMEOUT_MS);
  afterAll(() => engine?.stop());

  test('no baseline passes with a warning', async () => {
    const { summary, artifacts } = await pushAndExpect('success', await cloneProject());
    expect(summary).toMatch(/simulated › first.*live › gate.*There is no baseline/s);
    expect(artifacts.filter((path) => path.endsWith('report.html'))).toHaveLength(1);
  });

  test('a harmless change passes', async () => {
    const cwd = await cloneProject();
    await saveBaseline(cwd);
    editFile(cwd, 'my-detector.ts', 'return at + factor', 'return at + 0.01 + factor');
    const { summary } = await pushAndExpect('success', cwd);
    expect(summary).toContain('# PASS  0 worse');
  });

  test('a regression fails, although it passes all checks', async () => {
    const cwd = await cloneProject();
    await saveBaseline(cwd);
    editFile(cwd, 'my-detector.ts', 'return at + factor', 'return at + 1000 + factor');
    const { summary, artifacts } = await pushAndExpect('failure', cwd);
    expect(summary).toMatch(/passed all checks.*worse: detection time.*--update-baseline/s);
    expect(artifacts).toContain('flatline/compare/compare.html');
  });

  test('a broken detector fails', async () => {
    const cwd = await cloneProject();
    editFile(cwd, 'my-detector.ts', 'return at + factor', 'return at + Math.random() + factor');
    const { summary } = await pushAndExpect('failure', cwd);
    expect(summary).toMatch(/✗.*Math\.random/s);
  });

  test('a baseline that cannot be compared fails', async () => {
    const cwd = await cloneProject();
    await saveBaseline(cwd);
    renameSync(join(cwd, 'scenarios/first.yaml'), join(cwd, 'scenarios/renamed.yaml'));
    const { summary } = await pushAndExpect('failure', cwd);
    expect(summary).toMatch(/❌ simulated › first: latest did not run.*delete flatline-baseline\.json/s);
  });

  test('a connection with a slow heartbeat passes a harmless change, without its live run', async () => {
    const cwd = await copyFromProject(['package.json', 'package-lock.json', 'vendor']);
    await spawnFlatline(['init', '--connection', '--no-install'], { cwd });
    editFile(cwd, 'heartbeat.mjs', '500, timeout: 2000', '25_000, timeout: 10_000');
    await saveBaseline(cwd, '--project heartbeat,own');
    editFile(cwd, 'heartbeat.mjs', 'DELAY_MS = 200', 'DELAY_MS = 210');
    const { summary } = await pushAndExpect('success', cwd);
    expect(summary).toMatch(/# PASS {2}0 worse.*The live run was left out/s);
  });

  test('the action fails a regression, and builds flatline only in its first job', async () => {
    const action = createTestFolder();
    await execa('sh', ['-c', 'git ls-files -z | xargs -0 cp --parents -t "$0"', action], {
      cwd: packageRoot(),
    });
    const actions = [`example/flatline@v0=${action}`];
    const cwd = await copyFromProject(['my-detector.ts']);
    const inputs = { run: 'crash -d ./my-detector.ts --simulate 10m', baseline: 'flatline-baseline.json' };
    const steps = [{ uses: 'actions/checkout@v7' }, { uses: 'example/flatline@v0', with: inputs }];
    writeTestFiles(cwd, {
      '.github/workflows/test.yml': { on: 'push', jobs: { run: { 'runs-on': 'ubuntu-latest', steps } } },
    });
    await saveBaseline(cwd, inputs.run);

    editFile(cwd, 'my-detector.ts', 'at + factor', 'at + 200 + factor');
    const first = await pushAndExpect('failure', cwd, actions);
    expect(first.output).toContain('compiling flatline');
    expect(first.summary).toContain('worse: detection time');
    expect(first.artifacts).toContain('compare-flatline/compare/compare.html');

    editFile(cwd, 'my-detector.ts', 'at + 200 + factor', 'at + factor');
    const second = await pushAndExpect('success', cwd, actions);
    expect(second.output).not.toContain('compiling flatline');
    expect(second.artifacts.filter((path) => path.endsWith('result.json'))).toHaveLength(1);
  });
});
