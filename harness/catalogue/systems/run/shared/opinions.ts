/** Tracks which nodes of a real cluster suspect which peers, based on the nodes' log lines. */
import type { SystemLogParser } from '../../logs/events.ts';
import type { Member, RealSystemDefinition } from './define.ts';

interface OpinionChange {
  /** The number of the node that is suspected or trusted. */
  readonly about: number;
  readonly state: 'suspect' | 'trust';
}

/**
 * Converts the log lines of a real system's nodes into events: a node suspects or trusts a peer, or a new
 * leader is elected.
 */
export class LogOpinionTracker {
  readonly #log: SystemLogParser;
  readonly #run: RealSystemDefinition;
  readonly #members: readonly Member[];
  readonly #ids = new Map<string, number>();
  /**
   * The processes that each observer suspects on each peer node, keyed by the two node numbers. A node can
   * run several processes, such as a Redis server and a Sentinel.
   */
  readonly #suspected = new Map<string, Set<string>>();
  /** Whether any node has logged a suspicion or a recovery of another node. */
  hasAny = false;
  /** The first peer name in a log line that matched no node of the cluster. */
  stranger: string | undefined;

  /** @param log the system's log parser, which is used unless `run` has its own parser */
  constructor(log: SystemLogParser, run: RealSystemDefinition, members: readonly Member[]) {
    this.#log = run.log ?? log;
    this.#run = run;
    this.#members = members;
  }

  /**
   * Processes one log line of an observer, and returns the opinions that changed. Lines about the observer
   * itself are ignored.
   */
  hear(observer: number, line: string): OpinionChange[] {
    const id = this.#run.idOf?.(line);
    if (id !== undefined) this.#ids.set(id, observer);
    const renewed = this.#run.renews?.exec(line)?.groups;
    if (renewed) return this.#renew(observer, renewed['peer']!, renewed['port']!);
    return this.#log.read(line).flatMap((event) => {
      if (event.state !== 'suspect' && event.state !== 'trust') return [];
      const about = this.memberOf(event.peer);
      if (about === undefined) this.stranger ??= event.peer;
      if (about === undefined || about === observer) return [];
      this.hasAny = true;
      const key = `${observer} ${about}`;
      const suspected = this.#suspected.get(key) ?? new Set();
      this.#suspected.set(key, suspected);
      const wasSuspected = suspected.size > 0;
      if (event.state === 'suspect') suspected.add(event.peer);
      // A peer that is named by its node id stands for the whole node, so all of its processes are trusted
      // again.
      else if (this.#ids.has(event.peer)) suspected.clear();
      else suspected.delete(event.peer);
      return wasSuspected === suspected.size > 0 ? [] : [{ about, state: event.state }];
    });
  }

  #renew(observer: number, except: string, port: string): OpinionChange[] {
    return this.#members.flatMap(({ number: about }): OpinionChange[] => {
      const suspected = this.#suspected.get(`${observer} ${about}`);
      if (!suspected?.size || about === this.memberOf(except)) return [];
      for (const peer of suspected) if (peer.endsWith(`:${port}`)) suspected.delete(peer);
      return suspected.size > 0 ? [] : [{ about, state: 'trust' }];
    });
  }

  /** Clears an observer's suspicions, because a restarted node remembers nothing. */
  forget(observer: number): void {
    for (const key of this.#suspected.keys()) if (key.startsWith(`${observer} `)) this.#suspected.delete(key);
  }

  /** Returns the number of the new leader, if the line announces a leader. */
  leader(observer: number, line: string): number | undefined {
    return this.#findRoleHolder(this.#run.leads, observer, line);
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
    return named?.number ?? this.#ids.get(peer);
  }
}
