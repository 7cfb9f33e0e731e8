import { globSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import type { Result } from '../../base/result.ts';
import { packageRoot } from '../../base/util/host.ts';
import { flatline } from '../../dev/testing/cli.ts';
import type { WorkflowJob } from '../../dev/testing/github.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';

interface Workflow {
  readonly jobs: Readonly<Record<string, WorkflowJob>>;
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
const ofGithub = { CI: 'true', GITHUB_ACTIONS: 'true', FORCE_COLOR: '1' };

test('creates a project that runs, with a workflow that works from end to end', async () => {
  const cwd = project();
  const { exitCode, stdout } = await flatline(['init', '--no-install', '--json'], { cwd });
  expect(exitCode).toBe(0);
  expect(JSON.parse(stdout)).toContain('.github/workflows/flatline.yml');

  // Simulate the live project too, because a live run would take as long as its scenario.
  const config = join(cwd, 'flatline.config.ts');
  const virtual = readFileSync(config, 'utf8').replace("cluster: 'live'", "cluster: 'simulated'");
  writeFileSync(config, virtual);
  const { jobs } = parse(readFileSync(join(cwd, '.github/workflows/flatline.yml'), 'utf8')) as Workflow;
  const summary = join(cwd, 'summary');
  // Runs the flatline commands of a workflow job, with npx replaced by this repository's source.
  const shell = async (job: string, shard: number): Promise<string> => {
    const lines = jobs[job]!.steps.flatMap(({ run = '' }) => (/flatline (run|merge)/.test(run) ? [run] : []));
    const script = lines
      .join('\n')
      .replace(/\$\{\{ matrix\.shard \}\}/g, String(shard))
      .replaceAll('npx --no -- flatline', FLATLINE_FROM_SOURCE);
    const env = { ...ofGithub, GITHUB_STEP_SUMMARY: summary };
    const done = await execa('bash', ['-ec', script], { cwd, env, reject: false });
    expect(done.exitCode, done.stderr).toBe(0);
    return done.stdout;
  };
  for (const shard of [1, 2]) {
    const printed = await shell('run', shard);
    expect(printed).not.toContain('::');
    mkdirSync(join(cwd, 'shards'), { recursive: true });
    await execa('mv', ['.flatline/runs', `shards/shard-${shard}`], { cwd });
  }
  const summarized = await shell('report', 1);
  expect(summarized).toContain('\n::notice title=flatline::');
  expect(summarized).toContain('\u001b[32mfixed 500ms and my-detector');
  expect(summarized).not.toContain('::error');
  expect(summarized).toMatch(/^::warning title=No baseline::.*--project simulated --update-baseline/m);
  const result = JSON.parse(readFileSync(join(cwd, '.flatline/latest/result.json'), 'utf8')) as Result;
  expect(result.scenarios.map(({ title }) => title)).toEqual([
    'simulated › first',
    'simulated › soak',
    'live › first',
  ]);
  expect(result.scenarios.flatMap(({ checks }) => checks.map(({ verdict }) => verdict))).not.toContain(
    'fail',
  );
  expect(readFileSync(join(cwd, '.flatline/latest/junit.xml'), 'utf8')).toContain(
    '<testsuite name="simulated › first',
  );
  expect(readFileSync(summary, 'utf8')).toMatch(
    /fixed 500ms and my-detector passed all checks[\s\S]*\| ✅ pass \|/,
  );
});

test.each(['workflow.yml', 'connection-workflow.yml'])('%s fails a renamed detector', async (template) => {
  const cwd = project();
  const { jobs } = parse(
    readFileSync(new URL(`./templates/${template}`, import.meta.url), 'utf8'),
  ) as Workflow;
  const script = Object.values(jobs)
    .flatMap(({ steps }) => steps)
    .find(({ run }) => run?.includes('flatline compare'))!
    .run!.replaceAll('npx --no -- flatline', FLATLINE_FROM_SOURCE);
  const compareAfterRun = async (...args) => {
    await flatline(['run', 'crash', '--simulate', '--reporter', 'json', '-d', 'fixed', ...args], { cwd });
    return execa('bash', ['-ec', script], { cwd, reject: false });
  };
  expect(await compareAfterRun('chen', '--update-baseline')).toMatchObject({ exitCode: 0 });
  expect(await compareAfterRun('phi')).toMatchObject({
    exitCode: 1,
    stdout: expect.stringMatching(/missing in latest: chen.*::error.*--update-baseline/s),
  });
});

test('the project includes scenarios that end in .yml', async () => {
  const cwd = project();
  await flatline(['init', '--no-install'], { cwd });
  const scenario = 'duration: 10s\nfaults: [{ fault: crash, node: n1, at: 5s }]\n';
  writeFileSync(join(cwd, 'scenarios/other.yml'), scenario);
  const { stdout } = await flatline(['run', '--list'], { cwd });
  expect(stdout).toMatch(/^simulated › other /m);
});

test('adds what it needs to a project that has grown', async () => {
  const cwd = project();
  writeFileSync(join(cwd, 'pnpm-lock.yaml'), '');
  writeFileSync(join(cwd, '.gitignore'), 'node_modules');
  await flatline(['init', '--no-install'], { cwd });
  expect(readFileSync(join(cwd, '.gitignore'), 'utf8')).toBe('node_modules\n.flatline/\n');
  const text = readFileSync(join(cwd, '.github/workflows/flatline.yml'), 'utf8');
  const { jobs } = parse(text) as Workflow;
  expect(jobs['report']!.steps.map(({ run }) => run)).toContain(
    'npx --yes pnpm@10 install --frozen-lockfile',
  );
});

test('puts the workflow of a package below the root of a repository where GitHub finds it', async () => {
  const root = createTestFolder();
  mkdirSync(join(root, '.git'));
  const cwd = join(root, 'packages/detectors');
  mkdirSync(cwd, { recursive: true });
  await flatline(['init', '--no-install'], { cwd });
  const text = readFileSync(join(root, '.github/workflows/flatline-detectors.yml'), 'utf8');
  const { name, defaults, jobs } = parse(text) as Workflow & { name: string; defaults: unknown };
  expect([name, defaults]).toEqual([
    'flatline-detectors',
    { run: { 'working-directory': 'packages/detectors' } },
  ]);
  const paths = Object.values(jobs).flatMap(({ steps }) =>
    steps.flatMap((step) => step.with?.['path'] ?? []),
  );
  expect(paths).toEqual([
    '~/.cache/flatline',
    'packages/detectors/.flatline/runs',
    'packages/detectors/shards',
    'packages/detectors/.flatline/runs',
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
    expect.stringContaining('compare latest --baseline --fail-on-missing'),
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
    await execa('bash', ['-c', `${FLATLINE_FROM_SOURCE} ${run.join(' ')} --jobs 1`], { cwd });
    const { exitCode, stderr } = await flatline(['compare', 'latest', '--baseline'], { cwd });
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
