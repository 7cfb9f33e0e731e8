/** One end of a connection in a trial: its process, which crashes replace, and its journals. */
import { join } from 'node:path';
import type { Ms, Opinion, TrialPlan } from '../../../base/model.ts';
import type { ConnectionRole } from '../../../catalogue/systems/connection/define.ts';
import { JOURNAL_OPINION_STATES, JournalWriter, RECORD_KIND } from '../../../trace/journal.ts';
import type { LiveClock } from '../../../trace/record/clock.ts';
import type { OrphanProcessReaper } from '../live/reaper.ts';
import type { DuplexLink } from './link.ts';
import { ConnectionOpinion } from './opinion.ts';
import { buildOverheadRecords } from './overhead.ts';
import { launchRole, type RoleProcess } from './role.ts';
import type { RoleCounters, RoleEvent } from './role-messages.ts';

interface EndOptions {
  readonly role: ConnectionRole;
  readonly plan: TrialPlan;
  /** The trial's directory. */
  readonly folder: string;
  /** The port on which the server listens, or to which the client connects. */
  readonly port: number;
  readonly link: Pick<DuplexLink, 'isSilent'>;
  readonly reaper: OrphanProcessReaper;
  /** Called when the user's code fails, or a journal cannot be written. */
  onFailure(error: unknown): void;
}

/** Returns a time on the host's monotonic clock, which all processes share. */
const toHostTime = (nanoseconds: bigint): Ms => Number(nanoseconds) / 1e6;

export class ConnectionEnd {
  readonly role: ConnectionRole;
  readonly logPath: string;
  /** The longest unplanned delay of this end's event loop, as of the latest sample. */
  longestLag: Ms = 0;
  /** Whether this end has passed a send function to `up()`. */
  canSend = false;
  readonly #options: EndOptions;
  /** The index of the other end among the nodes of the plan. */
  readonly #peer: number;
  #process: RoleProcess | undefined;
  #opinion: ConnectionOpinion;
  #journal: JournalWriter | undefined;
  #clock: LiveClock | undefined;
  #lastCounters: RoleCounters | undefined;
  #incarnation = 0;
  #lastOpinionAt: Ms = 0;
  #isClosed = false;

  constructor(options: EndOptions) {
    this.#options = options;
    this.role = options.role;
    this.logPath = join(options.folder, `${options.role}.log`);
    this.#peer = options.plan.nodes.findIndex(({ id }) => id !== options.role);
    this.#opinion = this.#createOpinion();
  }

  /** The latest process. Defined once `load` has resolved. */
  get process(): RoleProcess {
    return this.#process!;
  }

  get isConnected(): boolean {
    return this.#opinion.isConnected;
  }

  get isWatcher(): boolean {
    return this.#options.plan.pattern!.connection!.watchers.includes(this.role);
  }

  async load(): Promise<void> {
    const { role, plan, reaper, onFailure } = this.#options;
    const opinion = this.#createOpinion();
    const launched = await launchRole({
      file: plan.pattern!.file!,
      role,
      settings: plan.pattern!.params as Record<string, number>,
      logPath: this.logPath,
      reaper,
      onEvent: (event) => this.#onEvent(opinion, event),
    });
    this.#process = launched;
    this.#opinion = opinion;
    launched.failure.catch(onFailure);
    if (this.#isClosed) await launched.stop();
  }

  start(): Promise<void> {
    return this.process.start({ host: '127.0.0.1', port: this.#options.port });
  }

  /** Starts to record, at time 0 of the clock. */
  go(clock: LiveClock): void {
    this.#clock = clock;
    this.#openJournal(0);
  }

  /** Tells this end that the link carries data again. */
  heal(): void {
    this.#opinion.heal(toHostTime(process.hrtime.bigint()));
  }

  /** Reads the lag of the process, and records its overhead. */
  async sample(): Promise<void> {
    const journal = this.#journal;
    const counters = await this.process.readCounters();
    this.longestLag = Math.max(this.longestLag, counters.longestLag);
    // Commands are not measured, and the other end alone would understate the overhead.
    if (!journal || journal !== this.#journal || this.#options.plan.pattern!.connection!.commands) return;
    const records = buildOverheadRecords(counters, this.#lastCounters ?? counters, this.#clock!.now());
    for (const record of records) journal.write(record);
    this.#lastCounters = counters;
  }

  /** Kills the process, after a graceful shutdown if `grace` is set. Resolves when it has exited. */
  async crash(grace?: Ms): Promise<void> {
    const journal = this.#journal;
    this.#journal = undefined;
    if (grace === undefined) this.process.kill();
    else {
      await this.process.stop(grace);
      journal?.write({ kind: RECORD_KIND.ended, at: this.#clock!.now() });
    }
    journal?.close();
    await this.process.ended;
  }

  async restart(): Promise<void> {
    await this.load();
    if (this.#isClosed) return;
    this.#openJournal(this.#clock!.now());
    await this.start();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#journal?.close();
    this.#journal = undefined;
    this.#process?.kill();
    await this.#process?.ended;
  }

  #createOpinion(): ConnectionOpinion {
    const { timeout } = this.#options.plan.pattern!.connection!;
    return new ConnectionOpinion(timeout, (opinion, at) => {
      if (this.#clock) this.#recordOpinion(opinion, Math.round(1000 * (at - this.#clock.origin)) / 1000);
    });
  }

  #onEvent(opinion: ConnectionOpinion, { kind, connection, at, canSend }: RoleEvent): void {
    this.canSend ||= canSend;
    try {
      if (kind === 'down') opinion.down(connection, toHostTime(at));
      else if (this.#options.link.isSilent) opinion.postpone(connection);
      else opinion.up(connection, toHostTime(at));
    } catch (error) {
      this.#options.onFailure(error);
    }
  }

  #openJournal(at: Ms): void {
    const name = `${this.role}.${this.#incarnation++}.journal`;
    this.#journal = new JournalWriter(join(this.#options.folder, name));
    this.#journal.write({ kind: RECORD_KIND.began, at });
    this.#lastOpinionAt = at;
    this.#lastCounters = undefined;
    if (this.isWatcher) this.#journal.write({ kind: RECORD_KIND.watches, peer: this.#peer, at });
    if (!this.isConnected) this.#recordOpinion('suspect', at);
  }

  #recordOpinion(opinion: Opinion, at: Ms): void {
    if (!this.isWatcher) return;
    // An event can arrive after a heal that it preceded, but a journal must be in order.
    this.#lastOpinionAt = Math.max(this.#lastOpinionAt, at);
    const flag = JOURNAL_OPINION_STATES.indexOf(opinion);
    this.#journal?.write({ kind: RECORD_KIND.thinks, flag, peer: this.#peer, at: this.#lastOpinionAt });
  }
}
