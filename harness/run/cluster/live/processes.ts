/** Starts, signals and stops the node processes of a trial. */

import { createWriteStream, openSync, readFileSync, type WriteStream } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { execaNode } from 'execa';
import type { Ms, NodeId } from '../../../base/model/cluster.ts';
import {
  INDEPENDENT_CHILD_OPTIONS,
  type PauseOrResumeSignal,
  signalProcess,
} from '../../../base/platform/signals.ts';
import { cleanLogTail } from '../../../base/secrets/clean-text.ts';
import { asDiskFullError, FlatlineError } from '../../../base/util/errors.ts';
import { formatDuration } from '../../../base/util/format-time.ts';
import { childProcessScriptPath } from '../../../base/util/host.ts';
import type { MessageFromNode, MessageToNode, NodeConfig } from './messages.ts';
import type { OrphanProcessReaper } from './reaper.ts';

const START_TIMEOUT_MS: Ms = 30_000;
const STOP_TIMEOUT_MS: Ms = 3000;
const LAST_MESSAGE_DELAY_MS: Ms = 200;
/**
 * How many node processes start at once. Starting more slows all of them down, and delays the faults of
 * running trials.
 */
const MAX_CONCURRENT_STARTS = Math.min(4, availableParallelism());
/** If a node's clock differs from the harness's by more than this, the two do not share a monotonic clock. */
const MAX_CLOCK_OFFSET_MS: Ms = 1;

interface DetectorFailure {
  readonly candidate: string;
  readonly node: NodeId;
  readonly peer: NodeId;
  readonly message: string;
}

type NodeConfigFactory = (identity: Pick<NodeConfig, 'self' | 'incarnation' | 'journal'>) => NodeConfig;

export class NodeProcessManager {
  readonly #folder: string;
  readonly #reaper: OrphanProcessReaper;
  readonly #createConfig: NodeConfigFactory;
  readonly #children = new Map<NodeId, { child: NodeProcess; incarnation: number }>();
  /** Processes that are being stopped on purpose, so their exit is not a failure. */
  readonly #stopping = new WeakSet<NodeProcess>();
  #closing = false;
  readonly detectorFailures: DetectorFailure[] = [];
  #fail: (failure: FlatlineError) => void = () => undefined;
  /** Rejects when a node fails or exits unexpectedly. Never resolves. */
  readonly failure: Promise<never>;

  constructor(folder: string, reaper: OrphanProcessReaper, createConfig: NodeConfigFactory) {
    this.#folder = folder;
    this.#reaper = reaper;
    this.#createConfig = createConfig;
    this.failure = new Promise((_, reject) => {
      this.#fail = reject;
    });
    this.failure.catch(() => undefined);
  }

  /**
   * Starts all nodes, a few at a time, and resolves when all are ready. Starts no more nodes after a failure.
   */
  async startAll(nodes: readonly NodeId[]): Promise<void> {
    const waiting = [...nodes];
    const worker = async (): Promise<void> => {
      for (let node = waiting.shift(); node !== undefined; node = waiting.shift()) await this.start(node);
    };
    await Promise.all(
      Array.from({ length: MAX_CONCURRENT_STARTS }, () =>
        worker().catch((error: unknown) => {
          waiting.length = 0;
          throw error;
        }),
      ),
    );
  }

  /** Starts a node, or restarts it as its next incarnation. */
  async start(node: NodeId): Promise<void> {
    const previous = this.#children.get(node);
    // The observer's port is not free until the previous process has exited.
    await previous?.child.ended;
    if (this.#closing) throw new Error(`cannot start node ${node}: the trial is over`);
    const incarnation = (previous?.incarnation ?? -1) + 1;
    const name = join(this.#folder, `${node}.${incarnation}`);
    const child = new NodeProcess(`${name}.log`, this.#reaper, (message) => this.#onMessage(node, message));
    this.#children.set(node, { child, incarnation });
    void child.ended.then(async (exitReason) => {
      // The IPC message that explains the exit may arrive after the exit event.
      await new Promise((resolve) => setTimeout(resolve, LAST_MESSAGE_DELAY_MS));
      if (this.#stopping.has(child)) return;
      this.#fail(
        new FlatlineError('invalid-run', `node ${node} exited unexpectedly (${exitReason})`, {
          where: `${name}.log`,
        }),
      );
    });
    const config = this.#createConfig({ self: node, incarnation, journal: `${name}.journal` });
    const before = process.hrtime.bigint();
    const answer = child.next('ready', 'port-taken', 'failed');
    // A send error can be ignored: if the process has exited, `answer` reports why.
    void child.send({ kind: 'configure', config }).catch(() => undefined);
    const ready = await withTimeout(START_TIMEOUT_MS, `node ${node} did not start`, answer);
    if (ready.kind === 'port-taken') {
      this.#stopping.add(child);
      throw new PortTakenError(ready.port);
    }
    if (ready.kind === 'failed') {
      this.#stopping.add(child);
      throw nodeFailedError(node, ready);
    }
    if (ready.kind === 'ready') assertSharedClock(node, before, ready.now);
  }

  async go(node: NodeId, origin: bigint): Promise<void> {
    await this.#child(node).send({ kind: 'go', origin });
  }

  kill(node: NodeId): void {
    const child = this.#child(node);
    this.#stopping.add(child);
    child.signal('SIGKILL');
  }

  signal(node: NodeId, name: PauseOrResumeSignal): void {
    this.#child(node).signal(name);
  }

  /**
   * Tells a node to stall, and resolves once the request is sent. `began` and `ended` track the stall, and
   * also resolve if the node exits first.
   */
  async stall(node: NodeId, length: Ms): Promise<{ began: Promise<void>; ended: Promise<void> }> {
    const child = this.#child(node);
    const next = (kind: 'stalling' | 'stalled'): Promise<void> =>
      child.next(kind).then(
        () => undefined,
        () => undefined,
      );
    const began = next('stalling');
    const ended = next('stalled');
    await child.send({ kind: 'stall', length }).catch(() => undefined);
    return { began, ended };
  }

  /** Asks all nodes to stop, then kills any that have not stopped in time. */
  async stopAll(): Promise<void> {
    this.#closing = true;
    await Promise.all(
      [...this.#children.values()].map(async ({ child }) => {
        this.#stopping.add(child);
        const sent = child.send({ kind: 'stop' }).catch(() => undefined);
        const stopped = Promise.all([sent, child.ended]);
        await withTimeout(STOP_TIMEOUT_MS, '', stopped).catch(() => undefined);
        if (child.pid > 0) child.signal('SIGKILL');
        await child.ended;
      }),
    );
  }

  #child(node: NodeId): NodeProcess {
    return this.#children.get(node)!.child;
  }

  #onMessage(node: NodeId, message: MessageFromNode): void {
    if (message.kind === 'detector-failed') {
      const { candidate, peer, message: text } = message;
      this.detectorFailures.push({ candidate, node, peer, message: text });
    } else if (message.kind === 'failed') this.#fail(nodeFailedError(node, message));
  }
}

/** Another process bound the observer's port after flatline had chosen it. */
export class PortTakenError extends Error {
  constructor(port: number) {
    super(`port ${port} is in use`);
    this.name = 'PortTakenError';
  }
}

function nodeFailedError(node: NodeId, failed: Extract<MessageFromNode, { kind: 'failed' }>): FlatlineError {
  if (failed.details) return FlatlineError.from(failed.details);
  const diskFullError = asDiskFullError(
    Object.assign(new Error(`node ${node}: ${failed.message}`), { code: failed.code }),
  );
  return diskFullError ?? new FlatlineError('internal', `node ${node} failed: ${failed.message}`);
}

/**
 * Throws unless the node's clock reading lies between two readings that the harness took before and after it.
 */
function assertSharedClock(node: NodeId, before: bigint, nodeTime: bigint): void {
  const after = process.hrtime.bigint();
  const early = Number(before - nodeTime) / 1e6;
  const late = Number(nodeTime - after) / 1e6;
  if (early < MAX_CLOCK_OFFSET_MS && late < MAX_CLOCK_OFFSET_MS) return;
  throw new FlatlineError(
    'host-unsuitable',
    `the clock of node ${node} is off by ${formatDuration(Math.max(early, late))}`,
    { fix: 'run flatline on a host where all processes share one monotonic clock' },
  );
}

async function withTimeout<T>(limit: Ms, failureText: string, work: Promise<T>): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(
      () => reject(new FlatlineError('host-unsuitable', `${failureText} within ${formatDuration(limit)}`)),
      limit,
    );
  });
  try {
    return await Promise.race([work, late]);
  } finally {
    clearTimeout(timer);
  }
}

/** The child process of one incarnation of a node. */
class NodeProcess {
  readonly pid: number;
  /** Resolves when the process has exited, with its exit code or signal and the tail of its log. */
  readonly ended: Promise<string>;
  readonly #send: (message: MessageToNode) => Promise<void>;
  readonly #waiting = new Set<{
    kinds: readonly MessageFromNode['kind'][];
    resolve: (message: MessageFromNode) => void;
  }>();

  /**
   * @param log The file that receives the process's stderr.
   * @param onMessage Called for each message that no call of `next` is waiting for.
   */
  constructor(log: string, reaper: OrphanProcessReaper, onMessage: (message: MessageFromNode) => void) {
    const file = openChildLogFile(log);
    const child = execaNode(childProcessScriptPath('node', import.meta.url), {
      ipc: true,
      stdin: 'ignore',
      stdout: 'ignore',
      stderr: file,
      reject: false,
      // A paused process does not react to SIGTERM.
      killSignal: 'SIGKILL',
      // A terminal signals its whole process group, but only the harness decides when nodes exit.
      ...INDEPENDENT_CHILD_OPTIONS,
    });
    this.pid = child.pid ?? -1;
    if (child.pid !== undefined) reaper.watch(child.pid);
    this.#send = (message) => child.sendMessage(message as never);
    void this.#listen(child.getEachMessage() as AsyncIterableIterator<MessageFromNode>, onMessage);
    this.ended = child.then((result) => {
      reaper.forget(this.pid);
      file.destroy();
      const exitReason = result.signal ? `signal ${result.signal}` : `exit code ${result.exitCode ?? '?'}`;
      const logText = cleanLogTail(readFileSync(log, 'utf8'), 2000);
      return logText ? `${exitReason}: ${logText}` : exitReason;
    });
  }

  async send(message: MessageToNode): Promise<void> {
    await this.#send(message);
  }

  /** Resolves with the next message of one of these kinds. Rejects if the process exits first. */
  async next(...kinds: MessageFromNode['kind'][]): Promise<MessageFromNode> {
    const message = new Promise<MessageFromNode>((resolve) => this.#waiting.add({ kinds, resolve }));
    const ended = this.ended.then((exitReason) => {
      throw new Error(`the process exited (${exitReason})`);
    });
    return Promise.race([message, ended]);
  }

  /** Sends a signal to the process. Does nothing if the process has exited. */
  signal(name: 'SIGKILL' | PauseOrResumeSignal): void {
    signalProcess(this.pid, name);
  }

  async #listen(
    messages: AsyncIterableIterator<MessageFromNode>,
    onMessage: (message: MessageFromNode) => void,
  ): Promise<void> {
    try {
      for await (const message of messages) {
        const waiting = [...this.#waiting].filter(({ kinds }) => kinds.includes(message.kind));
        for (const waiter of waiting) {
          this.#waiting.delete(waiter);
          waiter.resolve(message);
        }
        if (waiting.length === 0) onMessage(message);
      }
    } catch {
      // The IPC channel closed because the process exited.
    }
  }
}

/**
 * Opens a log file that a child process can write to directly. An unread pipe would fill up and block the
 * child.
 */
export function openChildLogFile(path: string): WriteStream {
  return createWriteStream('', { fd: openSync(path, 'a') });
}
