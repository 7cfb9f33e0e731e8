/** One end of a connection in a trial: its process, which crashes replace, and its journals. */
import { join } from 'node:path';
import type { Ms, NodeId, Opinion, TrialPlan } from '../../../base/model.ts';
import { type ConnectionRole, getNodeRole } from '../../../catalogue/systems/connection/define.ts';
import { appendConnectionDrop, appendUnmatchedDown } from '../../../trace/connection-drops.ts';
import { JOURNAL_OPINION_STATES, JournalWriter, RECORD_KIND } from '../../../trace/journal.ts';
import type { LiveClock } from '../../../trace/record/clock.ts';
import type { OrphanProcessReaper } from '../live/reaper.ts';
import type { ConnectionNetwork } from './network.ts';
import { buildOverheadRecords } from './overhead.ts';
import { PeerOpinions } from './peers.ts';
import { launchRole, type RoleProcess } from './role.ts';
import { cleanDropReason } from './role-errors.ts';
import type { RoleCounters, RoleEvent } from './role-messages.ts';

interface EndOptions {
  readonly node: NodeId;
  readonly plan: TrialPlan;
  /** The trial's directory. */
  readonly folder: string;
  /** The port on which the server listens, or to which the client connects. */
  readonly port: number;
  readonly network: ConnectionNetwork;
  readonly reaper: OrphanProcessReaper;
  /** Called when the user's code fails, or a journal cannot be written. */
  onFailure(error: unknown): void;
}

export class ConnectionEnd {
  readonly node: NodeId;
  readonly role: ConnectionRole;
  readonly logPath: string;
  /** The longest unplanned delay of this end's event loop, as of the latest sample. */
  longestLag: Ms = 0;
  /** Whether this end has passed a send function to `up()`. */
  canSend = false;
  readonly #options: EndOptions;
  readonly #peers: readonly NodeId[];
  #process: RoleProcess | undefined;
  #opinions: PeerOpinions;
  #journal: JournalWriter | undefined;
  #clock: LiveClock | undefined;
  #lastCounters: RoleCounters | undefined;
  #incarnation = 0;
  #lastOpinionAt: Ms = 0;
  #isClosed = false;

  constructor(options: EndOptions) {
    this.#options = options;
    this.node = options.node;
    this.role = getNodeRole(options.node);
    this.logPath = join(options.folder, `${options.node}.log`);
    this.#peers = options.plan.links.filter(({ to }) => to === options.node).map(({ from }) => from);
    this.#opinions = this.#createOpinions();
  }

  /** The latest process. Defined once `load` has resolved. */
  get process(): RoleProcess {
    return this.#process!;
  }

  /** Whether a watcher has a connection to every peer, or another end has any connection. */
  get isConnected(): boolean {
    const connected = this.#peers.filter((peer) => this.#opinions.isConnectedTo(peer));
    return connected.length >= (this.isWatcher ? this.#peers.length : 1);
  }

  get isWatcher(): boolean {
    return this.#options.plan.pattern!.connection!.watchers.includes(this.role);
  }

  async load(): Promise<void> {
    const { plan, reaper, onFailure } = this.#options;
    const opinions = this.#createOpinions();
    const launched = await launchRole({
      file: plan.pattern!.file!,
      role: this.role,
      settings: plan.pattern!.params as Record<string, number>,
      logPath: this.logPath,
      reaper,
      onEvent: (event) => this.#onEvent(opinions, event),
      onUnmatchedDown: () => this.#recordUnmatchedDown(),
    });
    this.#process = launched;
    this.#opinions = opinions;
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

  /** Tells this end that a link may carry data again. */
  heal(): void {
    this.#opinions.heal();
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

  #createOpinions(): PeerOpinions {
    const { node, plan, network, folder } = this.#options;
    return new PeerOpinions({
      node,
      peers: this.#peers,
      network,
      timeout: plan.pattern!.connection!.timeout,
      onChange: (peer, opinion, at) => {
        if (this.#clock) this.#recordOpinion(peer, opinion, this.#toTrialTime(at));
      },
      onDrop: (peer, reason, at) => {
        if (!this.#journal) return;
        appendConnectionDrop(folder, {
          node,
          peer,
          at: this.#toTrialTime(at),
          reason: cleanDropReason(reason),
        });
      },
    });
  }

  #toTrialTime(hostTime: Ms): Ms {
    return Math.round(1000 * (hostTime - this.#clock!.origin)) / 1000;
  }

  #onEvent(opinions: PeerOpinions, event: RoleEvent): void {
    this.canSend ||= event.canSend;
    try {
      opinions.add(event);
    } catch (error) {
      this.#options.onFailure(error);
    }
  }

  #recordUnmatchedDown(): void {
    if (!this.#journal) return;
    try {
      appendUnmatchedDown(this.#options.folder, { node: this.node, at: this.#clock!.now() });
    } catch (error) {
      this.#options.onFailure(error);
    }
  }

  #openJournal(at: Ms): void {
    const name = `${this.node}.${this.#incarnation++}.journal`;
    this.#journal = new JournalWriter(join(this.#options.folder, name));
    this.#journal.write({ kind: RECORD_KIND.began, at });
    this.#lastOpinionAt = at;
    this.#lastCounters = undefined;
    if (!this.isWatcher) return;
    for (const peer of this.#peers) {
      this.#journal.write({ kind: RECORD_KIND.watches, peer: this.#indexOf(peer), at });
      if (!this.#opinions.isConnectedTo(peer)) this.#recordOpinion(peer, 'suspect', at);
    }
  }

  #recordOpinion(peer: NodeId, opinion: Opinion, at: Ms): void {
    if (!this.isWatcher) return;
    // An event can arrive after a heal that it preceded, but a journal must be in order.
    this.#lastOpinionAt = Math.max(this.#lastOpinionAt, at);
    const flag = JOURNAL_OPINION_STATES.indexOf(opinion);
    this.#journal?.write({
      kind: RECORD_KIND.thinks,
      flag,
      peer: this.#indexOf(peer),
      at: this.#lastOpinionAt,
    });
  }

  #indexOf(node: NodeId): number {
    return this.#options.plan.nodes.findIndex(({ id }) => id === node);
  }
}
