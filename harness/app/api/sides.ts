/**
 * Resolves an argument of `flatline compare` to a saved result, a commit or the working tree. Runs the
 * scenarios for a commit or the working tree.
 */

import { existsSync, mkdtempSync, readFileSync, realpathSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, extname, join, relative, resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa, execaSync } from 'execa';
import { linkFolder } from '../../base/platform/links.ts';
import { quoteShellArgument } from '../../base/platform/quoting.ts';
import type { Result } from '../../base/result.ts';
import { EXIT_CODES, FlatlineError } from '../../base/util/errors.ts';
import { ensureFolder } from '../../base/util/files.ts';
import { packageRoot } from '../../base/util/host.ts';
import { parseDetectorFlag } from '../../candidates/loading/parse.ts';
import { isFilePath } from '../../candidates/loading/resolve.ts';
import { NOT_SIMULATED_MESSAGE } from '../../candidates/programs/real-systems.ts';
import { baselineToComparisonSide, isBaselineFile, readBaseline } from '../../judge/compare/baseline.ts';
import { type ComparisonSide, resultToComparisonSide } from '../../judge/compare/result.ts';
import { rejectNonRunOutput } from '../../judge/stored/other-output.ts';
import { readStoredOverhead } from '../../judge/stored/overhead.ts';
import { readStoredResult } from '../../judge/stored/result.ts';
import { isScenarioPath } from '../../run/scenario/find.ts';
import { findResultFile } from '../../trace/run-folder.ts';

/**
 * A commit or the working tree. Unlike a saved result, it can be compared only after `flatline run` has run
 * on it.
 */
export interface CodeVersion {
  /** The name that the user typed, such as `main` or `.`. */
  readonly name: string;
  /** The commit hash, or undefined for the working tree. */
  readonly commit?: string;
  /** The root of the git repository, or the working directory if there is no repository. */
  readonly root: string;
}

export function isCodeVersion(side: ComparisonSide | CodeVersion): side is CodeVersion {
  return 'root' in side;
}

/**
 * Resolves a name to a baseline, a saved run, a commit or the working tree. Runs nothing, so a mistyped name
 * fails immediately.
 */
export async function findComparisonSide(name: string, out: string): Promise<ComparisonSide | CodeVersion> {
  const repository = await repositoryRoot();
  if (name === '.') return { name, root: repository ?? realpathSync('.') };
  if (statSync(name, { throwIfNoEntry: false })?.isFile() && isBaselineFile(name))
    return baselineToComparisonSide(readBaseline(name), name);
  if (findResultFile(name, out) !== undefined) {
    const { result, folder } = readStoredResult(name, out);
    return resultToComparisonSide(result, name, `run ${result.id}`, readStoredOverhead(result, folder));
  }
  const commit = repository && (await findCommit(name));
  if (commit) return { name, commit, root: repository };
  rejectNonRunOutput(name);
  throw new FlatlineError('unknown-name', `unknown run, baseline or commit "${name}"`, {
    where: repository
      ? `searched ${resolve(out)} and the git repository ${repository}`
      : `searched ${resolve(out)}; the current directory is not in a git repository`,
    fix: 'pass a run (its id, its directory, its result.json or latest), a baseline file, a git commit, branch or tag, or . for the working tree',
  });
}

/** The arguments for `flatline run`, which are identical for both sides of a comparison. */
export interface VersionRunArguments {
  readonly scenarios: readonly string[];
  readonly detectors: readonly string[];
  readonly flags: readonly string[];
  /**
   * The projects to run instead of `scenarios`. Each compared commit looks them up in its own config file.
   */
  readonly projects?: readonly string[] | undefined;
}

/** Runs the scenarios on a code version: the working tree in place, or a commit in a temporary checkout. */
export async function runCodeVersion(
  version: CodeVersion,
  args: VersionRunArguments,
  stop: AbortSignal,
): Promise<ComparisonSide> {
  const { name, commit, root } = version;
  const temporary = realpathSync(mkdtempSync(join(tmpdir(), 'flatline-compare-')));
  const checkout = join(temporary, 'checkout');
  const remove = (): void => {
    rmSync(temporary, { recursive: true, force: true });
    // `--force` is needed twice, because git locks a worktree whose creation was interrupted.
    if (commit) execaSync('git', ['worktree', 'remove', '--force', '--force', checkout], gitOptions(root));
  };
  // A second Ctrl-C exits the process without running `finally`.
  process.once('exit', remove);
  try {
    if (commit) await checkOut(version, checkout, stop);
    const out = join(temporary, 'out');
    await runFlatline(version, commit ? checkout : root, out, args, stop);
    const { result, folder } = readNewResult(version, out);
    return resultToComparisonSide(
      result,
      name,
      describeCodeVersion(version),
      readStoredOverhead(result, folder),
    );
  } finally {
    process.off('exit', remove);
    remove();
  }
}

export function describeCodeVersion({ commit }: CodeVersion): string {
  return commit ? `commit ${commit.slice(0, 10)}` : 'the working tree';
}

async function checkOut({ commit, root }: CodeVersion, checkout: string, stop: AbortSignal): Promise<void> {
  const { failed, stderr } = await git(root, 'worktree', 'add', '--detach', '--quiet', checkout, commit!);
  stop.throwIfAborted();
  if (failed)
    throw new FlatlineError('command-failed', `git cannot check out ${commit}: ${stderr}`, { where: root });
  // Link every node_modules from the working directory up to the repository root, since any of them may be
  // needed.
  for (let folder = realpathSync('.'); ; folder = dirname(folder)) {
    const target = join(checkout, relative(root, folder));
    const installed = join(folder, 'node_modules');
    const link = join(target, 'node_modules');
    if (existsSync(installed) && !existsSync(link)) {
      ensureFolder(target);
      linkFolder(installed, link);
    }
    if (folder === root) return;
  }
}

/** The exit codes with which `flatline run` has produced a result, whether or not its checks passed. */
const EXIT_CODES_WITH_RESULT: readonly (number | undefined)[] = [
  EXIT_CODES.ok,
  EXIT_CODES.failed,
  EXIT_CODES.inconclusive,
  EXIT_CODES.invalid,
];

async function runFlatline(
  version: CodeVersion,
  checkout: string,
  out: string,
  args: VersionRunArguments,
  stop: AbortSignal,
): Promise<void> {
  const cwd = join(checkout, relative(version.root, realpathSync('.')));
  ensureFolder(cwd);
  requirePathsExist(version, cwd, args);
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
  const running = execa(
    process.execPath,
    [...flatlineEntryArguments(checkout, version.root), ...command, '--out', out],
    {
      cwd,
      stdin: 'ignore',
      stdout: 'ignore',
      reject: false,
      cancelSignal: stop,
      // While it stops, the child may still wait up to ten seconds for a detector that runs as an external
      // program.
      forceKillAfterDelay: 15_000,
    },
  );
  // On abort, `cancelSignal` sends the child a first signal, which starts an orderly shutdown. Its results
  // are not needed, so send a second signal, which makes the child and its own children exit immediately.
  const endAtOnce = (): void => void running.kill('SIGINT');
  stop.addEventListener('abort', endAtOnce, { once: true });
  const { exitCode, stderr } = await running;
  stop.removeEventListener('abort', endAtOnce);
  stop.throwIfAborted();
  if (EXIT_CODES_WITH_RESULT.includes(exitCode)) return;
  const message = extractErrorMessage(stderr, checkout, out) || `exit code ${exitCode}`;
  const isLiveOnly =
    message.startsWith(NOT_SIMULATED_MESSAGE) || message.includes('cannot run in virtual time');
  if (args.projects && isLiveOnly) throw realSystemError(version, args.projects);
  throw new FlatlineError(
    'command-failed',
    `flatline run failed in ${describeCodeVersion(version)}: ${message}`,
    {
      where: ['flatline', ...command].map(quoteShellArgument).join(' '),
    },
  );
}

function realSystemError(version: CodeVersion, projects: readonly string[]): FlatlineError {
  const run = `flatline run --project ${quoteShellArgument(projects.join(','))}`;
  return new FlatlineError(
    'conflicting-options',
    `compare simulates ${describeCodeVersion(version)}, but ${NOT_SIMULATED_MESSAGE}`,
    {
      fix: `run \`${run} --name before\` on the old code and \`${run} --name after\` on the new code, then \`flatline compare before after\``,
    },
  );
}

/**
 * Reads the result of running a commit or the working tree. When commits of flatline itself are compared, an
 * old commit may write a format that this version cannot read.
 */
function readNewResult(version: CodeVersion, out: string): { result: Result; folder: string } {
  try {
    return readStoredResult('latest', out);
  } catch (error) {
    if (!(error instanceof FlatlineError)) throw error;
    const what = `cannot read the result of ${describeCodeVersion(version)}: ${error.message}`;
    throw new FlatlineError('not-comparable', what, { fix: 'use a later commit' });
  }
}

/**
 * Returns the Node.js arguments that start flatline. In flatline's own repository, flatline itself is being
 * compared, so each checkout runs its own copy.
 */
function flatlineEntryArguments(checkout: string, root: string): string[] {
  if (packageRoot() === root) {
    // The path of the CLI entry point differs between commits.
    const { scripts } = JSON.parse(readFileSync(join(checkout, 'package.json'), 'utf8')) as {
      scripts: { flatline: string };
    };
    return ['--conditions=flatline-source', join(checkout, scripts.flatline.split(' ').at(-1)!)];
  }
  const installed = fileURLToPath(new URL(`../cli/bin${extname(import.meta.url)}`, import.meta.url));
  return installed.endsWith('.ts') ? ['--conditions=flatline-source', installed] : [installed];
}

function requirePathsExist(
  version: CodeVersion,
  cwd: string,
  { scenarios, detectors }: VersionRunArguments,
): void {
  const files = detectors.map((detector) => parseDetectorFlag(detector).use).filter(isFilePath);
  for (const path of [...scenarios.filter(isScenarioPath), ...files]) {
    if (existsSync(resolve(cwd, path))) continue;
    const here = resolve(path);
    throw new FlatlineError('file-not-found', `${path} does not exist in ${describeCodeVersion(version)}`, {
      fix:
        version.commit && existsSync(here)
          ? `to use the working tree’s file on both sides, give its absolute path: ${here}`
          : 'use a file that exists on both sides',
    });
  }
}

/** Extracts the error message from flatline's stderr, without the error code and without temporary paths. */
function extractErrorMessage(stderr: string, checkout: string, out: string): string {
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
  // Disable the repository's hooks, which are not meant for temporary checkouts.
  return execa('git', ['-c', 'core.hooksPath=/dev/null', ...args], gitOptions(cwd));
}

function gitOptions(cwd: string) {
  // If flatline runs inside a git hook, git has set these variables. Clear them, so that git finds the
  // repository from `cwd`.
  const env = { GIT_DIR: undefined, GIT_WORK_TREE: undefined, GIT_INDEX_FILE: undefined };
  return { cwd, env, reject: false } as const;
}
