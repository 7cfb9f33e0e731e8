/** Starts and stops the nodes of a real system, and passes their logs on to their journals. */
import type { ChildProcess } from 'node:child_process';
import { appendFileSync, mkdirSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { env } from 'node:process';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Clock, Ms, NodeId } from '../../../base/model/cluster.ts';
import { addEnvFileSecrets } from '../../../base/programs/env-files.ts';
import { type FlatlineError, getErrorMessage } from '../../../base/util/errors.ts';
import type { SettingValues, System } from '../../../catalogue/systems/model/define.ts';
import type { Member, NodeProcessSpec } from '../../../catalogue/systems/run/shared/define.ts';
import { buildNodeProcesses } from '../../../catalogue/systems/run/shared/processes.ts';
import { type JournalWriter, RECORD_KIND } from '../../../trace/journal.ts';
import { SystemJournals } from '../system-journals.ts';
import {
  createNoSuchProcessError,
  createStartTimeoutError,
  createUnexpectedExitError,
  describeMissingReadyLine,
  emptyNodeFolder,
  formatCommandWithVariables,
  MAX_RELAUNCHES_BEFORE_TRIAL,
  OutputTail,
  RELAUNCH_DELAY_MS,
  START_TIMEOUT_MS,
  writeMissingFiles,
} from '../system-processes.ts';
import type { NamespaceNetwork } from './network.ts';
import { NodeMeter } from './node-meter.ts';
import type { LiveClusterObserver } from './observer.ts';

/** If a node is not ready after this time, the user is told what the run is waiting for. */
const SLOW_START_NOTICE_MS: Ms = 15_000;
/**
 * How long to wait for remaining output after a process exits. The wait is bounded, because child processes
 * can keep the pipes open forever.
 */
const OUTPUT_DRAIN_TIMEOUT_MS: Ms = 500;
/** How often traffic, CPU time and memory are recorded. */
const SAMPLE_PERIOD_MS: Ms = 1000;

interface NodeManagerOptions {
  /** The node IDs, in order. Node numbers start at 1. */
  readonly nodes: readonly NodeId[];
  readonly system: System;
  readonly values: SettingValues;
  /** The trial's directory. */
  readonly folder: string;
  /** The directories of the nodes' PATH. */
  readonly programs: readonly string[];
  readonly network: NamespaceNetwork;
  readonly observer?: LiveClusterObserver;
  /** Aborting this signal ends any wait for nodes to become ready. */
  readonly stop: AbortSignal;
  /** Shows the user a message about what the run is waiting for. */
  say(line: string): void;
}

interface StartedProcess {
  readonly child: ChildProcess;
  readonly process: NodeProcessSpec;
}

export class SystemNodeManager {
  readonly all: readonly Member[];
  readonly #setup: NodeManagerOptions;
  readonly #journals: SystemJournals;
  /** Processes that are being stopped on purpose, so their exit is not a failure. */
  readonly #stopping = new WeakSet<ChildProcess>();
  readonly #processes = new Map<number, StartedProcess[]>();
  readonly #paused = new Set<number>();
  /** The nodes whose directory was emptied since they last went down. */
  readonly #emptied = new Set<number>();
  readonly #meters = new Map<number, NodeMeter>();
  #clock: Clock | undefined;
  /** Undefined unless the nodes are being measured. */
  #cancelNextSample: (() => void) | undefined;
  #fail: (error: unknown) => void = () => undefined;
  /**
   * Rejects when a process exits unexpectedly, or when a log or journal cannot be written. Never resolves.
   */
  readonly failure: Promise<never>;

  constructor(setup: NodeManagerOptions) {
    this.#setup = setup;
    const { nodes, folder, network, system } = setup;
    this.all = nodes.map((name, i) => ({
      number: i + 1,
      name,
      address: network.address(i + 1),
      folder: join(folder, name),
    }));
    this.#journals = new SystemJournals(system, this.all, folder, (event) =>
      setup.observer?.recordNodeEvent(event),
    );
    this.failure = new Promise((_, reject) => {
      this.#fail = reject;
    });
    this.failure.catch(() => undefined);
  }

  async startAll(): Promise<void> {
    await Promise.all(this.all.map((member) => this.#start(member)));
  }

  /**
   * Opens the journals and starts recording opinions.
   * @param server The number of the only node that accepts connections, if there is such a node.
   */
  go(clock: Clock, server?: number): void {
    this.#journals.begin(clock, server);
    this.#clock = clock;
    for (const { number } of this.all) this.#startMeter(number);
  }

  /** Records the traffic, CPU time and memory of the running nodes periodically, up to the time `end`. */
  measureUntil(end: Ms): void {
    const now = this.#now();
    try {
      for (const [member, journal] of this.#journals.open) {
        const meter = this.#meters.get(member)!;
        journal.write(meter.sampleUsage(now));
        journal.write(meter.sampleTraffic(now));
      }
    } catch (error) {
      this.#fail(error);
    }
    if (now < end) {
      const next = Math.min(end, now + SAMPLE_PERIOD_MS);
      this.#cancelNextSample = this.#clock!.at(next, () => this.measureUntil(end));
    } else this.#cancelNextSample = undefined;
  }

  /** The number of the current leader, or undefined if the leader is unknown or down. */
  get leader(): number | undefined {
    return this.#journals.leader;
  }

  /** Records that a client has discovered the leader. */
  leads(nodeNumber: number): void {
    this.#journals.leads(nodeNumber);
  }

  signal(member: number, name: 'SIGSTOP' | 'SIGCONT'): void {
    if (name === 'SIGSTOP') this.#paused.add(member);
    else this.#paused.delete(member);
    this.#setup.network.signal(member, name);
  }

  /**
   * Called when the trial ends. For each node whose failure detection is still suspended, records that period
   * in the node's journal. Takes the last sample of traffic, CPU time and memory.
   */
  end(): void {
    if (this.#cancelNextSample) {
      this.#cancelNextSample();
      this.measureUntil(0);
    }
    this.#journals.end();
  }

  /** The error to report if no log line has said that a peer is suspected or trusted. */
  get silence(): FlatlineError | undefined {
    return this.#journals.silence;
  }

  kill(member: number): void {
    this.#markDown(member)?.journal.close();
    this.#setup.network.signal(member, 'SIGKILL');
    this.#recordExit(member);
  }

  /**
   * Kills one named process of a node. A supervisor may restart the process, as Patroni does with PostgreSQL.
   * @returns A function that restarts the killed processes that flatline itself had started.
   */
  killProcess(member: number, name: string): () => Promise<void> {
    const { network } = this.#setup;
    const pids = network.pids(member).filter((pid) => network.isCalled(pid, name));
    if (pids.length === 0) throw createNoSuchProcessError(this.all[member - 1]!, name);
    const startedByFlatline = (this.#processes.get(member) ?? []).filter(({ child }) =>
      pids.includes(child.pid!),
    );
    for (const { child } of startedByFlatline) this.#stopping.add(child);
    for (const pid of pids) network.kill(pid);
    return async () => {
      for (const { process } of startedByFlatline) await this.#launch(this.all[member - 1]!, process);
    };
  }

  /**
   * Shuts a node down gracefully with SIGTERM. Resolves when its processes have exited, or have been killed
   * after `grace`.
   */
  async stop(member: number, grace: Ms): Promise<void> {
    const left = this.#markDown(member, true);
    if (!left) return;
    const ended = left.children.flatMap((child) => {
      const end = new Promise((resolve) => child.once('exit', resolve));
      return child.kill('SIGTERM') ? [end] : [];
    });
    await Promise.race([Promise.all(ended), sleep(grace)]);
    this.#setup.network.signal(member, 'SIGKILL');
    this.#recordExit(member);
    left.journal.write({ kind: RECORD_KIND.ended, at: this.#now() });
    left.journal.close();
  }

  /**
   * Marks a node as going down: its exit is expected, and its opinions are no longer recorded. Returns
   * undefined if the node has no open journal.
   */
  #markDown(
    member: number,
    isGraceful = false,
  ): { readonly children: readonly ChildProcess[]; readonly journal: JournalWriter } | undefined {
    const children = (this.#processes.get(member) ?? []).map(({ child }) => child);
    for (const child of children) this.#stopping.add(child);
    this.#emptied.delete(member);
    const journal = this.#journals.detach(member, isGraceful);
    if (this.#cancelNextSample) journal?.write(this.#meters.get(member)!.sampleTraffic(this.#now()));
    return journal && { children, journal };
  }

  /** Empties the directory of a node that is down. */
  loseState(member: number): void {
    this.#emptied.add(member);
    emptyNodeFolder(this.all[member - 1]!);
  }

  async restart(member: number): Promise<void> {
    this.#paused.delete(member);
    // Open the journal first, because peers may hear from the node before it is ready.
    this.#journals.reopen(member);
    this.#startMeter(member);
    await this.#start(this.all[member - 1]!);
  }

  /** Starts a node's processes one after another. */
  async #start(member: Member): Promise<void> {
    const { system, values } = this.#setup;
    mkdirSync(member.folder, { recursive: true });
    this.#processes.set(member.number, []);
    this.#setup.observer?.recordNodeEvent({ kind: 'started', node: member.name });
    for (const process of buildNodeProcesses(system, member, this.all, values))
      await this.#launch(member, process);
  }

  /**
   * Starts a process, and resolves when it is ready.
   * @param relaunches How often the process has been started again after `exitsOnSuspicion`.
   */
  async #launch(member: Member, process: NodeProcessSpec, relaunches = 0): Promise<void> {
    const { command, environment, ready } = process;
    writeMissingFiles(member, process);
    this.#journals.noteGivenFiles(member, process);
    const { programs, network, stop, say } = this.#setup;
    const path = programs.join(delimiter);
    const child = network.spawn(member.number, command, {
      cwd: member.folder,
      env: { ...env, PATH: path, ...environment },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    this.#processes.get(member.number)!.push({ child, process });
    const log = this.#journals.getLogPath(member);
    addEnvFileSecrets(command, member.folder);
    this.#setup.observer?.recorder.hideSecretsOf(formatCommandWithVariables(process));
    const tail = new OutputTail();
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const giveUp = (): void => resolve();
    stop.addEventListener('abort', giveUp, { once: true });
    const closed = new Promise<void>((resolve) => child.once('close', () => resolve()));
    const ended = async (exitReason: string): Promise<void> => {
      if (this.#stopping.has(child)) {
        resolve();
        return;
      }
      await Promise.race([closed, sleep(OUTPUT_DRAIN_TIMEOUT_MS)]);
      if (process.exitsOnSuspicion && (this.#clock || relaunches < MAX_RELAUNCHES_BEFORE_TRIAL)) {
        clearTimeout(timer);
        clearTimeout(notice);
        const relaunched = this.#suspectAndRelaunch(member, { child, process }, relaunches + 1);
        relaunched.catch(this.#fail);
        resolve(relaunched);
        return;
      }
      this.#setup.observer?.recordNodeEvent({ kind: 'exited', node: member.name, reason: exitReason });
      const hasLostState = this.#emptied.has(member.number);
      const error = createUnexpectedExitError(member, process, {
        reason: exitReason,
        tail,
        log,
        hasLostState,
      });
      reject(error);
      this.#fail(error);
    };
    child.once('error', (error) => void ended(getErrorMessage(error)));
    child.once('exit', (code, signal) => void ended(signal ? `signal ${signal}` : `exit code ${code}`));
    const handleLine = (line: string): void => {
      tail.add(line);
      this.#setup.observer?.recordLine(member.name, line);
      try {
        appendFileSync(log, `${line}\n`);
        this.#journals.interpretLine(member.number, line);
      } catch (error) {
        this.#fail(error);
      }
      if (line.search(ready) !== -1) resolve();
    };
    for (const stream of [child.stdout!, child.stderr!]) createInterface(stream).on('line', handleLine);
    const timer = setTimeout(
      () => reject(createStartTimeoutError('host-unsuitable', member, process, { tail, log })),
      START_TIMEOUT_MS,
    );
    const notice = setTimeout(() => {
      const state = this.#clock ? 'is still restarting after a fault' : 'is not ready yet';
      say(`${member.name} ${state}: ${describeMissingReadyLine(process, tail)}; see ${log}`);
    }, SLOW_START_NOTICE_MS);
    await promise.finally(() => {
      clearTimeout(timer);
      clearTimeout(notice);
      stop.removeEventListener('abort', giveUp);
    });
  }

  /** Records the exit of a process as a suspicion, and starts it again unless a fault takes its node down. */
  async #suspectAndRelaunch(
    member: Member,
    { child, process }: StartedProcess,
    relaunches: number,
  ): Promise<void> {
    const { number } = member;
    const isCancelled = (): boolean => this.#stopping.has(child) || this.#setup.stop.aborted;
    if (isCancelled()) return;
    this.#journals.suspectOnlyPeer(number);
    do await sleep(RELAUNCH_DELAY_MS);
    while (this.#paused.has(number) && !isCancelled());
    if (isCancelled()) return;
    const others = this.#processes.get(number)!.filter((started) => started.child !== child);
    this.#processes.set(number, others);
    await this.#launch(member, process, relaunches);
  }

  #recordExit(member: number): void {
    this.#journals.recordExit(member);
    this.#setup.observer?.recordNodeEvent({ kind: 'exited', node: this.all[member - 1]!.name });
  }

  #startMeter(member: number): void {
    this.#meters.set(member, new NodeMeter(this.#setup.network, member, this.#meters.get(member)));
  }

  #now(): Ms {
    return Math.max(0, this.#clock?.now() ?? 0);
  }
}
