/** The processes of a product: starts them, reads what they write, and puts opinions into journals. */
import type { ChildProcess } from 'node:child_process';
import { appendFileSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { env } from 'node:process';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { stripVTControlCharacters } from 'node:util';
import type { Clock, Ms, NodeId, OpinionState } from '../../../base/model.ts';
import { FlatlineError, messageOf } from '../../../base/util/errors.ts';
import { printable } from '../../../base/util/escape.ts';
import { formatDuration } from '../../../base/util/format-time.ts';
import type { System, Values } from '../../../catalogue/systems/model/define.ts';
import type { Member, MemberProcess } from '../../../catalogue/systems/run/shared/define.ts';
import { MemberOpinions } from '../../../catalogue/systems/run/shared/opinions.ts';
import { processesOf } from '../../../catalogue/systems/run/shared/processes.ts';
import { type JournalRecord, JournalWriter, KIND, OPINIONS } from '../../../trace/journal.ts';
import type { RealNetwork } from './network.ts';

/** Java on a busy machine needs minutes. */
const START_LIMIT: Ms = 300_000;
/** After so long, people want to know what the run waits for. */
const PATIENCE: Ms = 30_000;
/** Of a process that ended by itself, for the error. */
const LAST_LINES = 3;
const LONGEST_LINE = 300;
/** The last lines may come after the end. Children of a process can keep its output open, so they may also never end. */
const LAST_WORDS: Ms = 500;

interface MembersSetup {
  /** By number of the member, from 1. */
  readonly nodes: readonly NodeId[];
  readonly system: System;
  readonly values: Values;
  /** Of the trial. */
  readonly folder: string;
  /** Folders with programs. */
  readonly programs: readonly string[];
  readonly network: RealNetwork;
  /** Nobody waits for members then. */
  readonly stop: AbortSignal;
  /** Tells the user what the run waits for. */
  say(line: string): void;
}

interface StartedProcess {
  readonly child: ChildProcess;
  readonly process: MemberProcess;
}

export class Members {
  readonly all: readonly Member[];
  readonly #setup: MembersSetup;
  readonly #opinions: MemberOpinions;
  /** Processes that end on purpose. */
  readonly #ending = new WeakSet<ChildProcess>();
  readonly #processes = new Map<number, StartedProcess[]>();
  readonly #journals = new Map<number, JournalWriter>();
  readonly #incarnations = new Map<number, number>();
  /** What each member thinks of the others, by observer: a journal may begin later. */
  readonly #distrusted = new Map<number, Map<number, OpinionState>>();
  /** Since when members judge nobody. */
  readonly #blindSince = new Map<number, Ms>();
  /** The peers that each member's current journal names as reported. */
  readonly #reported = new Map<number, Set<number>>();
  #leader: number | undefined;
  #controller: number | undefined;
  #clock: Clock | undefined;
  #fail: (error: unknown) => void = () => undefined;
  /** Rejects when a process ends by itself, or when nothing can be written; never resolves. */
  readonly failure: Promise<never>;

  constructor(setup: MembersSetup) {
    this.#setup = setup;
    const { nodes, folder, network, system } = setup;
    this.all = nodes.map((name, i) => ({
      number: i + 1,
      name,
      address: network.address(i + 1),
      folder: join(folder, name),
    }));
    this.#opinions = new MemberOpinions(system.log!, system.run!, this.all);
    this.failure = new Promise((_, reject) => {
      this.#fail = reject;
    });
    this.failure.catch(() => undefined);
  }

  async startAll(): Promise<void> {
    await Promise.all(this.all.map((member) => this.#start(member)));
  }

  /**
   * From now on, opinions are recorded.
   * @param server the only member that accepts connections
   */
  go(clock: Clock, server?: number): void {
    this.#clock = clock;
    for (const { number } of this.all) this.#begin(number);
    if (this.#leader !== undefined) this.leads(this.#leader);
    if (this.#controller !== undefined) this.#controls(this.#controller);
    if (server !== undefined) this.#journal(server, { kind: KIND.serves, at: this.#now() });
  }

  /** Who leads now, unless it is down or nobody knows. */
  get leader(): number | undefined {
    return this.#leader !== undefined && this.#journals.has(this.#leader) ? this.#leader : undefined;
  }

  /** @param who as a client found out, or the log says */
  leads(who: number, observer: number = who): void {
    // a member that is ending may still say that it leads
    if (this.#clock && !this.#journals.has(observer)) return;
    this.#leader = who;
    this.#journal(observer, { kind: KIND.leads, peer: who - 1, at: this.#now() });
  }

  #controls(who: number, observer: number = who): void {
    this.#controller = who;
    this.#journal(observer, { kind: KIND.controls, peer: who - 1, at: this.#now() });
  }

  signal(member: number, name: 'SIGSTOP' | 'SIGCONT'): void {
    this.#setup.network.signal(member, name);
  }

  /** Writes what is still going on into the journals. */
  end(): void {
    for (const member of this.#blindSince.keys()) this.#seesAgain(member);
  }

  /** Why the logs say nothing of any peer; undefined if they do. */
  get silence(): FlatlineError | undefined {
    if (this.#opinions.hasAny) return undefined;
    const { stranger } = this.#opinions;
    const why =
      stranger === undefined
        ? 'no log line matched a `suspect` pattern. Either the patterns are wrong, or the nodes never formed a cluster'
        : `the log names the peer “${printable(stranger)}”, which is neither the name nor the address of a node`;
    return new FlatlineError('invalid-run', `nodes crashed, but ${why}; see ${this.#logOf(this.all[0]!)}`);
  }

  kill(member: number): void {
    this.#leave(member)?.journal.close();
    this.#setup.network.signal(member, 'SIGKILL');
  }

  /**
   * Kills one of its processes, which others may start again, as Patroni does with PostgreSQL.
   * @returns starts again what nobody else does
   */
  killProcess(member: number, name: string): () => Promise<void> {
    const { network } = this.#setup;
    const pids = network.pids(member).filter((pid) => network.isCalled(pid, name));
    if (pids.length === 0)
      throw new FlatlineError(
        'invalid-run',
        `no process named ${name} is running on ${this.all[member - 1]!.name}`,
      );
    const own = (this.#processes.get(member) ?? []).filter(({ child }) => pids.includes(child.pid!));
    for (const { child } of own) this.#ending.add(child);
    for (const pid of pids) network.kill(pid);
    return async () => {
      for (const { process } of own) await this.#launch(this.all[member - 1]!, process);
    };
  }

  /** Asks its programs to end, as an administrator does. Resolves when they have, or were killed after `grace`. */
  async stop(member: number, grace: Ms): Promise<void> {
    const left = this.#leave(member);
    if (!left) return;
    const ended = left.children.flatMap((child) => {
      const end = new Promise((resolve) => child.once('exit', resolve));
      return child.kill('SIGTERM') ? [end] : [];
    });
    await Promise.race([Promise.all(ended), sleep(grace)]);
    this.#setup.network.signal(member, 'SIGKILL');
    left.journal.write({ kind: KIND.ended, at: this.#now() });
    left.journal.close();
  }

  /** From now on, it may end, and what it thinks does not count. Undefined if it has left before. */
  #leave(
    member: number,
  ): { readonly children: readonly ChildProcess[]; readonly journal: JournalWriter } | undefined {
    const children = (this.#processes.get(member) ?? []).map(({ child }) => child);
    for (const child of children) this.#ending.add(child);
    this.#seesAgain(member);
    const journal = this.#journals.get(member);
    this.#journals.delete(member);
    return journal && { children, journal };
  }

  async restart(member: number): Promise<void> {
    this.#distrusted.delete(member);
    this.#blindSince.delete(member);
    this.#opinions.forget(member);
    // the others may hear from it before it is ready
    this.#begin(member);
    await this.#start(this.all[member - 1]!);
  }

  /** Starts its processes one after another. */
  async #start(me: Member): Promise<void> {
    const { system, values } = this.#setup;
    mkdirSync(me.folder, { recursive: true });
    this.#processes.set(me.number, []);
    for (const process of processesOf(system, me, this.all, values)) await this.#launch(me, process);
  }

  async #launch(me: Member, process: MemberProcess): Promise<void> {
    const { command, files = {}, environment, ready } = process;
    for (const [name, text] of Object.entries(files)) {
      const path = join(me.folder, name);
      mkdirSync(dirname(path), { recursive: true });
      // products change their files, and need them again
      if (!existsSync(path)) writeFileSync(path, text);
    }
    const { programs, network, stop, say } = this.#setup;
    const path = [...programs, env['PATH']].join(delimiter);
    const child = network.spawn(me.number, command, {
      cwd: me.folder,
      env: { ...env, PATH: path, ...environment },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    this.#processes.get(me.number)!.push({ child, process });
    const log = this.#logOf(me);
    const last: string[] = [];
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const giveUp = (): void => resolve();
    stop.addEventListener('abort', giveUp, { once: true });
    const closed = new Promise<void>((resolve) => child.once('close', () => resolve()));
    const ended = async (how: string): Promise<void> => {
      if (this.#ending.has(child)) {
        resolve();
        return;
      }
      await Promise.race([closed, sleep(LAST_WORDS)]);
      const words = last.length > 0 ? `: ${last.join(' | ')}` : ' with no output';
      const error = new FlatlineError(
        'invalid-run',
        `${command[0]} on ${me.name} exited unexpectedly (${how})${words}; see ${log}`,
      );
      reject(error);
      this.#fail(error);
    };
    child.once('error', (error) => void ended(messageOf(error)));
    child.once('exit', (code, signal) => void ended(signal ? `signal ${signal}` : `exit code ${code}`));
    const handle = (line: string): void => {
      const text = printable(stripVTControlCharacters(line).trim()).slice(0, LONGEST_LINE);
      if (text !== '') last.push(text);
      if (last.length > LAST_LINES) last.shift();
      try {
        appendFileSync(log, `${line}\n`);
        this.#hear(me.number, line);
      } catch (error) {
        this.#fail(error);
      }
      if (ready.test(line)) resolve();
    };
    for (const stream of [child.stdout!, child.stderr!]) createInterface(stream).on('line', handle);
    const timer = setTimeout(
      () =>
        reject(
          new FlatlineError(
            'host-unsuitable',
            `${me.name} did not start within ${formatDuration(START_LIMIT)}: no log line matched ${ready}`,
            { where: log, fix: 'check the `ready` pattern against this log' },
          ),
        ),
      START_LIMIT,
    );
    const notice = setTimeout(() => {
      const state = this.#clock ? 'is still restarting after a fault' : 'is not ready yet';
      say(`${me.name} ${state}: no log line matches ${ready}; see ${log}`);
    }, PATIENCE);
    await promise.finally(() => {
      clearTimeout(timer);
      clearTimeout(notice);
      stop.removeEventListener('abort', giveUp);
    });
  }

  #logOf({ name }: Member): string {
    return join(this.#setup.folder, `${name}.log`);
  }

  #hear(observer: number, line: string): void {
    const leader = this.#opinions.leader(observer, line);
    if (leader !== undefined) this.leads(leader, observer);
    const controller = this.#opinions.controller(observer, line);
    if (controller !== undefined) this.#controls(controller, observer);
    this.#noticeBlindness(observer, line);
    for (const { about, state } of this.#opinions.hear(observer, line)) {
      const known = this.#distrusted.get(observer) ?? new Map<number, OpinionState>();
      this.#distrusted.set(observer, known);
      if (state === 'trust') known.delete(about);
      else known.set(about, state);
      this.#write(observer, about, state);
    }
    this.#journalReported(observer);
  }

  /** A line such as "n2 connected" changes no opinion, but shows who watches whom. */
  #journalReported(observer: number): void {
    const known = this.#reported.get(observer);
    if (!known) return;
    for (const about of this.#opinions.reportedBy(observer)) {
      if (!known.has(about))
        this.#journal(observer, { kind: KIND.reported, peer: about - 1, at: this.#now() });
      known.add(about);
    }
  }

  #noticeBlindness(observer: number, line: string): void {
    const { blind } = this.#setup.system.run!;
    if (!blind) return;
    if (blind.to.test(line)) this.#seesAgain(observer);
    else if (blind.from.test(line) && !this.#blindSince.has(observer))
      this.#blindSince.set(observer, this.#now());
  }

  /** Or it has ended. */
  #seesAgain(member: number): void {
    const since = this.#blindSince.get(member);
    this.#blindSince.delete(member);
    if (since !== undefined) this.#journal(member, { kind: KIND.blind, at: this.#now(), other: since });
  }

  #write(observer: number, about: number, state: OpinionState): void {
    const flag = OPINIONS.indexOf(state);
    this.#journal(observer, { kind: KIND.thinks, flag, peer: about - 1, at: this.#now() });
  }

  #journal(member: number, record: JournalRecord): void {
    this.#journals.get(member)?.write(record);
  }

  #now(): Ms {
    return Math.max(0, this.#clock?.now() ?? 0);
  }

  #begin(member: number): void {
    const incarnation = this.#incarnations.get(member) ?? 0;
    this.#incarnations.set(member, incarnation + 1);
    const name = `${this.all[member - 1]!.name}.${incarnation}.journal`;
    const journal = new JournalWriter(join(this.#setup.folder, name));
    this.#journals.set(member, journal);
    const at = this.#now();
    journal.write({ kind: KIND.began, at });
    for (const { number } of this.all)
      if (number !== member) journal.write({ kind: KIND.watches, peer: number - 1, at });
    for (const [about, state] of this.#distrusted.get(member) ?? []) this.#write(member, about, state);
    this.#reported.set(member, new Set());
    this.#journalReported(member);
  }
}
