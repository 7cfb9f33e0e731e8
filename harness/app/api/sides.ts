/** Finds what a side of a comparison names: an earlier result, or code to run first. */
import { existsSync, mkdtempSync, readFileSync, realpathSync, rmSync, statSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, extname, join, relative, resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa, execaSync } from 'execa';
import type { Result } from '../../base/result.ts';
import { EXIT, FlatlineError } from '../../base/util/errors.ts';
import { shellQuoted } from '../../base/util/escape.ts';
import { makeFolder } from '../../base/util/files.ts';
import { packageRoot } from '../../base/util/host.ts';
import { parseDetector } from '../../judge/candidates/parse.ts';
import { namesFile } from '../../judge/candidates/resolve.ts';
import { baselineSide, isBaseline, readBaseline } from '../../judge/compare/baseline.ts';
import { type Side, sideOf } from '../../judge/compare/result.ts';
import { rejectOtherOutput } from '../../judge/stored/other-output.ts';
import { readResult } from '../../judge/stored/result.ts';
import { isScenarioPath } from '../../run/scenario/find.ts';
import { findResult } from '../../trace/run-folder.ts';

/** Code that `flatline run` has to run to get a result. */
export interface Version {
  /** As the user typed it. */
  readonly name: string;
  /** Undefined for the working tree. */
  readonly commit?: string;
  /** The repository, or the current folder outside of one. */
  readonly root: string;
}

export function isVersion(found: Side | Version): found is Version {
  return 'root' in found;
}

/** Runs nothing, so that a wrong name fails at once. */
export async function findSide(name: string, out: string): Promise<Side | Version> {
  const repository = await repositoryRoot();
  if (name === '.') return { name, root: repository ?? realpathSync('.') };
  if (statSync(name, { throwIfNoEntry: false })?.isFile() && isBaseline(name))
    return baselineSide(readBaseline(name), name);
  if (findResult(name, out) !== undefined) {
    const { result } = readResult(name, out);
    return sideOf(result, name, `run ${result.id}`);
  }
  const commit = repository && (await findCommit(name));
  if (commit) return { name, commit, root: repository };
  rejectOtherOutput(name);
  throw new FlatlineError('unknown-name', `unknown run, baseline or commit "${name}"`, {
    where: repository
      ? `searched ${resolve(out)} and the git repository ${repository}`
      : `searched ${resolve(out)}; the current directory is not in a git repository`,
    fix: 'pass a run (its id, its directory, its result.json or latest), a baseline file, a git commit, branch or tag, or . for the working tree',
  });
}

/** What `flatline run` gets, the same for both sides. */
export interface RunArguments {
  readonly scenarios: readonly string[];
  readonly detectors: readonly string[];
  readonly flags: readonly string[];
  /** Projects of the configuration, each side’s own, instead of scenarios. */
  readonly projects?: readonly string[] | undefined;
}

/** Runs the working tree in place, and a commit in a temporary checkout. */
export async function runVersion(version: Version, args: RunArguments, stop: AbortSignal): Promise<Side> {
  const { name, commit, root } = version;
  const temporary = realpathSync(mkdtempSync(join(tmpdir(), 'flatline-compare-')));
  const checkout = join(temporary, 'checkout');
  const remove = (): void => {
    rmSync(temporary, { recursive: true, force: true });
    // forced twice, since git locks a worktree that it did not finish
    if (commit) execaSync('git', ['worktree', 'remove', '--force', '--force', checkout], gitOptions(root));
  };
  // a second Ctrl-C exits without running `finally`
  process.once('exit', remove);
  try {
    if (commit) await checkOut(version, checkout, stop);
    const out = join(temporary, 'out');
    await runFlatline(version, commit ? checkout : root, out, args, stop);
    return sideOf(readNewResult(version, out), name, titleOf(version));
  } finally {
    process.off('exit', remove);
    remove();
  }
}

export function titleOf({ commit }: Version): string {
  return commit ? `commit ${commit.slice(0, 10)}` : 'the working tree';
}

async function checkOut({ commit, root }: Version, checkout: string, stop: AbortSignal): Promise<void> {
  const { failed, stderr } = await git(root, 'worktree', 'add', '--detach', '--quiet', checkout, commit!);
  stop.throwIfAborted();
  if (failed)
    throw new FlatlineError('command-failed', `git cannot check out ${commit}: ${stderr}`, { where: root });
  // packages may be installed in the current folder, or in any folder between it and the root
  for (let folder = realpathSync('.'); ; folder = dirname(folder)) {
    const target = join(checkout, relative(root, folder));
    const [installed, link] = [folder, target].map((path) => join(path, 'node_modules'));
    if (existsSync(installed!) && !existsSync(link!)) {
      makeFolder(target);
      symlinkSync(installed!, link!, 'junction');
    }
    if (folder === root) return;
  }
}

/** Exit codes of runs that have a result, whether or not its checks passed. */
const HAS_RESULT: readonly (number | undefined)[] = [EXIT.ok, EXIT.failed, EXIT.inconclusive, EXIT.invalid];

async function runFlatline(
  version: Version,
  checkout: string,
  out: string,
  args: RunArguments,
  stop: AbortSignal,
): Promise<void> {
  const cwd = join(checkout, relative(version.root, realpathSync('.')));
  makeFolder(cwd);
  checkPaths(version, cwd, args);
  const command = [
    'run',
    ...args.scenarios,
    ...args.flags,
    ...args.detectors.flatMap((detector) => ['-d', detector]),
    ...(args.projects ? ['--project', args.projects.join(',')] : ['--no-config']),
    '--simulate',
    '--reporter',
    'json',
  ];
  const running = execa(process.execPath, [...flatlineIn(checkout, version.root), ...command, '--out', out], {
    cwd,
    stdin: 'ignore',
    stdout: 'ignore',
    reject: false,
    cancelSignal: stop,
    // a detector in another language may take ten seconds to answer, and is ended after that
    forceKillAfterDelay: 15_000,
  });
  // two signals: nobody needs its results, so it ends at once, with the programs that it started
  const endAtOnce = (): void => void running.kill('SIGINT');
  stop.addEventListener('abort', endAtOnce, { once: true });
  const { exitCode, stderr } = await running;
  stop.removeEventListener('abort', endAtOnce);
  stop.throwIfAborted();
  if (HAS_RESULT.includes(exitCode)) return;
  const message = errorIn(stderr, checkout, out) || `exit code ${exitCode}`;
  throw new FlatlineError('command-failed', `flatline run failed in ${titleOf(version)}: ${message}`, {
    where: ['flatline', ...command].map(shellQuoted).join(' '),
  });
}

/** An older flatline, in its own repository, may write another format. */
function readNewResult(version: Version, out: string): Result {
  try {
    return readResult('latest', out).result;
  } catch (error) {
    if (!(error instanceof FlatlineError)) throw error;
    const what = `cannot read the result of ${titleOf(version)}: ${error.message}`;
    throw new FlatlineError('not-comparable', what, { fix: 'use a later commit' });
  }
}

/** In its own repository, flatline is what is compared: each checkout runs its own. */
function flatlineIn(checkout: string, root: string): string[] {
  if (packageRoot() === root) {
    // its place differs between commits
    const { scripts } = JSON.parse(readFileSync(join(checkout, 'package.json'), 'utf8')) as {
      scripts: { flatline: string };
    };
    return ['--conditions=flatline-source', join(checkout, scripts.flatline.split(' ').at(-1)!)];
  }
  const installed = fileURLToPath(new URL(`../cli/bin${extname(import.meta.url)}`, import.meta.url));
  return installed.endsWith('.ts') ? ['--conditions=flatline-source', installed] : [installed];
}

function checkPaths(version: Version, cwd: string, { scenarios, detectors }: RunArguments): void {
  const files = detectors.map((detector) => parseDetector(detector).use).filter(namesFile);
  for (const path of [...scenarios.filter(isScenarioPath), ...files]) {
    if (existsSync(resolve(cwd, path))) continue;
    const here = resolve(path);
    throw new FlatlineError('file-not-found', `${path} does not exist in ${titleOf(version)}`, {
      fix:
        version.commit && existsSync(here)
          ? `to use the working tree’s file on both sides, give its absolute path: ${here}`
          : 'use a file that exists on both sides',
    });
  }
}

/** The error that flatline printed, without its code and without paths of temporary folders. */
function errorIn(stderr: string, checkout: string, out: string): string {
  const error = stderr
    .slice(Math.max(0, stderr.indexOf('error: ')))
    .replace(/^error: /, '')
    .replace(/^(.*) \[[a-z-]+\]/, '$1');
  const lines = error.split('\n').filter((line) => !line.includes(out));
  return lines.join('\n').replaceAll(`${checkout}${sep}`, '').trim();
}

async function repositoryRoot(): Promise<string | undefined> {
  const { stdout, failed } = await git('.', 'rev-parse', '--show-toplevel');
  return failed ? undefined : resolve(stdout);
}

async function findCommit(name: string): Promise<string | undefined> {
  const { stdout, failed } = await git(
    '.',
    'rev-parse',
    '--verify',
    '--quiet',
    '--end-of-options',
    `${name}^{commit}`,
  );
  return failed ? undefined : stdout;
}

async function git(cwd: string, ...args: readonly string[]) {
  // hooks of the repository are not meant for temporary checkouts
  return execa('git', ['-c', 'core.hooksPath=/dev/null', ...args], gitOptions(cwd));
}

function gitOptions(cwd: string) {
  // git sets these variables for hooks, and flatline may run in one
  const env = { GIT_DIR: undefined, GIT_WORK_TREE: undefined, GIT_INDEX_FILE: undefined };
  return { cwd, env, reject: false } as const;
}
