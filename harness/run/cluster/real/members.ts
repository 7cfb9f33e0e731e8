/** Starts and stops the nodes of a real system, parses their logs, and records their opinions in journals. */
import type { ChildProcess } from 'node:child_process';
import { appendFileSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { env } from 'node:process';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { stripVTControlCharacters } from 'node:util';
import type { Clock, Ms, NodeId, OpinionState } from '../../../base/model.ts';
import { FlatlineError, getErrorMessage } from '../../../base/util/errors.ts';
import { escapeForTerminal } from '../../../base/util/escape.ts';
import { formatDuration } from '../../../base/util/format-time.ts';
import type { SettingValues, System } from '../../../catalogue/systems/model/define.ts';
import type { Member, NodeProcessSpec } from '../../../catalogue/systems/run/shared/define.ts';
import {
  type LoggedOpinionChange,
  LogOpinionTracker,
} from '../../../catalogue/systems/run/shared/opinions.ts';
import { buildNodeProcesses } from '../../../catalogue/systems/run/shared/processes.ts';
import {
  JOURNAL_OPINION_STATES,
  type JournalRecord,
  JournalWriter,
  RECORD_KIND,
} from '../../../trace/journal.ts';
import type { NamespaceNetwork } from './network.ts';
import { NodeMeter } from './node-meter.ts';

/**
 * How long a node may take to start. The timeout is long because Java can take minutes to start on a busy
 * machine.
 */
const START_TIMEOUT_MS: Ms = 300_000;
/** If a node is not ready after this time, the user is told what the run is waiting for. */
const SLOW_START_NOTICE_MS: Ms = 30_000;
/** The number of output lines that the error quotes when a process exits unexpectedly. */
const MAX_QUOTED_LINES = 3;
const MAX_QUOTED_LINE_CHARS = 300;
/**
 * How long to wait for remaining output after a process exits. The wait is bounded, because child processes
 * can keep the pipes open forever.
 */
const OUTPUT_DRAIN_TIMEOUT_MS: Ms = 500;
/** The wait before a process that exited on a suspicion starts again. It keeps a crash loop off the CPU. */
const RELAUNCH_DELAY_MS: Ms = 250;
/**
 * How often such a process may exit before the trial begins, as a client does until its server listens. The
 * value is a judgement call: it gives the server at least 15 s.
 */
const MAX_RELAUNCHES_BEFORE_TRIAL = 60;
/** How often traffic, CPU time and memory are recorded. */
const SAMPLE_PERIOD_MS: Ms = 1000;

interface NodeManagerOptions {
  /** The node IDs, in order. Node numbers start at 1. */
  readonly nodes: readonly NodeId[];
  readonly system: System;
  readonly values: SettingValues;
  /** The trial's directory. */
  readonly folder: string;
  /** The directories to search for executables before the PATH. */
  readonly programs: readonly string[];
  readonly network: NamespaceNetwork;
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
  readonly #opinions: LogOpinionTracker;
  /** Processes that are being stopped on purpose, so their exit is not a failure. */
  readonly #stopping = new WeakSet<ChildProcess>();
  readonly #processes = new Map<number, StartedProcess[]>();
  readonly #journals = new Map<number, JournalWriter>();
  readonly #paused = new Set<number>();
  readonly #meters = new Map<number, NodeMeter>();
  readonly #incarnations = new Map<number, number>();
  /**
   * For each observer, the peers that its log says it does not trust. This is kept in memory, because log
   * lines can arrive before the observer's journal is open.
   */
  readonly #distrusted = new Map<number, Map<number, OpinionState>>();
  /**
   * For each node that has suspended its failure detection, as Redis Sentinel does in TILT mode, the time at
   * which the suspension began.
   */
  readonly #blindSince = new Map<number, Ms>();
  /**
   * For each node, the peers that its log has mentioned and that its current journal already records as
   * mentioned.
   */
  readonly #reported = new Map<number, Set<number>>();
  #leader: number | undefined;
  #controller: number | undefined;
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
    this.#opinions = new LogOpinionTracker(system.log!, system.run!, this.all);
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
    for (const [observer, changes] of this.#opinions.setServer(server))
      this.#applyOpinions(observer, changes);
    this.#clock = clock;
    for (const { number } of this.all) this.#openJournal(number);
    if (this.#leader !== undefined) this.leads(this.#leader);
    if (this.#controller !== undefined) this.#recordController(this.#controller);
    if (server !== undefined) this.#journal(server, { kind: RECORD_KIND.serves, at: this.#now() });
  }

  /** Records the traffic, CPU time and memory of the running nodes periodically, up to the time `end`. */
  measureUntil(end: Ms): void {
    const now = this.#now();
    try {
      for (const [member, journal] of this.#journals) {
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
    return this.#leader !== undefined && this.#journals.has(this.#leader) ? this.#leader : undefined;
  }

  /** Records that a node is the leader, as discovered by a client or reported in the log of `observer`. */
  leads(nodeNumber: number, observer: number = nodeNumber): void {
    // A node that is shutting down may still claim to be the leader.
    if (this.#clock && !this.#journals.has(observer)) return;
    this.#leader = nodeNumber;
    this.#journal(observer, { kind: RECORD_KIND.leads, peer: nodeNumber - 1, at: this.#now() });
  }

  #recordController(nodeNumber: number, observer: number = nodeNumber): void {
    this.#controller = nodeNumber;
    this.#journal(observer, { kind: RECORD_KIND.controls, peer: nodeNumber - 1, at: this.#now() });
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
    for (const member of this.#blindSince.keys()) this.#endBlindPeriod(member);
  }

  /**
   * The error to report if no log line has said that a peer is suspected or trusted. Undefined if at least
   * one line has.
   */
  get silence(): FlatlineError | undefined {
    if (this.#opinions.hasAny) return undefined;
    const { stranger } = this.#opinions;
    const reason =
      stranger === undefined
        ? 'no log line matched a `suspect` pattern. Either the patterns are wrong, or the nodes never formed a cluster'
        : `the log names the peer “${escapeForTerminal(stranger)}”, which is neither the name nor the address of a node`;
    return new FlatlineError(
      'invalid-run',
      `nodes crashed, but ${reason}; see ${this.#getLogPath(this.all[0]!)}`,
    );
  }

  kill(member: number): void {
    this.#markDown(member)?.journal.close();
    this.#setup.network.signal(member, 'SIGKILL');
  }

  /**
   * Kills one named process of a node. A supervisor may restart the process, as Patroni does with PostgreSQL.
   * @returns A function that restarts the killed processes that flatline itself had started.
   */
  killProcess(member: number, name: string): () => Promise<void> {
    const { network } = this.#setup;
    const pids = network.pids(member).filter((pid) => network.isCalled(pid, name));
    if (pids.length === 0)
      throw new FlatlineError(
        'invalid-run',
        `no process named ${name} is running on ${this.all[member - 1]!.name}`,
      );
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
    const left = this.#markDown(member);
    if (!left) return;
    const ended = left.children.flatMap((child) => {
      const end = new Promise((resolve) => child.once('exit', resolve));
      return child.kill('SIGTERM') ? [end] : [];
    });
    await Promise.race([Promise.all(ended), sleep(grace)]);
    this.#setup.network.signal(member, 'SIGKILL');
    left.journal.write({ kind: RECORD_KIND.ended, at: this.#now() });
    left.journal.close();
  }

  /**
   * Marks a node as going down: its exit is expected, and its opinions are no longer recorded. Returns
   * undefined if the node has no open journal.
   */
  #markDown(
    member: number,
  ): { readonly children: readonly ChildProcess[]; readonly journal: JournalWriter } | undefined {
    const children = (this.#processes.get(member) ?? []).map(({ child }) => child);
    for (const child of children) this.#stopping.add(child);
    this.#endBlindPeriod(member);
    const journal = this.#journals.get(member);
    if (this.#cancelNextSample) journal?.write(this.#meters.get(member)!.sampleTraffic(this.#now()));
    this.#journals.delete(member);
    return journal && { children, journal };
  }

  async restart(member: number): Promise<void> {
    this.#distrusted.delete(member);
    this.#blindSince.delete(member);
    this.#paused.delete(member);
    this.#opinions.forget(member);
    // Open the journal first, because peers may hear from the node before it is ready.
    this.#openJournal(member);
    await this.#start(this.all[member - 1]!);
  }

  /** Starts a node's processes one after another. */
  async #start(member: Member): Promise<void> {
    const { system, values } = this.#setup;
    mkdirSync(member.folder, { recursive: true });
    this.#processes.set(member.number, []);
    for (const process of buildNodeProcesses(system, member, this.all, values))
      await this.#launch(member, process);
  }

  /**
   * Starts a process, and resolves when it is ready.
   * @param relaunches How often the process has been started again after `exitsOnSuspicion`.
   */
  async #launch(member: Member, process: NodeProcessSpec, relaunches = 0): Promise<void> {
    const { command, files = {}, environment, ready } = process;
    for (const [name, text] of Object.entries(files)) {
      const path = join(member.folder, name);
      mkdirSync(dirname(path), { recursive: true });
      // Existing files are kept, because systems rewrite their own files and need them after a restart.
      if (!existsSync(path)) writeFileSync(path, text);
    }
    const { programs, network, stop, say } = this.#setup;
    const path = [...programs, env['PATH']].join(delimiter);
    const child = network.spawn(member.number, command, {
      cwd: member.folder,
      env: { ...env, PATH: path, ...environment },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    this.#processes.get(member.number)!.push({ child, process });
    const log = this.#getLogPath(member);
    const lastLines: string[] = [];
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
      const outputTail = lastLines.length > 0 ? `: ${lastLines.join(' | ')}` : ' with no output';
      const error = new FlatlineError(
        'invalid-run',
        `${command[0]} on ${member.name} exited unexpectedly (${exitReason})${outputTail}; see ${log}`,
      );
      reject(error);
      this.#fail(error);
    };
    child.once('error', (error) => void ended(getErrorMessage(error)));
    child.once('exit', (code, signal) => void ended(signal ? `signal ${signal}` : `exit code ${code}`));
    const handleLine = (line: string): void => {
      const text = escapeForTerminal(stripVTControlCharacters(line).trim()).slice(0, MAX_QUOTED_LINE_CHARS);
      if (text !== '') lastLines.push(text);
      if (lastLines.length > MAX_QUOTED_LINES) lastLines.shift();
      try {
        appendFileSync(log, `${line}\n`);
        this.#handleLogLine(member.number, line);
      } catch (error) {
        this.#fail(error);
      }
      if (ready.test(line)) resolve();
    };
    for (const stream of [child.stdout!, child.stderr!]) createInterface(stream).on('line', handleLine);
    const timer = setTimeout(
      () =>
        reject(
          new FlatlineError(
            'host-unsuitable',
            `${member.name} did not start within ${formatDuration(START_TIMEOUT_MS)}: no log line matched ${ready}`,
            { where: log, fix: 'check the `ready` pattern against this log' },
          ),
        ),
      START_TIMEOUT_MS,
    );
    const notice = setTimeout(() => {
      const state = this.#clock ? 'is still restarting after a fault' : 'is not ready yet';
      say(`${member.name} ${state}: no log line matches ${ready}; see ${log}`);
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
    this.#applyOpinions(number, this.#opinions.hearOfOnlyPeer(number, 'suspect'));
    do await sleep(RELAUNCH_DELAY_MS);
    while (this.#paused.has(number) && !isCancelled());
    if (isCancelled()) return;
    const others = this.#processes.get(number)!.filter((started) => started.child !== child);
    this.#processes.set(number, others);
    await this.#launch(member, process, relaunches);
  }

  #getLogPath({ name }: Member): string {
    return join(this.#setup.folder, `${name}.log`);
  }

  #handleLogLine(observer: number, line: string): void {
    const leader = this.#opinions.leader(observer, line);
    if (leader !== undefined) this.leads(leader, observer);
    const controller = this.#opinions.controller(observer, line);
    if (controller !== undefined) this.#recordController(controller, observer);
    this.#trackBlindPeriod(observer, line);
    this.#applyOpinions(observer, this.#opinions.hear(observer, line));
  }

  #applyOpinions(observer: number, changes: readonly LoggedOpinionChange[]): void {
    for (const { about, state } of changes) {
      const distrusted = this.#distrusted.get(observer) ?? new Map<number, OpinionState>();
      this.#distrusted.set(observer, distrusted);
      if (state === 'trust') distrusted.delete(about);
      else distrusted.set(about, state);
      this.#recordOpinion(observer, about, state);
    }
    this.#journalReported(observer);
  }

  /**
   * Records the peers that a node's log has mentioned. A line such as "n2 connected" changes no opinion, but
   * shows that the node monitors n2.
   */
  #journalReported(observer: number): void {
    const journaledPeers = this.#reported.get(observer);
    if (!journaledPeers) return;
    for (const about of this.#opinions.reportedBy(observer)) {
      if (!journaledPeers.has(about))
        this.#journal(observer, { kind: RECORD_KIND.reported, peer: about - 1, at: this.#now() });
      journaledPeers.add(about);
    }
  }

  #trackBlindPeriod(observer: number, line: string): void {
    const { blind } = this.#setup.system.run!;
    if (!blind) return;
    if (blind.to.test(line)) this.#endBlindPeriod(observer);
    else if (blind.from.test(line) && !this.#blindSince.has(observer))
      this.#blindSince.set(observer, this.#now());
  }

  /**
   * Records the end of a period in which a node's failure detection was suspended. Also called when the node
   * or the trial ends.
   */
  #endBlindPeriod(member: number): void {
    const since = this.#blindSince.get(member);
    this.#blindSince.delete(member);
    if (since !== undefined)
      this.#journal(member, { kind: RECORD_KIND.blind, at: this.#now(), other: since });
  }

  #recordOpinion(observer: number, about: number, state: OpinionState): void {
    const flag = JOURNAL_OPINION_STATES.indexOf(state);
    this.#journal(observer, { kind: RECORD_KIND.thinks, flag, peer: about - 1, at: this.#now() });
  }

  #journal(member: number, record: JournalRecord): void {
    this.#journals.get(member)?.write(record);
  }

  #now(): Ms {
    return Math.max(0, this.#clock?.now() ?? 0);
  }

  #openJournal(member: number): void {
    const incarnation = this.#incarnations.get(member) ?? 0;
    this.#incarnations.set(member, incarnation + 1);
    const name = `${this.all[member - 1]!.name}.${incarnation}.journal`;
    const journal = new JournalWriter(join(this.#setup.folder, name));
    this.#journals.set(member, journal);
    this.#meters.set(member, new NodeMeter(this.#setup.network, member, this.#meters.get(member)));
    const at = this.#now();
    journal.write({ kind: RECORD_KIND.began, at });
    for (const { number } of this.all)
      if (number !== member) journal.write({ kind: RECORD_KIND.watches, peer: number - 1, at });
    for (const [about, state] of this.#distrusted.get(member) ?? [])
      this.#recordOpinion(member, about, state);
    this.#reported.set(member, new Set());
    this.#journalReported(member);
  }
}
