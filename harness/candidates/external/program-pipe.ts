import { basename } from 'node:path';
import { Worker } from 'node:worker_threads';
import type { Ms } from '../../base/model/cluster.ts';
import { signalProcessGroup } from '../../base/platform/signals.ts';
import { cleanProgramOutput } from '../../base/secrets/clean-text.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { docsPagePath } from '../../base/util/host.ts';
import { ProgramExitError, ProgramRequestError } from './program-errors.ts';

const RESPONSE_TIMEOUT_MS: Ms = 10_000;
/**
 * After Ctrl-C, a program that still responds may score what was recorded. This ends the wait before the CLI's signal
 * guard does, which cannot name the request.
 */
const INTERRUPTED_RESPONSE_TIMEOUT_MS: Ms = 500;
const PROGRESS_CHECK_MS: Ms = 250;

/**
 * All open pipes share one exit listener, because Node.js warns of a leak if an event has more than ten
 * listeners.
 */
const allPipes = new Set<SyncProgramPipe>();

function closeAll(): void {
  for (const pipe of allPipes) pipe.close();
}

/**
 * A synchronous, line-based request and response channel to an external program. Detectors must answer
 * synchronously, but Node.js reads pipes only between turns of the event loop. A worker thread therefore owns
 * the pipes while this thread blocks.
 */
export class SyncProgramPipe {
  readonly #program: string;
  readonly #worker: Worker;
  readonly #slots: Int32Array;
  readonly #text: SharedArrayBuffer;
  /** Why the program can no longer respond. Undefined while it is running. */
  #ended: FlatlineError | undefined;
  /** Whether a request has ended in a `ProgramExitError`. */
  hasExited = false;

  /** @param program The path of an executable file. */
  constructor(program: string) {
    this.#program = program;
    this.#slots = new Int32Array(new SharedArrayBuffer(SHARED_HEADER_INDEXES.count * 4));
    this.#text = new SharedArrayBuffer(0, { maxByteLength: MAX_TEXT_BYTES });
    const suffix = import.meta.url.endsWith('.ts') ? 'ts' : 'js';
    this.#worker = new Worker(new URL(`./program-worker.${suffix}`, import.meta.url), {
      workerData: { program, slots: this.#slots, text: this.#text },
    });
    // The worker must not keep flatline alive. The program is killed when flatline exits.
    this.#worker.unref();
    if (allPipes.size === 0) process.once('exit', closeAll);
    allPipes.add(this);
  }

  /**
   * Sends up to `MAX_REQUESTS_IN_FLIGHT` lines without waiting in between. The worker reads while it writes, so a
   * full pipe never blocks both sides. If a response is missing, `failure` has the reason and the program's last
   * error output.
   */
  askAll(lines: readonly string[]): { readonly responses: string[]; readonly failure?: FlatlineError } {
    if (this.#ended !== undefined) return { responses: [], failure: this.#ended };
    const { state, responseBytes, reasonBytes } = SHARED_HEADER_INDEXES;
    Atomics.store(this.#slots, responseBytes, 0);
    Atomics.store(this.#slots, state, PIPE_REQUEST_STATES.asked);
    this.#worker.postMessage(`${lines.length}\n${lines.join('\n')}\n`);
    const isInTime = this.#waitForResponses();
    const length = Atomics.load(this.#slots, responseBytes);
    const responses = length === 0 ? [] : this.#readText(0, length - 1).split('\n');
    if (isInTime && Atomics.load(this.#slots, state) === PIPE_REQUEST_STATES.answered) return { responses };
    const pending = lines[Math.min(responses.length, lines.length - 1)]!;
    if (!isInTime) {
      const error = this.#error(`no response to ${pending} within ${RESPONSE_TIMEOUT_MS / 1000} s`);
      this.#ended = this.#isInterrupted
        ? new FlatlineError('interrupted', `interrupted while waiting for a response to ${pending}`)
        : new ProgramRequestError(error, pending);
      this.close();
      return { responses, failure: this.#ended };
    }
    this.#ended = this.#error(this.#readText(length, Atomics.load(this.#slots, reasonBytes)));
    this.hasExited = true;
    this.close();
    return { responses, failure: new ProgramExitError(this.#ended, pending) };
  }

  get #isInterrupted(): boolean {
    return Atomics.load(this.#slots, SHARED_HEADER_INDEXES.interrupted) === 1;
  }

  #readText(offset: number, length: number): string {
    return Buffer.from(this.#text, offset, length).toString('utf8');
  }

  /**
   * Blocks until the program has responded to all requests, and returns false if it stops making progress. The
   * worker stores the state before it notifies this thread, so the notification of the previous batch can arrive
   * during this wait. Only the shared `state` field tells the two notifications apart.
   */
  #waitForResponses(): boolean {
    const { state, responseBytes } = SHARED_HEADER_INDEXES;
    const { asked } = PIPE_REQUEST_STATES;
    let received = 0;
    let silence: Ms = 0;
    while (Atomics.load(this.#slots, state) === asked) {
      if (Atomics.wait(this.#slots, state, asked, PROGRESS_CHECK_MS) !== 'timed-out') continue;
      const latest = Atomics.load(this.#slots, responseBytes);
      silence = latest > received ? 0 : silence + PROGRESS_CHECK_MS;
      received = latest;
      if (silence >= (this.#isInterrupted ? INTERRUPTED_RESPONSE_TIMEOUT_MS : RESPONSE_TIMEOUT_MS))
        return false;
    }
    return true;
  }

  /** Kills the program if it is still running. */
  close(): void {
    this.#ended ??= this.#error('flatline stopped the program');
    if (!allPipes.delete(this)) return;
    if (allPipes.size === 0) process.off('exit', closeAll);
    const pid = Atomics.exchange(this.#slots, SHARED_HEADER_INDEXES.pid, 0);
    if (pid !== 0) signalProcessGroup(pid, 'SIGKILL');
    // Send an empty request to end the worker, which exits after answering that the program has ended.
    this.#worker.postMessage('1\n\n');
  }

  #error(reason: string): FlatlineError {
    return new FlatlineError('detector-failed', `${basename(this.#program)}: ${cleanProgramOutput(reason)}`, {
      where: this.#program,
      fix: `see ${docsPagePath('reference/plugins.md')} for the requests and the expected responses`,
    });
  }
}

/**
 * The indexes of the 32-bit fields that are shared with program-worker.ts, and their `count`. The shared text has
 * the complete responses to a batch, followed by the reason why the program has ended.
 */
export const SHARED_HEADER_INDEXES = {
  state: 0,
  responseBytes: 1,
  reasonBytes: 2,
  pid: 3,
  interrupted: 4,
  count: 5,
} as const;
/** The states of a request, stored in the `state` field of the shared memory. */
export const PIPE_REQUEST_STATES = { asked: 1, answered: 2, ended: 3 } as const;
export const MAX_PROGRAM_RESPONSE_BYTES = 1 << 16;
/** Up to two requests for each heartbeat of a batch, and three for its last. */
export const MAX_REQUESTS_IN_FLIGHT = 2049;
/** The shared text only reserves this much address space, and grows as needed. */
const MAX_TEXT_BYTES = (MAX_REQUESTS_IN_FLIGHT + 1) * (MAX_PROGRAM_RESPONSE_BYTES + 1);
