/**
 * Turns the log lines of a system's nodes into opinions, and records them in one journal per incarnation.
 * Live and simulated trials share this.
 */

import { join } from 'node:path';
import type { LeadershipScope, NodeEvent } from '../../base/event-log.ts';
import type { Clock, Ms, OpinionState } from '../../base/model/cluster.ts';
import { cleanProgramOutput } from '../../base/secrets/clean-text.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { escapeForTerminal } from '../../base/util/escape.ts';
import type { System } from '../../catalogue/systems/model/define.ts';
import type {
  Member,
  NodeProcessSpec,
  RealSystemDefinition,
} from '../../catalogue/systems/run/shared/define.ts';
import { LeadershipScopeReader } from '../../catalogue/systems/run/shared/leadership-scope.ts';
import { type LoggedOpinionChange, LogOpinionTracker } from '../../catalogue/systems/run/shared/opinions.ts';
import {
  JOURNAL_OPINION_STATES,
  type JournalRecord,
  JournalWriter,
  RECORD_KIND,
} from '../../trace/journal.ts';
import { encodeLeadershipEvent, LEADERSHIP_FLAGS } from '../../trace/programs/leadership-log.ts';
import { appendLogPath } from './failure-text.ts';
import { hasWrittenFiles } from './system-processes.ts';

type NodeEventListener = (event: NodeEvent) => void;

export class SystemJournals {
  readonly #members: readonly Member[];
  readonly #run: RealSystemDefinition;
  readonly #folder: string;
  readonly #opinions: LogOpinionTracker;
  readonly #scopes: LeadershipScopeReader;
  readonly #onEvent: NodeEventListener | undefined;
  readonly #journals = new Map<number, JournalWriter>();
  /** The journals of the nodes that are shutting down, and can still own a lease. */
  readonly #leaving = new Map<number, JournalWriter>();
  readonly #incarnations = new Map<number, number>();
  /** The text of each file that the definition provides, by path. */
  readonly #givenFiles = new Map<string, string>();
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
  /** The announcements and step-downs from before the trial, with the nodes that logged them. */
  readonly #earlyLeadership: { readonly member: number; readonly record: JournalRecord }[] = [];
  /** The nodes that claim to lead, from the first to the latest, each with the keys that it holds. */
  readonly #claimants = new Map<number, Set<string | undefined>>();
  #leadershipRecords = 0;
  #hasLostMonitoredNode = false;
  #leader: number | undefined;
  #controller: number | undefined;
  #clock: Pick<Clock, 'now'> | undefined;

  /** @param folder The trial's directory. */
  constructor(system: System, members: readonly Member[], folder: string, onEvent?: NodeEventListener) {
    this.#onEvent = onEvent;
    this.#members = members;
    this.#run = system.run!;
    this.#folder = folder;
    this.#scopes = new LeadershipScopeReader(this.#run);
    this.#opinions = new LogOpinionTracker(system.log, system.run!, members);
  }

  /** The journals of the nodes that are up, by node number. */
  get open(): ReadonlyMap<number, JournalWriter> {
    return this.#journals;
  }

  /**
   * Opens the journals and starts recording opinions.
   * @param server The number of the only node that accepts connections, if there is such a node.
   */
  begin(clock: Pick<Clock, 'now'>, server?: number): void {
    for (const [observer, changes] of this.#opinions.setServer(server))
      this.#applyOpinions(observer, changes);
    this.#clock = clock;
    for (const { number } of this.#members) this.#openJournal(number);
    if (this.#run.leads?.length) {
      const flag =
        (this.#run.stepsDown?.length ? LEADERSHIP_FLAGS.logsStepDowns : 0) |
        (this.#run.store === undefined ? 0 : LEADERSHIP_FLAGS.coversShutdowns);
      this.#journal(this.#members[0]!.number, { kind: RECORD_KIND.elects, flag, at: this.#now() });
    }
    for (const { member, record } of this.#earlyLeadership) this.#journal(member, record);
    if (this.#leader !== undefined) this.#recordLeader(this.#leader);
    if (this.#controller !== undefined) this.#recordController(this.#controller);
    const hub = server ?? this.#findLoggedHub();
    if (hub !== undefined)
      this.#journal(hub, { kind: RECORD_KIND.serves, flag: Number(server === undefined), at: this.#now() });
  }

  /**
   * Returns the node that has logged all others as up, if each of them has logged only that node. This finds
   * a server whose clients listen too, as on a status port.
   */
  #findLoggedHub(): number | undefined {
    if (this.#run.judges !== undefined || this.#run.leads?.length) return undefined;
    const nodes = this.#members.map(({ number }) => number);
    const isClientOf = (hub: number, node: number): boolean =>
      this.#opinions.hasGreeted(hub, node) &&
      this.#opinions.hasGreeted(node, hub) &&
      [...this.#opinions.reportedBy(node)].every((peer) => peer === hub);
    const hubs = nodes.filter((hub) => nodes.every((node) => node === hub || isClientOf(hub, node)));
    return nodes.length > 2 ? hubs[0] : undefined;
  }

  /** Ends the trial. For each node whose failure detection is still suspended, records that period. */
  end(): void {
    for (const member of this.#blindSince.keys()) this.#endBlindPeriod(member);
  }

  /**
   * Stops recording the opinions of a node that goes down.
   * @param isGraceful In a system with a store, the node's leadership is then recorded until `recordExit`.
   * @returns The node's journal, which the caller must close, or undefined if the node is already down.
   */
  detach(member: number, isGraceful = false): JournalWriter | undefined {
    this.#endBlindPeriod(member);
    const journal = this.#journals.get(member);
    this.#journals.delete(member);
    if (journal && this.#owesSuspicionOf(member, isGraceful)) this.#hasLostMonitoredNode = true;
    if (journal && isGraceful && this.#run.store !== undefined) this.#leaving.set(member, journal);
    else this.recordExit(member);
    return journal;
  }

  /** Whether the definition's `judges` says that another node must notice that a node goes down. */
  #owesSuspicionOf(member: number, isGraceful: boolean): boolean {
    const { judges, store, announcesShutdown } = this.#run;
    if (judges === undefined || store !== undefined || !this.#opinions.hasLog) return false;
    // A leader that shuts down can hand over.
    if (isGraceful && (announcesShutdown || (judges !== 'all' && member === this.#leader))) return false;
    if (judges === 'leader') return member === this.#leader;
    return judges !== 'one' || member !== (this.#controller ?? this.#leader);
  }

  /** Stops recording the leadership of a node. Must be called before its journal is closed. */
  recordExit(member: number): void {
    this.#leaving.delete(member);
    this.#claimants.delete(member);
  }

  /** Opens the journal of a node's next incarnation, which remembers no opinions. */
  reopen(member: number): void {
    this.#distrusted.delete(member);
    this.#blindSince.delete(member);
    this.#opinions.forget(member);
    this.#openJournal(member);
    const flag = Number(hasWrittenFiles(this.#members[member - 1]!, this.#givenFiles));
    this.#journal(member, { kind: RECORD_KIND.restarted, flag, at: this.#now() });
  }

  /** Notes the files that a process is given, which are not state that its node has saved. */
  noteGivenFiles({ folder }: Member, { files = {} }: NodeProcessSpec): void {
    for (const [name, text] of Object.entries(files)) this.#givenFiles.set(join(folder, name), text);
  }

  /**
   * Records that a node suspects its only peer, as the exit of a process with `exitsOnSuspicion` shows. In a
   * system with a store or without a log, the exit is a step-down instead.
   */
  suspectOnlyPeer(observer: number): void {
    if (this.#run.store !== undefined || !this.#opinions.hasLog) {
      if (this.#claimants.has(observer)) this.#stepDown(observer);
      return;
    }
    this.#applyOpinions(observer, this.#opinions.hearOfOnlyPeer(observer, 'suspect'));
  }

  /** The number of the current leader, or undefined if the leader is unknown or down. */
  get leader(): number | undefined {
    const isDown = this.#clock && this.#leader !== undefined && !this.#journals.has(this.#leader);
    return isDown ? undefined : this.#leader;
  }

  /** Records that a node is the leader, as discovered by a client or reported in the log of `observer`. */
  leads(nodeNumber: number, observer: number = nodeNumber, scope: LeadershipScope = {}): void {
    if (this.#opinions.isStore(nodeNumber)) return;
    // A node that is shutting down may still claim to be the leader, which matters only for a lease.
    const isLeaving = this.#leaving.has(observer);
    if (this.#clock && !this.#journals.has(observer) && !isLeaving) return;
    this.#onEvent?.({
      kind: 'leads',
      node: this.#getName(observer),
      leader: this.#getName(nodeNumber),
      ...scope,
    });
    if (nodeNumber === observer) this.#claim(observer, scope);
    else this.#release(observer, scope);
    this.#recordLeadership(observer, { kind: RECORD_KIND.announced, peer: nodeNumber - 1 }, scope);
    if (!isLeaving) this.#recordLeader(nodeNumber, observer);
  }

  #claim(member: number, { key }: LeadershipScope): void {
    const keys = this.#claimants.get(member) ?? new Set();
    this.#claimants.delete(member);
    this.#claimants.set(member, keys.add(key));
  }

  /** Returns whether the node held the key, or without a key, anything. */
  #release(member: number, { key }: LeadershipScope): boolean {
    const keys = this.#claimants.get(member);
    if (!keys || key === undefined) return this.#claimants.delete(member);
    const wasHeld = keys.delete(key);
    if (keys.size === 0) this.#claimants.delete(member);
    return wasHeld;
  }

  /** If the latest leader steps down, an earlier one that never did is the leader again. */
  #stepDown(member: number, scope: LeadershipScope = {}): void {
    if (this.#release(member, scope))
      this.#onEvent?.({ kind: 'steps-down', node: this.#getName(member), ...scope });
    this.#recordLeadership(member, { kind: RECORD_KIND.steppedDown }, scope);
    if (this.#leader !== member || this.#claimants.has(member)) return;
    this.#leader = undefined;
    const remaining = [...this.#claimants.keys()].findLast((claimant) => !this.#leaving.has(claimant));
    if (remaining !== undefined) this.#recordLeader(remaining);
  }

  #recordLeadership(
    member: number,
    fields: Pick<JournalRecord, 'kind' | 'peer'>,
    scope: LeadershipScope,
  ): void {
    const event: JournalRecord = { ...fields, seq: this.#leadershipRecords++, at: this.#now() };
    for (const record of encodeLeadershipEvent(event, scope)) {
      if (this.#clock) (this.#journals.get(member) ?? this.#leaving.get(member))?.write(record);
      else this.#earlyLeadership.push({ member, record });
    }
  }

  #recordLeader(nodeNumber: number, observer: number = nodeNumber): void {
    this.#leader = nodeNumber;
    this.#journal(observer, { kind: RECORD_KIND.leads, peer: nodeNumber - 1, at: this.#now() });
  }

  #recordController(nodeNumber: number, observer: number = nodeNumber): void {
    this.#controller = nodeNumber;
    this.#journal(observer, { kind: RECORD_KIND.controls, peer: nodeNumber - 1, at: this.#now() });
  }

  /**
   * The error to report if no log line has said that a peer is suspected or trusted. Undefined if at least
   * one line has, and for a system with `leads`, unless its `judges` says that a lost node was monitored.
   */
  get silence(): FlatlineError | undefined {
    if (this.#opinions.hasAny) return undefined;
    const { stranger } = this.#opinions;
    if (this.#run.leads?.length && stranger === undefined && !this.#hasLostMonitoredNode) return undefined;
    const reason =
      stranger === undefined
        ? 'no log line matched a `suspect` pattern. Either the patterns are wrong, or the nodes never formed a cluster'
        : `the log names the peer “${escapeForTerminal(cleanProgramOutput(stranger))}”, which is neither the name nor the address of a node`;
    return new FlatlineError(
      'invalid-run',
      appendLogPath(`nodes crashed, but ${reason}`, this.getLogPath(this.#members[0]!)),
    );
  }

  getLogPath({ name }: Member): string {
    return join(this.#folder, `${name}.log`);
  }

  /** Records the opinions and roles that a line of a node's log announces. */
  interpretLine(observer: number, line: string): void {
    // A store such as etcd logs elections of its own.
    if (this.#opinions.isStore(observer)) return;
    const isStepDown = this.#opinions.isStepDown(line);
    if (isStepDown) this.#stepDown(observer, this.#scopes.read('stepsDown', line));
    // A line such as "no longer leader" can match `leads` too, whereas "following n2" does name a leader.
    const leader = this.#opinions.leader(observer, line);
    if (leader !== undefined && !(isStepDown && leader === observer))
      this.leads(leader, observer, this.#scopes.read('leads', line));
    const controller = this.#opinions.controller(observer, line);
    if (controller !== undefined) this.#recordController(controller, observer);
    this.#trackBlindPeriod(observer, line);
    this.#applyOpinions(observer, this.#opinions.hear(observer, line));
    for (const [peer, changes] of this.#opinions.resolveEarlyTrust(observer, line))
      this.#applyOpinions(peer, changes);
  }

  #applyOpinions(observer: number, changes: readonly LoggedOpinionChange[]): void {
    for (const { about, state } of changes) {
      const distrusted = this.#distrusted.getOrInsertComputed(
        observer,
        () => new Map<number, OpinionState>(),
      );
      const kind = state === 'trust' ? 'trusts' : 'suspects';
      this.#onEvent?.({ kind, node: this.#getName(observer), peer: this.#getName(about) });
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
      if (journaledPeers.has(about)) continue;
      const flag = Number(this.#opinions.hasGreeted(observer, about));
      this.#journal(observer, { kind: RECORD_KIND.reported, flag, peer: about - 1, at: this.#now() });
      journaledPeers.add(about);
    }
  }

  #trackBlindPeriod(observer: number, line: string): void {
    const { blind } = this.#run;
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

  #getName(member: number): string {
    return this.#members[member - 1]!.name;
  }

  #now(): Ms {
    return Math.max(0, this.#clock?.now() ?? 0);
  }

  #openJournal(member: number): void {
    const incarnation = this.#incarnations.get(member) ?? 0;
    this.#incarnations.set(member, incarnation + 1);
    const name = `${this.#members[member - 1]!.name}.${incarnation}.journal`;
    const journal = new JournalWriter(join(this.#folder, name));
    this.#journals.set(member, journal);
    const at = this.#now();
    journal.write({ kind: RECORD_KIND.began, at });
    for (const { number } of this.#members)
      if (number !== member) journal.write({ kind: RECORD_KIND.watches, peer: number - 1, at });
    for (const [about, state] of this.#distrusted.get(member) ?? [])
      this.#recordOpinion(member, about, state);
    this.#reported.set(member, new Set());
    this.#journalReported(member);
  }
}
