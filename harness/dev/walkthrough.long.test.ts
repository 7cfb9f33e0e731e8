/**
 * Follows the README and Getting started from top to bottom, in a shell, with the package installed from a
 * fresh clone.
 */
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { packageRoot } from '../base/util/host.ts';
import { checkSandboxSupport } from '../run/cluster/real/sandbox-problem.ts';
import { elideOutputLikeGuide } from './testing/guides.ts';
import { writeTestFiles } from './testing/projects.ts';
import { type CommandStep, readWalkthroughSteps, type WalkthroughStep } from './testing/walkthrough.ts';

const root = packageRoot();
const work = mkdtempSync(join(tmpdir(), 'flatline-walkthrough-'));
const clone = join(work, 'flatline');
const installed = join(work, 'installed');
afterAll(() => rmSync(work, { recursive: true, force: true }));

const isCommand = (step: WalkthroughStep, start: string) =>
  step.kind === 'command' && step.command.startsWith(start);
const startsRealSystem = (step: WalkthroughStep) => isCommand(step, 'npx flatline run crash --system');

/**
 * Splits a page's steps into three groups: before, during and after the installation of flatline into the
 * user's project.
 */
function splitAtInstallation(page: string) {
  const steps = readWalkthroughSteps(page);
  const start = steps.findIndex((step) => isCommand(step, 'npm init'));
  const end = steps.findIndex((step) => isCommand(step, 'npm install')) + 1;
  return { inClone: steps.slice(0, start), install: steps.slice(start, end), inProject: steps.slice(end) };
}

const readme = splitAtInstallation('README.md');
const gettingStarted = splitAtInstallation('docs/getting-started.md');

function shell(command: string, cwd: string, env = {}) {
  const fromTestRunner = /^(CI|GITHUB_.*|FORCE_COLOR|NODE_OPTIONS|npm_(?!config_registry).*)$/;
  const inherited = Object.entries(process.env).filter(([name]) => !fromTestRunner.test(name));
  return execa('sh', ['-c', command], {
    cwd,
    reject: false,
    stdin: 'ignore',
    timeout: 800_000,
    extendEnv: false,
    env: {
      ...Object.fromEntries(inherited),
      NO_COLOR: '1',
      npm_config_prefer_offline: 'true',
      GIT_AUTHOR_NAME: 'test',
      GIT_AUTHOR_EMAIL: 'test@example.com',
      GIT_COMMITTER_NAME: 'test',
      GIT_COMMITTER_EMAIL: 'test@example.com',
      ...env,
    },
  });
}

async function runCommand({ command, exitCode, output }: CommandStep, cwd: string) {
  const ran = await shell(command.replace('/path/to/flatline', clone), cwd);
  expect(ran.exitCode, `${command}\n${ran.stdout}\n${ran.stderr}`).toBe(exitCode);
  if (output === undefined) return;
  // A live run gives different values every time, so compare only the labels of its results.
  const isLive = / run /.test(command) && !command.includes('--simulate');
  const labels = (text: string) => text.match(/^ *[A-Z][a-z]+( [a-z]+)*(?= {2})/gm) ?? [];
  if (isLive) {
    expect(labels(output)).not.toEqual([]);
    expect(labels(ran.stdout)).toEqual(expect.arrayContaining(labels(output)));
  } else {
    expect(elideOutputLikeGuide(ran.stdout, output)).toBe(output);
  }
}

function replaceInFile(cwd: string, path: string, before: string, after: string) {
  const text = readFileSync(join(cwd, path), 'utf8');
  expect(text).toContain(before);
  writeTestFiles(cwd, { [path]: text.replace(before, after) });
}

async function follow(steps: readonly WalkthroughStep[], cwd: string) {
  expect(steps).not.toEqual([]);
  for (const step of steps) {
    if (step.kind === 'command') await runCommand(step, cwd);
    else if (step.kind === 'file') writeTestFiles(cwd, { [step.path]: step.content });
    else replaceInFile(cwd, step.path, step.before, step.after);
  }
}

const setUp = (command: string, cwd: string) => runCommand({ kind: 'command', command, exitCode: 0 }, cwd);

/** Creates a git repository with a remote, and installs flatline in it. */
async function createProject(name: string) {
  const cwd = join(work, name);
  cpSync(installed, cwd, { recursive: true, verbatimSymlinks: true });
  await setUp(`git init --bare ../${name}.git && git init -b main`, cwd);
  await setUp(`git remote add origin ../${name}.git && git config push.default current`, cwd);
  return cwd;
}

const noSandbox = await checkSandboxSupport();

describe.skipIf(!existsSync(join(root, '.git')))('a new user', () => {
  beforeAll(async () => {
    // Build a git repository from the working tree, so that uncommitted changes are tested too.
    const { stdout } = await execa('git', ['ls-files', '-z', '-co', '--exclude-standard'], { cwd: root });
    const paths = stdout.split('\0').filter((path) => path !== '' && existsSync(join(root, path)));
    for (const path of paths) cpSync(join(root, path), join(clone, path));
    await setUp('git init -b main && git add --all && git commit --quiet --message tree', clone);
    mkdirSync(installed);
    await follow(readme.install, installed);
  }, 900_000);

  test('installs flatline in the same way from both pages', () => {
    expect(gettingStarted.inClone).toEqual([]);
    expect(gettingStarted.install).toEqual(readme.install);
  });

  test.concurrent('runs the demo in a clone', async () => {
    // Skip the README's `npm test` step, because `.ci/run` has already run it before this file.
    const steps = readme.inClone.filter((step) => !isCommand(step, 'npm test'));
    await follow(steps, clone);
    expect(existsSync(join(clone, '.flatline/latest/report.html'))).toBe(true);
  });

  test.concurrent('follows the README', async () => {
    const steps = readme.inProject.filter((step) => !startsRealSystem(step));
    await follow(steps, await createProject('readme'));
  });

  test.concurrent('follows Getting started to a green CI job, which a short timeout turns red', async () => {
    const cwd = await createProject('getting-started');
    await follow(gettingStarted.inProject, cwd);

    replaceInFile(cwd, 'scenarios/gc.yaml', 'timeout=700ms', 'timeout=300ms');
    const onGitHub = { CI: 'true', GITHUB_ACTIONS: 'true' };
    const red = await shell('npx flatline run --project simulated', cwd, onGitHub);
    expect(red.exitCode).toBe(1);
    expect(red.stdout).toMatch(/^::error file=scenarios\/gc\.yaml,line=11,.*false_positive_rate < 5\/h/m);
  });

  test.skipIf(noSandbox)('starts the real system of the README', async () => {
    await follow(readme.inProject.filter(startsRealSystem), await createProject('real-system'));
  });
});
