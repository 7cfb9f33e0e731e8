/** Follows the README and Getting started from top to bottom, in a shell. */
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { elideOutputLikeGuide } from './guides.ts';
import { writeTestFiles } from './projects.ts';
import { type CommandStep, readWalkthroughSteps, type WalkthroughStep } from './walkthrough.ts';

/** The source from which both pages install flatline. */
const DOCUMENTED_SOURCE = 'git+file:///path/to/flatline';

export function isCommandStep(step: WalkthroughStep, start: string): step is CommandStep {
  return step.kind === 'command' && step.command.startsWith(start);
}

/** The steps of a page before, during and after the installation of flatline into the user's project. */
interface PageSteps {
  readonly inClone: readonly WalkthroughStep[];
  readonly install: CommandStep;
  readonly inProject: readonly WalkthroughStep[];
}

/** A file that a page shows before the installation is one that the user's project already has. */
function splitAtInstallation(page: string): PageSteps {
  const steps: WalkthroughStep[] = readWalkthroughSteps(page).filter(
    (step) => !isCommandStep(step, 'npm init'),
  );
  const install = steps.find((step) => isCommandStep(step, 'npm install'))!;
  const before = steps.slice(0, steps.indexOf(install));
  const after = steps.slice(before.length + 1);
  return {
    inClone: before.filter(({ kind }) => kind === 'command'),
    install,
    inProject: [...before.filter(({ kind }) => kind === 'file'), ...after],
  };
}

export const README_STEPS: PageSteps = splitAtInstallation('README.md');
export const GETTING_STARTED_STEPS: PageSteps = splitAtInstallation('docs/getting-started.md');

function runInShell(command: string, cwd: string, env: Record<string, string> = {}) {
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

/** Returns the command's standard output. */
export async function runCommand({ command, exitCode, output }: CommandStep, cwd: string): Promise<string> {
  const ran = await runInShell(command, cwd);
  expect(ran.exitCode, `${command}\n${ran.stdout}\n${ran.stderr}`).toBe(exitCode);
  if (output !== undefined) expect(elideOutputLikeGuide(ran.stdout, output)).toBe(output);
  return ran.stdout;
}

function replaceInFile(cwd: string, path: string, before: string, after: string): void {
  const text = readFileSync(join(cwd, path), 'utf8');
  expect(text).toContain(before);
  writeTestFiles(cwd, { [path]: text.replace(before, after) });
}

async function followSteps(steps: readonly WalkthroughStep[], cwd: string): Promise<void> {
  expect(steps).not.toEqual([]);
  for (const step of steps) {
    if (step.kind === 'command') await runCommand(step, cwd);
    else if (step.kind === 'file') writeTestFiles(cwd, { [step.path]: step.content });
    else replaceInFile(cwd, step.path, step.before, step.after);
  }
}

export async function runSetupCommand(command: string, cwd: string): Promise<void> {
  await runCommand({ kind: 'command', command, exitCode: 0 }, cwd);
}

/**
 * Defines the tests of the steps that take place in the user's project.
 * @param prepareSource returns what `npm install` installs flatline from
 * @param pages whether to follow only the README, or Getting started too
 */
export function defineNewUserTests(
  prepareSource: () => Promise<string>,
  pages: readonly ('README' | 'Getting started')[],
): void {
  const work = mkdtempSync(join(tmpdir(), 'flatline-walkthrough-'));
  const installed = join(work, 'installed');
  afterAll(() => rmSync(work, { recursive: true, force: true }));

  beforeAll(async () => {
    const source = await prepareSource();
    mkdirSync(installed);
    await runSetupCommand('npm init --yes', installed);
    await runSetupCommand(README_STEPS.install.command.replace(DOCUMENTED_SOURCE, source), installed);
  }, 900_000);

  async function createProject(name: string): Promise<string> {
    const cwd = join(work, name);
    cpSync(installed, cwd, { recursive: true, verbatimSymlinks: true });
    await runSetupCommand(`git init --bare ../${name}.git && git init -b main`, cwd);
    await runSetupCommand(`git remote add origin ../${name}.git && git config push.default current`, cwd);
    return cwd;
  }

  if (pages.includes('README'))
    test('follows the README, in a project without a DOM of its own', async () => {
      const cwd = await createProject('readme');
      await followSteps(README_STEPS.inProject, cwd);
      expect(existsSync(join(cwd, 'node_modules', 'happy-dom'))).toBe(false);
    });

  if (!pages.includes('Getting started')) return;

  test('follows Getting started to a green CI job, which a short timeout turns red', async () => {
    const cwd = await createProject('getting-started');
    await followSteps(GETTING_STARTED_STEPS.inProject, cwd);

    replaceInFile(cwd, 'scenarios/gc.yaml', 'timeout=5s', 'timeout=3s');
    const onGitHub = { CI: 'true', GITHUB_ACTIONS: 'true' };
    const red = await runInShell('npx flatline run --project simulated', cwd, onGitHub);
    expect(red.exitCode).toBe(1);
    expect(red.stdout).toMatch(/^::error file=scenarios\/gc\.yaml,line=12,.*false_positive_rate < 1\/day/m);
  });
}
