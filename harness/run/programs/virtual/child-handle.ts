/** Starts and controls one child process that runs programs in virtual time. */

import { type ChildProcess, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { existsSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Duplex } from 'node:stream';
import { isDeepStrictEqual } from 'node:util';
import type { Ms } from '../../../base/model/cluster.ts';
import { INDEPENDENT_CHILD_OPTIONS } from '../../../base/platform/signals.ts';
import { cleanProgramOutput } from '../../../base/secrets/clean-text.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import { childProcessScriptPath } from '../../../base/util/host.ts';
import type { OrphanProcessReaper } from '../../cluster/live/reaper.ts';
import {
  CHANNEL_DESCRIPTOR,
  type MessageFromChild,
  type MessageToChild,
  type TrialOrder,
  type VirtualTrialOutcome,
} from './channel.ts';
import { logRestartCost } from './early-warnings.ts';
import { getPreloadVariables, type PreloadMode } from './preloads.ts';

/** Long enough for the children of all cores to load at once on a busy machine. A judgement call. */
const MAX_START_TIME_MS: Ms = 120_000;
/** Silence is counted in checks, so that the time in which flatline itself was suspended does not count. */
const CHECK_PERIOD_MS: Ms = 250;
const MAX_ERROR_OUTPUT_CHARACTERS = 2000;
/** The options of this process that decide how modules are found and loaded, and those of the profiler. */
const INHERITED_OPTION =
  /^--(conditions=|(no-)?experimental-(strip|transform)-types|preserve-symlinks|cpu-prof($|-dir=|-interval=))/;

/** The children keep all cores busy, so helper threads would only add to the cost of collecting garbage. */
const SERIAL_GC_OPTION = '--single-threaded-gc';

/** The part of a reaper that a child needs. */
export type ChildWatcher = Omit<OrphanProcessReaper, 'close'>;

/** The child sent nothing for too long, and was killed. */
export class ChildStuckError extends Error {}

/** V8 aborted the child, because it ran out of memory. */
export class ChildOutOfMemoryError extends Error {}

export class SimulationChild {
  /** Resolves when the process has exited. */
  readonly ended: Promise<void>;
  /** Whether the child must not run another trial. */
  isSpent = false;
  /** The directory with the bundles of the run that the child serves now. */
  bundleFolder: string | undefined;
  /** The files that programs have loaded. */
  readonly loadedFiles: string[] = [];
  readonly #environment = { ...process.env };
  /** The child deletes it after each trial, unless it is killed. */
  readonly #privateFolder = join(tmpdir(), `flatline-files-${randomUUID()}`);
  readonly #child: ChildProcess;
  readonly #channel: Duplex;
  #onMessage: (message: MessageFromChild) => void = () => undefined;
  #startTime: Ms = 0;
  #exitReason = '';
  #errorOutput = '';

  constructor(reaper: ChildWatcher, preloads: PreloadMode, nodeOptions: readonly string[] = []) {
    const inherited = process.execArgv.filter((option) => INHERITED_OPTION.test(option));
    const options = [...inherited, SERIAL_GC_OPTION, ...nodeOptions];
    const script = childProcessScriptPath('child', import.meta.url);
    this.#child = spawn(process.execPath, [...options, '--expose-internals', '--no-warnings', script], {
      stdio: ['ignore', 'ignore', 'pipe', 'pipe'],
      // With one thread, the jobs of zlib, crypto and the file system end in the order in which they began.
      env: {
        ...process.env,
        ...getPreloadVariables(preloads, process.env['NODE_OPTIONS']),
        UV_THREADPOOL_SIZE: '1',
      },
      // Ctrl-C must reach only flatline, which then ends its children.
      ...INDEPENDENT_CHILD_OPTIONS,
      windowsHide: true,
    });
    this.#child.on('error', () => undefined);
    const { pid } = this.#child;
    if (pid === undefined)
      throw new FlatlineError('host-unsuitable', 'cannot start a process for the simulation');
    // A child that is stuck in a program cannot see that flatline has died.
    reaper.watch(pid);
    reaper.remove(this.#privateFolder);

    this.#channel = this.#child.stdio[CHANNEL_DESCRIPTOR] as Duplex;
    createInterface({ input: this.#channel })
      .on('line', (line) => this.#onMessage(JSON.parse(line) as MessageFromChild))
      // The pipe fails only if the child exits, which is reported.
      .on('error', () => undefined);
    this.#child.stderr!.setEncoding('utf8').on('data', (text: string) => {
      this.#errorOutput = (this.#errorOutput + text).slice(-MAX_ERROR_OUTPUT_CHARACTERS);
    });
    this.ended = new Promise((resolve) => {
      this.#child.on('close', (code, signal) => {
        this.isSpent = true;
        this.#exitReason = signal ? `signal ${signal}` : `exit code ${code}`;
        reaper.forget(pid);
        if (existsSync(this.#privateFolder)) rmSync(this.#privateFolder, { recursive: true });
        resolve();
      });
    });
  }

  /** Whether this process still has the environment variables that the child inherited. */
  hasCurrentEnvironment(): boolean {
    return isDeepStrictEqual(this.#environment, { ...process.env });
  }

  /** Resolves when the self-test has passed. */
  async waitUntilReady(): Promise<void> {
    const answer = await this.#waitForAnswer(MAX_START_TIME_MS, () => undefined);
    if (answer.kind === 'ready') this.#startTime = answer.startTime;
  }

  /** @param maxSilence the real time for which a program may keep the child from reporting progress */
  async run(
    order: TrialOrder,
    maxSilence: Ms,
    onProgress: (reached: Ms) => void,
  ): Promise<VirtualTrialOutcome> {
    const message: MessageToChild = {
      order,
      cwd: process.cwd(),
      bundleFolder: this.bundleFolder,
      privateFolder: this.#privateFolder,
    };
    this.#channel.write(`${JSON.stringify(message)}\n`);
    const answer = await this.#waitForAnswer(maxSilence, onProgress);
    if (answer.kind !== 'ended') throw new Error(`unexpected message from the simulation: ${answer.kind}`);
    this.isSpent ||= answer.isSpent;
    if (answer.lastingChange !== undefined) logRestartCost(answer.lastingChange, this.#startTime);
    this.loadedFiles.push(...answer.loadedFiles);
    return answer.outcome;
  }

  /** Ends a child that is between two trials. It exits by itself, and so can write a CPU profile. */
  end(): Promise<void> {
    this.#channel.end();
    return this.ended;
  }

  kill(): Promise<void> {
    this.#child.kill('SIGKILL');
    return this.ended;
  }

  /** Rejects if the child exits or is stuck. After a rejection, the process has exited. */
  async #waitForAnswer(maxSilence: Ms, onProgress: (reached: Ms) => void): Promise<MessageFromChild> {
    let silence: Ms = 0;
    const checks = setInterval(() => {
      silence += CHECK_PERIOD_MS;
      if (silence > maxSilence) void this.kill();
    }, CHECK_PERIOD_MS);
    const answered = new Promise<MessageFromChild>((resolve) => {
      this.#onMessage = (message) => {
        silence = 0;
        if (message.kind === 'progress') onProgress(message.reached);
        else resolve(message);
      };
    });
    const answer = await Promise.race([answered, this.ended]);
    clearInterval(checks);
    if (answer) return answer;
    if (silence > maxSilence) throw new ChildStuckError('the simulation did not respond');
    const output = cleanProgramOutput(this.#errorOutput);
    // V8 aborts with the same signal for other fatal errors, so only its output tells the cause.
    if (output.includes('out of memory')) throw new ChildOutOfMemoryError(output);
    throw new Error(output || `the simulation ended with ${this.#exitReason}`);
  }
}
