import { globSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { packageRoot } from '../../base/util/host.ts';
import { flatline } from '../../dev/testing/cli.ts';
import { runWorkflowStep, type WorkflowStep } from '../../dev/testing/github.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { findSuite } from '../../run/scenario/find.ts';

interface Workflow {
  readonly jobs: Readonly<Record<string, { readonly steps: readonly WorkflowStep[] }>>;
}

/** Creates a project as `npm init` would, with flatline linked into its node_modules. */
function project(): string {
  const cwd = createTestFolder();
  mkdirSync(join(cwd, 'node_modules'));
  symlinkSync(packageRoot(), join(cwd, 'node_modules', 'flatline'));
  writeFileSync(join(cwd, 'package.json'), '{ "type": "commonjs" }\n');
  return cwd;
}

const BIN = join(packageRoot(), 'harness/app/cli/bin.ts');
const FLATLINE_FROM_SOURCE = `"${process.execPath}" --conditions=flatline-source "${BIN}"`;

/** Runs a step of the project's workflow, with npx replaced by this repository's source. */
function runStep(cwd: string, name: string) {
  const { jobs } = parse(readFileSync(join(cwd, '.github/workflows/flatline.yml'), 'utf8')) as Workflow;
  const step = jobs['run']!.steps.find((candidate) => candidate.name === name)!;
  const run = step.run!.replaceAll('npx --no -- flatline', FLATLINE_FROM_SOURCE);
  return runWorkflowStep({ ...step, run }, { cwd, env: { FORCE_COLOR: '1' } });
}

test('creates a project that runs, with a workflow that works from end to end', async () => {
  const cwd = project();
  const { exitCode, stdout } = await flatline(['init', '--no-install', '--json'], { cwd });
  expect(exitCode).toBe(0);
  expect(JSON.parse(stdout)).toContain('.github/workflows/flatline.yml');

  // Simulate the live project too, because a live run would take as long as its scenario.
  const config = join(cwd, 'flatline.config.ts');
  const virtual = readFileSync(config, 'utf8').replace("cluster: 'live'", "cluster: 'simulated'");
  writeFileSync(config, virtual);
  const listLatestTitles = () =>
    JSON.parse(readFileSync(join(cwd, '.flatline/latest/result.json'), 'utf8')).scenarios.map(
      ({ title }) => title,
    );

  const simulated = await runStep(cwd, 'Run all projects');
  expect(simulated.exitCode, simulated.output).toBe(0);
  expect(simulated.output).toContain('\n::notice title=flatline::');
  expect(simulated.output).toContain('\u001b[32mPASS');
  expect(simulated.output).not.toContain('::error');
  expect(simulated.summary).toMatch(/^# PASS {2}\d+ checks[\s\S]*\| my-detector .*\| ✅ pass \|/);
  expect(simulated.summary).not.toContain('inconclusive');
  const { scenarios } = await findSuite('ci');
  const forObservers = ['ci-peers', 'ci-observer'];
  expect(listLatestTitles()).toEqual([
    ...scenarios.filter((name) => !forObservers.includes(name)).map((name) => `ci › ${name}`),
    'simulated › first',
    ...(await findSuite('situations')).scenarios.map((name) => `simulated › ${name}`),
    'live › gate',
  ]);
  expect(readFileSync(join(cwd, '.flatline/latest/junit.xml'), 'utf8')).toContain(
    '<testsuite name="simulated › first',
  );

  expect(await runStep(cwd, 'Compare with the baseline')).toEqual({
    exitCode: 0,
    output: expect.stringMatching(
      /^::warning title=No baseline::.*--project "simulated,live" --update-baseline/,
    ),
    summary: expect.stringContaining('no baseline'),
  });
});

test('-d writes a project that the detector passes, with nothing to delete', async () => {
  const cwd = project();
  writeFileSync(
    join(cwd, 'mine.mjs'),
    `import { defineDetector } from 'flatline';
export default defineDetector({ params: { timeout: '1s' }, create: ({ timeout }) => ({ heartbeat: (at) => at + timeout }) });`,
  );
  const flags = ['-d', './mine.mjs:timeout=65s', '--interval', '10s', '--no-install', '--json'];
  expect(JSON.parse((await flatline(['init', ...flags], { cwd })).stdout)).toEqual([
    'flatline.config.ts',
    'scenarios/first.yaml',
    'scenarios/live/gate.yaml',
    '.github/workflows/flatline.yml',
    '.gitignore',
  ]);
  expect(parse(readFileSync(join(cwd, 'scenarios/live/gate.yaml'), 'utf8'))).toMatchObject({
    detectors: ['../../mine.mjs:timeout=65s'],
    heartbeat: { interval: '10s' },
    duration: '2m',
    thresholds: { detection_time: 'p(99) < 98s' },
  });
  expect(await runStep(cwd, 'Check the detector')).toMatchObject({ exitCode: 0 });
  const run = (...args) => flatline(['run', '--simulate', '--reporter', 'json', ...args], { cwd });
  expect((await run()).exitCode).toBe(0);
  expect((await run('--project', 'live', '-d', './mine.mjs:timeout=130s')).exitCode).toBe(1);
});

test.each([
  [['-d', './missing.ts'], 'not found'],
  [['--interval', '10s'], 'name your detector'],
  [['-d', 'fixed', '--connection'], 'no detector'],
])('%j exits 64, and writes nothing', async (flags, cause) => {
  const cwd = project();
  const { exitCode, stderr } = await flatline(['init', '--no-install', ...flags], { cwd });
  expect([exitCode, stderr]).toEqual([64, expect.stringContaining(cause)]);
  expect(readdirSync(cwd).sort()).toEqual(['node_modules', 'package.json']);
});

test.each(['fixed:timeout=500ms', 'missed:misses=3600'])('the project fails %s', async (detector) => {
  const cwd = project();
  await flatline(['init', '--no-install'], { cwd });
  for (const name of ['ci', 'simulated']) {
    const flags = ['--project', name, '--trials', '3', '--reporter', 'json', '-d', detector];
    expect((await flatline(['run', ...flags], { cwd })).exitCode).toBe(1);
  }
});

test('the workflow leaves out the live project, with a notice, once the heartbeat is slow', async () => {
  const cwd = project();
  await flatline(['init', '--connection', '--no-install'], { cwd });
  const file = join(cwd, 'heartbeat.mjs');
  writeFileSync(file, readFileSync(file, 'utf8').replace('500, timeout: 2000', '120_000, timeout: 60_000'));
  expect(await runStep(cwd, 'Run the project live')).toEqual({
    exitCode: 0,
    output: expect.stringContaining('::notice title=No live run::'),
    summary: expect.stringMatching(/left out.* \d\d minutes/),
  });
});

test('the workflow fails a renamed detector', async () => {
  const cwd = project();
  await flatline(['init', '--no-install'], { cwd });
  const compareAfterRun = async (...args) => {
    await flatline(
      ['run', 'crash', '--no-config', '--simulate', '--reporter', 'json', '-d', 'fixed', ...args],
      { cwd },
    );
    return runStep(cwd, 'Compare with the baseline');
  };
  expect(await compareAfterRun('chen', '--update-baseline')).toMatchObject({ exitCode: 0 });
  expect(await compareAfterRun('phi')).toMatchObject({
    exitCode: 1,
    output: expect.stringMatching(/latest lacks chen.*::error.*--update-baseline/s),
  });
});

test.each([
  { name: 'simulated', flags: [], node: 'n1' },
  { name: 'own', flags: ['--connection'], node: 'server' },
])('the project $name includes scenarios that end in .yml', async ({ name, flags, node }) => {
  const cwd = project();
  await flatline(['init', ...flags, '--no-install'], { cwd });
  const scenario = `duration: 10s\nfaults: [{ fault: crash, node: ${node}, at: 5s }]\n`;
  writeFileSync(join(cwd, 'scenarios/other.yml'), scenario);
  const { stdout } = await flatline(['run', '--list'], { cwd });
  expect(stdout).toMatch(new RegExp(`^${name} › other `, 'm'));
});

test('adds what it needs to a project that has grown', async () => {
  const cwd = project();
  writeFileSync(join(cwd, 'pnpm-lock.yaml'), '');
  writeFileSync(join(cwd, '.gitignore'), 'node_modules');
  await flatline(['init', '--no-install'], { cwd });
  expect(readFileSync(join(cwd, '.gitignore'), 'utf8')).toBe('node_modules\n.flatline/\n');
  const text = readFileSync(join(cwd, '.github/workflows/flatline.yml'), 'utf8');
  const { jobs } = parse(text) as Workflow;
  expect(jobs['run']!.steps.map(({ run }) => run)).toContain('npx --yes pnpm@10 install --frozen-lockfile');
});

test('puts the workflow of a package below the root of a repository where GitHub finds it', async () => {
  const root = createTestFolder();
  mkdirSync(join(root, '.git'));
  const cwd = join(root, 'packages/detectors');
  mkdirSync(cwd, { recursive: true });
  await flatline(['init', '--no-install'], { cwd });
  const text = readFileSync(join(root, '.github/workflows/flatline-packages-detectors.yml'), 'utf8');
  const { name, defaults, jobs } = parse(text) as Workflow & { name: string; defaults: unknown };
  expect([name, defaults]).toEqual([
    'flatline-packages-detectors',
    { run: { 'working-directory': 'packages/detectors' } },
  ]);
  const paths = Object.values(jobs).flatMap(({ steps }) =>
    steps.flatMap((step) => step.with?.['path'] ?? []),
  );
  expect(paths).toEqual([
    '~/.cache/flatline',
    'packages/detectors/.flatline/runs\npackages/detectors/.flatline/compare\n',
  ]);
});

test('--connection creates a heartbeat file, and a config file and a workflow that run it', async () => {
  const cwd = project();
  mkdirSync(join(cwd, '.git'));
  const { stdout, stderr } = await flatline(['init', '--connection', '--no-install', '-o', 'chat'], { cwd });
  expect(stderr).toBe('');
  expect(stdout).not.toContain('git init');
  expect(stdout.match(/(?<=^created ).*/gm)).toEqual([
    'chat/flatline.config.ts',
    'chat/heartbeat.mjs',
    'chat/scenarios/late-heartbeats.yaml',
    'chat/scenarios/reconnect-time.yaml',
    '.github/workflows/flatline-chat.yml',
    'chat/.gitignore',
  ]);
  expect(stdout).toContain('flatline run --config chat/flatline.config.ts ');

  const text = readFileSync(join(cwd, '.github/workflows/flatline-chat.yml'), 'utf8');
  const { defaults, jobs } = parse(text) as Workflow & { defaults: unknown };
  expect(defaults).toEqual({ run: { 'working-directory': 'chat' } });
  expect(jobs['run']!.steps.flatMap(({ run }) => run ?? [])).toEqual([
    'npm ci',
    'npx --no -- flatline run',
    expect.stringMatching(/--project "heartbeat,own" --update-baseline.*compare latest --baseline/s),
    expect.stringContaining('run idle silent server-restart --project heartbeat --live\n'),
  ]);

  const listScenarios = async (...args) => {
    const listed = await flatline(['run', ...args, '--list', '--json'], { cwd });
    return JSON.parse(listed.stdout).map(({ scenario }) => scenario);
  };
  const ofSuite = await listScenarios(
    '--suite',
    'connection',
    '--system',
    './chat/heartbeat.mjs',
    '--simulate',
  );
  expect(ofSuite).toContain('idle');
  expect(await listScenarios('--config', 'chat/flatline.config.ts', '--project', 'heartbeat')).toEqual(
    ofSuite,
  );
});

test('the baseline of --connection fails a client that reconnects three times as late', async () => {
  const cwd = project();
  await flatline(['init', '--connection', '--no-install'], { cwd });
  const run = ['run', 'reconnect-time', '--reporter', 'json'];
  const saved = await flatline([...run, '--update-baseline'], { cwd });
  expect(saved.exitCode, saved.stderr).toBe(0);
  const file = join(cwd, 'heartbeat.mjs');
  const source = readFileSync(file, 'utf8');
  const expectExitCode = async (ms, expected) => {
    writeFileSync(file, source.replace('DELAY_MS = 200', `DELAY_MS = ${ms}`));
    expect((await flatline(run, { cwd })).exitCode).toBe(0);
    const { exitCode, stderr } = await flatline(['compare', 'latest', '--baseline'], {
      cwd,
    });
    expect(exitCode, stderr).toBe(expected);
  };
  await expectExitCode(210, 0);
  await expectExitCode(600, 1);
});

test('outside a repository, says that the directory of the project must become the root', async () => {
  const cwd = project();
  const { stdout, stderr } = await flatline(['init', '--connection', '--no-install', '-o', 'chat'], { cwd });
  expect(stderr).toMatch(
    /^warning: .*Make chat the root.*\n {2}at: chat\/\.github\/workflows\/flatline\.yml$/,
  );
  expect(stdout).toMatch(/^ {2}cd chat && git init .*\n {2}git add /m);

  const here = await flatline(['init', '--connection', '--no-install'], { cwd });
  expect(here.stderr).toBe('');
  expect(here.stdout).toMatch(/^ {2}git init .*\n {2}git add /m);
});

/** Globs for all GitHub workflows that this repository uses, generates or shows in its docs. */
const workflows = [
  '.github/workflows/*.yml',
  'action.yml',
  'harness/app/cli/templates/*.yml',
  'docs/**/*.md',
];

test('workflows use actions that run on a Node which GitHub still has', () => {
  // This is the first major version of each GitHub action that runs on Node.js 24.
  const oldest: Readonly<Record<string, number>> = {
    checkout: 5,
    'setup-node': 5,
    cache: 5,
    'upload-artifact': 6,
    'download-artifact': 7,
    'upload-pages-artifact': 5,
    'deploy-pages': 5,
    'configure-pages': 6,
  };
  const used = globSync(workflows, { cwd: packageRoot() }).flatMap((file) => [
    ...readFileSync(join(packageRoot(), file), 'utf8').matchAll(/uses: actions\/([\w-]+)@v(\d+)/g),
  ]);
  expect(used.length).toBeGreaterThan(20);
  expect(used.filter(([, action, version]) => !(Number(version) >= oldest[action!]!))).toEqual([]);
});
