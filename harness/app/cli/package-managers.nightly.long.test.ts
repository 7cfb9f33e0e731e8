/** Uses the packed package with the real pnpm, Yarn and Jest, which come from the registry. */
import { copyFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { drawNightlySample } from '../../dev/testing/nightly-sample.ts';
import { getPackedFlatline } from '../../dev/testing/package.ts';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';

const TIMEOUT_MS = 900_000;
const SIMULATE = 'run silent --simulate --jobs 1 --no-config --system';
const HEARTBEAT = readFileSync(new URL('./templates/heartbeat.mjs', import.meta.url), 'utf8');
/** ws is a CommonJS package with an ES module in front, and p-retry has only ES modules. */
const PACKAGE_IMPORTS =
  "import { WebSocket } from 'ws';\nimport retry from 'p-retry';\nvoid [WebSocket, retry];\n";

async function shell(command: string, cwd: string): Promise<string> {
  const { stdout: registry } = await execa('npm', ['config', 'get', 'registry']);
  const fromTestRunner = /^(CI|GITHUB_.*|FORCE_COLOR|NODE_OPTIONS|npm_.*)$/;
  const env = {
    ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !fromTestRunner.test(name))),
    npm_config_registry: registry,
    YARN_NPM_REGISTRY_SERVER: registry,
    YARN_ENABLE_TELEMETRY: '0',
    GITHUB_STEP_SUMMARY: '/dev/null',
    MAX_LIVE_MINUTES: '0',
  };
  const options = { cwd, env, extendEnv: false, reject: false, all: true, stdin: 'ignore' } as const;
  const { exitCode, all } = await execa('bash', ['-ec', command], options);
  expect(exitCode, `${command}\n${all}`).toBe(0);
  return all;
}

async function createProject(manifest: object): Promise<string> {
  const cwd = createTestFolder();
  writeTestFiles(cwd, { 'package.json': { name: 'app', private: true, ...manifest } });
  copyFileSync(await getPackedFlatline(), join(cwd, 'flatline.tgz'));
  await shell('git init -q', cwd);
  return cwd;
}

/** Runs the workflow's commands in a fresh clone, with one simulated scenario and no live one. */
async function replayWorkflow(repository: string): Promise<void> {
  await shell(
    'git add . && git -c user.name=test -c user.email=test@example.org commit -qm test',
    repository,
  );
  const clone = createTestFolder();
  await execa('git', ['clone', '-q', repository, clone]);
  const workflow = readFileSync(join(clone, '.github/workflows/flatline.yml'), 'utf8');
  const { jobs } = parse(workflow) as { jobs: { run: { steps: { run?: string }[] } } };
  for (const command of jobs.run.steps.flatMap(({ run }) => run ?? []))
    await shell(
      command.replace(/flatline run --grep-invert .*/, `flatline ${SIMULATE} ./heartbeat.mjs`),
      clone,
    );
}

const MANAGERS = [
  { packageManager: 'pnpm@10.18.0', tool: 'pnpm@10.18.0', runner: 'pnpm exec' },
  { packageManager: 'yarn@1.22.22', tool: 'yarn@1.22.22', runner: 'yarn' },
  { packageManager: 'yarn@4.18.1', tool: '@yarnpkg/cli-dist@4.18.1', runner: 'yarn' },
];

test.each(drawNightlySample('package-managers', MANAGERS))(
  'the workflow of init passes with $packageManager',
  { timeout: TIMEOUT_MS },
  async (manager) => {
    const cwd = await createProject({ packageManager: manager.packageManager });
    const tool = `npx --yes ${manager.tool}`;
    await shell(`${tool} add -D flatline@file:./flatline.tgz`, cwd);
    const printed = await shell(`${tool} flatline init --connection`, cwd);
    expect(printed).toContain(`  ${manager.runner} flatline run `);
    await replayWorkflow(cwd);
  },
);

test("programs import packages from the archives of Plug'n'Play", { timeout: TIMEOUT_MS }, async () => {
  const cwd = await createProject({ packageManager: 'yarn@4.18.1' });
  const yarn = 'npx --yes @yarnpkg/cli-dist@4.18.1';
  const files = {
    'plain.mjs': `${PACKAGE_IMPORTS}${HEARTBEAT}`,
    'stripped.ts': `${PACKAGE_IMPORTS}${HEARTBEAT}\ntype Unused = number;`,
    'compiled.ts': `${PACKAGE_IMPORTS}${HEARTBEAT}\nenum Unused { First }`,
  };
  writeTestFiles(cwd, files);
  await shell(`${yarn} add -D flatline@file:./flatline.tgz ws@8 p-retry@6`, cwd);
  for (const file of Object.keys(files)) await shell(`${yarn} flatline ${SIMULATE} ./${file}`, cwd);
});

test('run() loads files in Jest, and virtual time starts after tsx', { timeout: TIMEOUT_MS }, async () => {
  const cwd = await createProject({});
  writeTestFiles(cwd, {
    'heartbeat.ts': HEARTBEAT,
    'detector.ts': readFileSync(new URL('./templates/detector.ts', import.meta.url), 'utf8'),
    'scenario.mjs': `export default { name: 'mine', duration: '20s', faults: [{ fault: 'crash', node: 'n1', at: '5s' }] };`,
    'cluster.mjs': `import { defineSystem, logLines } from 'flatline';
      export default defineSystem({
        settings: {},
        model: () => ({ interval: 100, use: 'fixed', with: { timeout: 500 } }),
        log: logLines({ suspicion: 'down', suspect: [/(?<peer>\\S+) down/], trust: [/(?<peer>\\S+) up/] }),
        run: { members: 2, start: () => [{ command: ['node', 'member.mjs'], ready: /ready/ }] },
      });`,
    'member.mjs': "console.log('ready');\nsetInterval(() => {}, 1000);",
    'files.test.mjs': `import { run } from 'flatline';
      import cluster from './cluster.mjs';
      test.each([[cluster], ['./cluster.mjs']])('a cluster', async (system) => {
        const result = await run({ scenario: { duration: '5s' }, system, simulate: true, jobs: 1 });
        expect(result.json.scenarios[0].trialCount.completed).toBeGreaterThan(0);
      }, 200_000);
      test('files', async () => {
        const result = await run({ scenario: './scenario.mjs', detectors: ['./detector.ts'], simulate: '1m', jobs: 1 });
        expect(result.failures).toEqual([]);
      }, 200_000);`,
  });
  await shell('npm install --ignore-scripts ./flatline.tgz jest@30.5.2 tsx@4', cwd);
  await shell('node --experimental-vm-modules node_modules/jest/bin/jest.js --watchman=false', cwd);
  await shell(`NODE_OPTIONS='--import tsx' node_modules/.bin/flatline ${SIMULATE} ./heartbeat.ts`, cwd);
});
