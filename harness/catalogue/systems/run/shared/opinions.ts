/** Tracks which nodes of a real cluster suspect which peers, based on the nodes' log lines. */
import { FlatlineError } from '../../../../base/util/errors.ts';
import type { SystemLogParser } from '../../logs/events.ts';
import type { Member, RealSystemDefinition } from './define.ts';
import { listStores } from './stores.ts';

/** Stands for the peer in a line that names none. */
const UNNAMED_PEER = '';

type LoggedState = 'suspect' | 'trust';

export interface LoggedOpinionChange {
  /** The number of the node that is suspected or trusted. */
  readonly about: number;
  readonly state: LoggedState;
}

/**
 * Converts the log lines of a real system's nodes into events: a node suspects or trusts a peer, or a new
 * leader is elected.
 */
export class LogOpinionTracker {
  readonly #log: SystemLogParser | undefined;
  readonly #stores: ReadonlySet<number>;
  readonly #run: RealSystemDefinition;
  readonly #members: readonly Member[];
  /** For each id, its node, and the latest incarnation of the node that has logged it. */
  readonly #ids = new Map<string, { readonly member: number; readonly incarnation: number }>();
  readonly #incarnations = new Map<number, number>();
  /** The newest incarnation of a peer that an observer has named by its id, keyed by the two node numbers. */
  readonly #newestNamed = new Map<string, number>();
  /** The pairs in which the observer's first opinion since its start was trust. */
  readonly #greeted = new Set<string>();
  /**
   * The processes that each observer suspects on each peer node, keyed by the two node numbers. A node can
   * run several processes, such as a Redis server and a Sentinel.
   */
  readonly #suspected = new Map<string, Set<string>>();
  /** Each observer's latest opinion that named no peer. Undefined once `setServer` has been called. */
  #postponed: Map<number, LoggedState> | undefined = new Map();
  #server: number | undefined;
  /** The observers that trust an id which no node has logged as its own yet. */
  readonly #earlyTrust = new Map<string, Set<number>>();
  /** Whether any node has logged a suspicion or a recovery of another node. */
  hasAny = false;
  /** The first peer name in a log line that matched no node of the cluster. */
  stranger: string | undefined;

  /** @param log the system's log parser, which is used unless `run` has its own parser */
  constructor(log: SystemLogParser | undefined, run: RealSystemDefinition, members: readonly Member[]) {
    this.#log = run.log ?? log;
    this.#run = run;
    this.#members = members;
    const stores = listStores(run);
    this.#stores = new Set(members.filter(({ name }) => stores.includes(name)).map(({ number }) => number));
  }

  /**
   * Processes one log line of an observer, and returns the opinions that changed. Lines about the observer
   * itself are ignored.
   */
  hear(observer: number, line: string): LoggedOpinionChange[] {
    const id = this.#run.idOf?.(line);
    if (id !== undefined)
      this.#ids.set(id, { member: observer, incarnation: this.#incarnations.get(observer) ?? 0 });
    const renewed = this.#run.renews?.exec(line)?.groups;
    if (renewed) return this.#renew(observer, renewed['peer']!, renewed['port']!);
    return (this.#log?.read(line) ?? []).flatMap((event) => {
      if (event.state !== 'suspect' && event.state !== 'trust') return [];
      if (event.peer === UNNAMED_PEER && this.#log?.nameless)
        return this.hearOfOnlyPeer(observer, event.state);
      const about = this.memberOf(event.peer);
      if (about === undefined) this.#hearOfStranger(observer, event.peer, event.state);
      if (about === undefined || about === observer) return [];
      this.#postponed?.delete(observer);
      return this.#update(observer, about, event.peer, event.state);
    });
  }

  #hearOfStranger(observer: number, peer: string, state: LoggedState): void {
    this.stranger ??= peer;
    if (state === 'suspect') this.#earlyTrust.get(peer)?.delete(observer);
    else if (this.#run.idOf) this.#earlyTrust.getOrInsert(peer, new Set<number>()).add(observer);
  }

  /**
   * Peers can log a new id as up before its node has logged it. Call this with each line after `hear`.
   * @returns the changes that such earlier lines cause, by observer
   */
  resolveEarlyTrust(member: number, line: string): Map<number, LoggedOpinionChange[]> {
    const id = this.#earlyTrust.size > 0 ? this.#run.idOf?.(line) : undefined;
    if (id === undefined) return new Map();
    const observers = [...(this.#earlyTrust.get(id) ?? [])].filter((observer) => observer !== member);
    this.#earlyTrust.delete(id);
    return new Map(observers.map((observer) => [observer, this.#update(observer, member, id, 'trust')]));
  }

  /**
   * Processes an opinion that names no peer. The only peer is the other of two nodes, or the server of a
   * client. Throws if the observer has several peers.
   */
  hearOfOnlyPeer(observer: number, state: LoggedState): LoggedOpinionChange[] {
    if (this.#postponed) {
      this.#postponed.set(observer, state);
      return [];
    }
    const others = this.#members.filter(({ number }) => number !== observer);
    const peer = others.length === 1 ? others[0] : others.find(({ number }) => number === this.#server);
    if (peer) return this.#update(observer, peer.number, UNNAMED_PEER, state);
    const { name } = this.#members[observer - 1]!;
    throw new FlatlineError(
      'invalid-file',
      `${name} has ${others.length} peers, and did not say which of them it ${state}s`,
      {
        fix: 'add a named group (?<peer>…) to the pattern in log. Only one of two nodes, or a client of the only server, can omit it or set exitsOnSuspicion',
      },
    );
  }

  /**
   * Sets the only node that accepts connections, or undefined if there is no such node.
   * @returns the changes that earlier opinions without a peer cause, by observer
   */
  setServer(server: number | undefined): Map<number, LoggedOpinionChange[]> {
    const postponed = [...(this.#postponed ?? [])];
    this.#postponed = undefined;
    this.#server = server;
    return new Map(postponed.map(([observer, state]) => [observer, this.hearOfOnlyPeer(observer, state)]));
  }

  /** @param peer the process of the node `about`, as the log names it */
  #update(observer: number, about: number, peer: string, state: LoggedState): LoggedOpinionChange[] {
    if (this.isStore(observer) || this.isStore(about)) return [];
    this.hasAny = true;
    const key = `${observer} ${about}`;
    const incarnation = this.#ids.get(peer)?.incarnation;
    if (incarnation !== undefined) {
      // The id of a dead process can expire after its successor has joined.
      if (incarnation < (this.#newestNamed.get(key) ?? 0)) return [];
      this.#newestNamed.set(key, incarnation);
    }
    if (state === 'trust' && !this.#suspected.has(key)) this.#greeted.add(key);
    const suspected = this.#suspected.getOrInsertComputed(key, () => new Set());
    const wasSuspected = suspected.size > 0;
    if (state === 'suspect') suspected.add(peer);
    // A peer that is unnamed, or named by its node id, stands for the whole node, so all of its processes are
    // trusted again.
    else if (peer === UNNAMED_PEER || this.#ids.has(peer)) suspected.clear();
    else for (const trusted of [peer, UNNAMED_PEER]) suspected.delete(trusted);
    return wasSuspected === suspected.size > 0 ? [] : [{ about, state }];
  }

  #renew(observer: number, except: string, port: string): LoggedOpinionChange[] {
    return this.#members.flatMap(({ number: about }): LoggedOpinionChange[] => {
      const suspected = this.#suspected.get(`${observer} ${about}`);
      if (!suspected?.size || about === this.memberOf(except)) return [];
      for (const peer of suspected) if (peer.endsWith(`:${port}`)) suspected.delete(peer);
      return suspected.size > 0 ? [] : [{ about, state: 'trust' }];
    });
  }

  /** Clears an observer's suspicions, because a restarted node remembers nothing. */
  forget(observer: number): void {
    this.#incarnations.set(observer, (this.#incarnations.get(observer) ?? 0) + 1);
    for (const pairs of [this.#suspected, this.#newestNamed, this.#greeted])
      for (const { number: about } of this.#members) pairs.delete(`${observer} ${about}`);
  }

  /** Whether the observer's first opinion of a peer, since it last started, was that the peer is up. */
  hasGreeted(observer: number, about: number): boolean {
    return this.#greeted.has(`${observer} ${about}`);
  }

  /** Returns the number of the new leader, if the line announces a leader. */
  leader(observer: number, line: string): number | undefined {
    return this.#findRoleHolder(this.#run.leads, observer, line);
  }

  get hasLog(): boolean {
    return this.#log !== undefined;
  }

  isStore(member: number): boolean {
    return this.#stores.has(member);
  }

  /** Whether the line says that the node that wrote it no longer leads. */
  isStepDown(line: string): boolean {
    return (this.#run.stepsDown ?? []).some((pattern) => line.search(pattern) !== -1);
  }

  /**
   * Returns the number of the node that monitors all others, such as Kafka's active controller, if the line
   * announces it.
   */
  controller(observer: number, line: string): number | undefined {
    return this.#findRoleHolder(this.#run.controls, observer, line);
  }

  /** Returns the nodes about which the observer has logged an opinion since it last started. */
  reportedBy(observer: number): number[] {
    return this.#members
      .map(({ number }) => number)
      .filter((about) => this.#suspected.has(`${observer} ${about}`));
  }

  #findRoleHolder(
    patterns: readonly RegExp[] | undefined,
    observer: number,
    line: string,
  ): number | undefined {
    for (const pattern of patterns ?? []) {
      // With the flag g or y, a pattern would go on where it matched in an earlier line.
      pattern.lastIndex = 0;
      const match = pattern.exec(line);
      if (match) return match.groups?.['peer'] ? this.memberOf(match.groups['peer']) : observer;
    }
    return undefined;
  }

  /**
   * Returns the number of the node that a log identifies by address, name or id. An address or name can be
   * part of a longer string, such as `rabbit@n2`.
   */
  memberOf(peer: string): number | undefined {
    const words = peer.split(/[^\w.-]+/);
    const named = this.#members.find(({ address, name }) => words.includes(address) || words.includes(name));
    return named?.number ?? this.#ids.get(peer)?.member;
  }
}
