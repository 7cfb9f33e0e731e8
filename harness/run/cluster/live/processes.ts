/** Starts, signals and stops the node processes of a trial. */
import { createWriteStream, openSync, readFileSync, type WriteStream } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { execaNode } from 'execa';
import type { Ms, NodeId } from '../../../base/model.ts';
import { diskFull, FlatlineError } from '../../../base/util/errors.ts';
import { formatDuration } from '../../../base/util/format-time.ts';
import { entry } from '../../../base/util/host.ts';
import type { FromNode, NodeConfig, ToNode } from './messages.ts';
import type { Reaper } from './reaper.ts';

/** Time limits for a node to start and to stop. */
const START_LIMIT: Ms = 30_000;
const STOP_LIMIT: Ms = 3000;
const LAST_MESSAGE_DELAY: Ms = 200;
/** Starting more processes at once slows all of them down, and delays faults of running trials. */
const STARTS_AT_ONCE = Math.min(4, availableParallelism());
/** Processes whose clocks differ by more than this do not share one. */
const CLOCK_LIMIT: Ms = 1;

interface DetectorFailure {
  readonly candidate: string;
  readonly node: NodeId;
  readonly peer: NodeId;
  readonly message: string;
}

type ConfigOf = (life: Pick<NodeConfig, 'self' | 'incarnation' | 'journal'>) => NodeConfig;

export class NodeProcesses {
  readonly #folder: string;
  readonly #reaper: Reaper;
  readonly #configOf: ConfigOf;
  readonly #children = new Map<NodeId, { child: NodeProcess; incarnation: number }>();
  /** Processes that are stopped on purpose. */
  readonly #stopping = new WeakSet<NodeProcess>();
  #closing = false;
  readonly detectorFailures: DetectorFailure[] = [];
  #fail: (failure: FlatlineError) => void = () => undefined;
  /** Rejects when a node ends unexpectedly or fails; never resolves. */
  readonly failure: Promise<never>;

  constructor(folder: string, reaper: Reaper, configOf: ConfigOf) {
    this.#folder = folder;
    this.#reaper = reaper;
    this.#configOf = configOf;
    this.failure = new Promise((_, reject) => {
      this.#fail = reject;
    });
    this.failure.catch(() => undefined);
  }

  /** Starts all nodes, a few at a time, until one fails. Resolves when all are ready. */
  async startAll(nodes: readonly NodeId[]): Promise<void> {
    const waiting = [...nodes];
    const worker = async (): Promise<void> => {
      for (let node = waiting.shift(); node !== undefined; node = waiting.shift()) await this.start(node);
    };
    await Promise.all(
      Array.from({ length: STARTS_AT_ONCE }, () =>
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
    // the observer’s port is free once the previous process has ended
    await previous?.child.ended;
    if (this.#closing) throw new Error(`cannot start node ${node}: the trial is over`);
    const incarnation = (previous?.incarnation ?? -1) + 1;
    const name = join(this.#folder, `${node}.${incarnation}`);
    const child = new NodeProcess(`${name}.log`, this.#reaper, (message) => this.#onMessage(node, message));
    this.#children.set(node, { child, incarnation });
    void child.ended.then(async (how) => {
      // the message that says why may arrive after the process has ended
      await new Promise((resolve) => setTimeout(resolve, LAST_MESSAGE_DELAY));
      if (this.#stopping.has(child)) return;
      this.#fail(
        new FlatlineError('invalid-run', `node ${node} exited unexpectedly (${how})`, {
          where: `${name}.log`,
        }),
      );
    });
    const config = this.#configOf({ self: node, incarnation, journal: `${name}.journal` });
    const before = process.hrtime.bigint();
    const answer = child.next('ready', 'port-taken', 'failed');
    // if the process has ended, the answer says how
    void child.send({ kind: 'configure', config }).catch(() => undefined);
    const ready = await within(START_LIMIT, `node ${node} did not start`, answer);
    if (ready.kind === 'port-taken') {
      this.#stopping.add(child);
      throw new PortTaken(ready.port);
    }
    if (ready.kind === 'failed') {
      this.#stopping.add(child);
      throw failureOf(node, ready);
    }
    if (ready.kind === 'ready') checkClock(node, before, ready.now);
  }

  async go(node: NodeId, origin: bigint): Promise<void> {
    await this.#child(node).send({ kind: 'go', origin });
  }

  kill(node: NodeId): void {
    const child = this.#child(node);
    this.#stopping.add(child);
    child.signal('SIGKILL');
  }

  signal(node: NodeId, name: 'SIGSTOP' | 'SIGCONT'): void {
    this.#child(node).signal(name);
  }

  /** Resolves when the message is sent. If the node ends first, both promises resolve too. */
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

  /** Asks all nodes to stop, then kills those that have not. */
  async stopAll(): Promise<void> {
    this.#closing = true;
    await Promise.all(
      [...this.#children.values()].map(async ({ child }) => {
        this.#stopping.add(child);
        const sent = child.send({ kind: 'stop' }).catch(() => undefined);
        const stopped = Promise.all([sent, child.ended]);
        await within(STOP_LIMIT, '', stopped).catch(() => undefined);
        if (child.pid > 0) child.signal('SIGKILL');
        await child.ended;
      }),
    );
  }

  #child(node: NodeId): NodeProcess {
    return this.#children.get(node)!.child;
  }

  #onMessage(node: NodeId, message: FromNode): void {
    if (message.kind === 'detector-failed') {
      const { candidate, peer, message: text } = message;
      this.detectorFailures.push({ candidate, node, peer, message: text });
    } else if (message.kind === 'failed') this.#fail(failureOf(node, message));
  }
}

/** Another process took the observer’s port after it was chosen. */
export class PortTaken extends Error {
  constructor(port: number) {
    super(`port ${port} is in use`);
    this.name = 'PortTaken';
  }
}

function failureOf(node: NodeId, failed: Extract<FromNode, { kind: 'failed' }>): FlatlineError {
  if (failed.details) return FlatlineError.from(failed.details);
  const full = diskFull(Object.assign(new Error(`node ${node}: ${failed.message}`), { code: failed.code }));
  return full ?? new FlatlineError('internal', `node ${node} failed: ${failed.message}`);
}

/** Checks that the node’s clock reading lies between two of our own. */
function checkClock(node: NodeId, before: bigint, theirs: bigint): void {
  const after = process.hrtime.bigint();
  const early = Number(before - theirs) / 1e6;
  const late = Number(theirs - after) / 1e6;
  if (early < CLOCK_LIMIT && late < CLOCK_LIMIT) return;
  throw new FlatlineError(
    'host-unsuitable',
    `the clock of node ${node} is off by ${formatDuration(Math.max(early, late))}`,
    { fix: 'run flatline on a host where all processes share one monotonic clock' },
  );
}

async function within<T>(limit: Ms, what: string, work: Promise<T>): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(
      () => reject(new FlatlineError('host-unsuitable', `${what} within ${formatDuration(limit)}`)),
      limit,
    );
  });
  try {
    return await Promise.race([work, late]);
  } finally {
    clearTimeout(timer);
  }
}

/** A node’s process. */
class NodeProcess {
  readonly pid: number;
  /** Resolves when the process has ended, with its exit code or signal and the end of its log. */
  readonly ended: Promise<string>;
  readonly #send: (message: ToNode) => Promise<void>;
  readonly #waiting = new Set<{ kinds: readonly FromNode['kind'][]; resolve: (message: FromNode) => void }>();

  /**
   * @param log file for its stderr
   * @param onMessage called for messages that `next` does not wait for
   */
  constructor(log: string, reaper: Reaper, onMessage: (message: FromNode) => void) {
    const file = openLog(log);
    const child = execaNode(entry('node', import.meta.url), {
      ipc: true,
      stdin: 'ignore',
      stdout: 'ignore',
      stderr: file,
      reject: false,
      // a paused process ignores SIGTERM
      killSignal: 'SIGKILL',
      // a terminal signals all processes of its group, and the harness decides when nodes end
      detached: true,
    });
    this.pid = child.pid ?? -1;
    if (child.pid !== undefined) reaper.watch(child.pid);
    this.#send = (message) => child.sendMessage(message as never);
    void this.#listen(child.getEachMessage() as AsyncIterableIterator<FromNode>, onMessage);
    this.ended = child.then((result) => {
      reaper.forget(this.pid);
      file.destroy();
      const how = result.signal ? `signal ${result.signal}` : `exit code ${result.exitCode ?? '?'}`;
      const last = readFileSync(log, 'utf8').trim();
      return last ? `${how}: ${last.slice(-2000)}` : how;
    });
  }

  async send(message: ToNode): Promise<void> {
    await this.#send(message);
  }

  /** Resolves with the next message of one of these kinds; rejects if the process ends first. */
  async next(...kinds: FromNode['kind'][]): Promise<FromNode> {
    const message = new Promise<FromNode>((resolve) => this.#waiting.add({ kinds, resolve }));
    const ended = this.ended.then((how) => {
      throw new Error(`the process exited (${how})`);
    });
    return Promise.race([message, ended]);
  }

  /** Sends a signal. If the process has ended, nothing happens. */
  signal(name: 'SIGKILL' | 'SIGSTOP' | 'SIGCONT'): void {
    try {
      process.kill(this.pid, name);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
    }
  }

  async #listen(
    messages: AsyncIterableIterator<FromNode>,
    onMessage: (message: FromNode) => void,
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
      // the channel closed because the process ended
    }
  }
}

/** A log file that a child process writes to directly. A pipe that nobody reads would fill up and block the child. */
export function openLog(path: string): WriteStream {
  return createWriteStream('', { fd: openSync(path, 'a') });
}
