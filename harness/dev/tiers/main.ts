/** The entry point of `npm test`, `test:long`, `test:nightly`, `test:times`, `check` and the gate's summary. */

import { execa } from 'execa';
import { createProcessTerminal, runInterruptibly } from '../../app/cli/terminal.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { packageRoot } from '../../base/util/host.ts';
import { pluralize } from '../../base/util/text.ts';
import { THRIFTY_GO_RUNTIME } from '../testing/go-runtime.ts';
import { openSharedBuilds } from '../testing/shared-builds.ts';
import { formatGateTimes } from './gate-times.ts';
import { LONG_LANES, NIGHTLY_LANES, QUICK_LANES, runLanes } from './lanes.ts';
import { moveTemporaryFilesToMemory } from './memory-folder.ts';
import { mergeRecordedTimes, readRecordedTimes, saveRecordedTimes } from './recorded-times.ts';
import { readTestResults, type TestFileResult } from './results.ts';
import { formatTestSummary } from './summary.ts';

const CHECK_SCRIPTS = ['typecheck', 'lint', 'lint:types'];

const terminal = createProcessTerminal();

function readResultsSince(startedAt: number): TestFileResult[] {
  return readTestResults().filter(({ endedAt }) => endedAt >= startedAt);
}

/** A run in which no test ran has not passed. */
function requirePassedTest(results: readonly TestFileResult[]): void {
  if (results.some(({ passed }) => passed > 0)) return;
  throw new FlatlineError(
    'unknown-name',
    'no test ran: the arguments match none in this tier, or all were skipped',
    {
      fix: '`npx vitest run NAME` runs the files of any tier whose path contains NAME',
    },
  );
}

/** Runs tests, prints their summary, and returns whether they passed. */
async function runAndSummarise(runTests: (stop: AbortSignal) => Promise<boolean>): Promise<boolean> {
  const startedAt = Date.now();
  process.once('exit', openSharedBuilds());
  const hasPassed = await runInterruptibly(terminal, 'stopping', async (stop) => {
    const outcome = await runTests(stop);
    stop.throwIfAborted();
    return outcome;
  });
  const results = readResultsSince(startedAt);
  if (hasPassed) requirePassedTest(results);
  terminal.print(formatTestSummary(results, !hasPassed));
  return hasPassed;
}

/** Runs the type checker and the linters at once, and returns whether all passed. */
function runStaticChecks(): Promise<boolean> {
  terminal.log('checking types and style');
  return runInterruptibly(terminal, 'stopping', async (stop) => {
    const outcomes = await Promise.all(CHECK_SCRIPTS.map((script) => runCheckScript(script, stop)));
    stop.throwIfAborted();
    return outcomes.every((hasPassed) => hasPassed);
  });
}

/** Runs a script of package.json, and prints its output in one piece. Returns whether it passed. */
async function runCheckScript(script: string, stop: AbortSignal): Promise<boolean> {
  const { failed, all } = await execa('npm', ['run', '--silent', script], {
    cwd: packageRoot(),
    all: true,
    reject: false,
    stdin: 'ignore',
    cancelSignal: stop,
    env: THRIFTY_GO_RUNTIME,
  });
  if (!stop.aborted) terminal.print(failed ? `${script} failed:\n${all}` : `${script} passed`);
  return !failed;
}

/** @param args `--failed`, and the seconds of each stage that ran, as in `quick=150` */
function printGateSummary(args: readonly string[]): void {
  const stages = args
    .filter((arg) => arg !== '--failed')
    .map((arg) => arg.split('='))
    .map(([name = '', seconds]) => ({ name, seconds: Number(seconds) }));
  terminal.print(formatTestSummary(readTestResults(), args.includes('--failed'), formatGateTimes(stages)));
}

async function runCommand(command: string, args: readonly string[]): Promise<boolean> {
  switch (command) {
    case 'check':
      return runStaticChecks();
    case 'quick':
      moveTemporaryFilesToMemory();
      return runAndSummarise((stop) => runLanes(QUICK_LANES, { args, stop }));
    case 'long':
      moveTemporaryFilesToMemory();
      return runAndSummarise((stop) => runLanes(LONG_LANES, { args, stop }));
    case 'nightly':
      return runAndSummarise((stop) => runLanes(NIGHTLY_LANES, { args, stop }));
    case 'times': {
      const results = readTestResults();
      saveRecordedTimes(mergeRecordedTimes(readRecordedTimes(), results));
      terminal.print(`recorded the latest results of ${pluralize(results.length, 'test file')}`);
      return true;
    }
    case 'summary':
      printGateSummary(args);
      return true;
    default:
      throw new Error(`unknown command ${command}`);
  }
}

const [command = '', ...args] = process.argv.slice(2);
process.exitCode = await runCommand(command, args).then(
  (hasPassed) => (hasPassed ? 0 : 1),
  (error: unknown) => terminal.fail(error),
);
