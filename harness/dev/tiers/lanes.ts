/**
 * Runs Vitest projects in two lanes at once, because one Vitest process runs its projects only in turn. Tests
 * in real time mostly wait, and tests that compute use the time between at a lower priority.
 */
import { constants, getPriority, setPriority } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { listDescendants, readProcessStatus } from '../../base/platform/proc.ts';
import { signalProcesses } from '../../base/platform/process-tree.ts';
import { packageRoot } from '../../base/util/host.ts';

/**
 * Halves the CPU share of a computing test while live tests have work. With a much lower priority, a wave of
 * starting processes would starve computing tests into their timeouts. A judgement call.
 */
const COMPUTE_NICENESS = 3;

/** Started without the shim of npm, which on Windows allows too short a command line for many file names. */
const VITEST_SCRIPT = join(packageRoot(), 'node_modules/vitest/vitest.mjs');

/** Names of projects in vitest.config.ts. */
export interface Lanes {
  /** These projects run first, with nothing beside them. */
  readonly exclusive: readonly string[];
  readonly realTime: readonly string[];
  readonly compute: readonly string[];
}

export const QUICK_LANES: Lanes = {
  exclusive: [],
  realTime: ['smoke'],
  compute: ['unit'],
};
export const LONG_LANES: Lanes = {
  exclusive: ['exclusive'],
  realTime: ['live'],
  compute: ['long'],
};
export const NIGHTLY_LANES: Lanes = {
  exclusive: ['nightly-exclusive'],
  realTime: ['nightly-live'],
  compute: ['nightly-long'],
};

interface VitestRequest {
  /** Further arguments of `vitest run`, such as file names or `--shard=1/4`. */
  readonly args: readonly string[];
  readonly stop: AbortSignal;
}

/** Returns whether all tests passed. */
export async function runLanes(lanes: Lanes, request: VitestRequest): Promise<boolean> {
  const exclusiveOutcome = await runVitestProjects(lanes.exclusive, request);
  const outcomes = await Promise.all([
    runVitestProjects(lanes.realTime, request),
    runVitestProjects(lanes.compute, request, COMPUTE_NICENESS),
  ]);
  return [exclusiveOutcome, ...outcomes].every((hasPassed) => hasPassed);
}

/** Returns whether all tests passed. */
async function runVitestProjects(
  projects: readonly string[],
  { args, stop }: VitestRequest,
  niceness = 0,
): Promise<boolean> {
  if (stop.aborted) return false;
  // Without a project, Vitest would run all of them.
  if (projects.length === 0) return true;
  const selection = projects.map((name) => `--project=${name}`);
  // If the arguments match no file of these projects, Vitest would print a page of patterns.
  if (args.length > 0 && (await matchesNoFile([...selection, ...args]))) return true;
  const vitest = execa(process.execPath, [VITEST_SCRIPT, 'run', ...selection, '--passWithNoTests', ...args], {
    cwd: packageRoot(),
    reject: false,
    stdin: 'ignore',
    buffer: false,
    cancelSignal: stop,
  });
  // Through a pipe, Vitest does not redraw its progress over the lines of the other lane.
  vitest.stdout.pipe(process.stdout, { end: false });
  vitest.stderr.pipe(process.stderr, { end: false });
  const { pid } = vitest;
  if (pid === undefined) return !(await vitest).failed;
  // The workers, and the processes that they start, inherit the priority.
  setPriority(pid, Math.min(getPriority() + niceness, constants.priority.PRIORITY_LOW));
  const onStop = (): void => terminateDescendantsInGroup(pid);
  stop.addEventListener('abort', onStop);
  const { failed } = await vitest;
  stop.removeEventListener('abort', onStop);
  return !failed;
}

/**
 * Ends the descendants that Ctrl-C would reach, because Vitest does not end what its tests have started. This
 * needs Linux. The `killDescendants` option of execa would give each lane its own session, and Linux may share
 * the CPU equally among sessions, whatever their priority.
 */
function terminateDescendantsInGroup(ancestor: number): void {
  const ownGroup = readProcessStatus(process.pid)?.group;
  const members = listDescendants(ancestor)
    .flatMap((pid) => readProcessStatus(pid) ?? [])
    .filter(({ group }) => group === ownGroup);
  signalProcesses(members, 'SIGTERM');
}

async function matchesNoFile(args: readonly string[]): Promise<boolean> {
  const { failed, stdout } = await execa(process.execPath, [VITEST_SCRIPT, 'list', '--filesOnly', ...args], {
    cwd: packageRoot(),
    reject: false,
  });
  return !failed && stdout.trim() === '';
}
