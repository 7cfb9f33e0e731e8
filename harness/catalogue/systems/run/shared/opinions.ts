/** What the members of a real cluster think of one another, from the lines that they write. */
import type { SystemLog } from '../../logs/events.ts';
import type { Member, RealSystem } from './define.ts';

interface MemberOpinion {
  /** Number of the member. */
  readonly about: number;
  readonly state: 'suspect' | 'trust';
}

export class MemberOpinions {
  readonly #log: SystemLog;
  readonly #run: RealSystem;
  readonly #members: readonly Member[];
  readonly #ids = new Map<string, number>();
  /** By observer and member: what it suspects there, because a member can have several processes. */
  readonly #suspected = new Map<string, Set<string>>();
  /** Whether any member has said anything about another one. */
  hasAny = false;
  /** What a line called a peer that is no member. */
  stranger: string | undefined;

  /** @param log of the system, if what it starts has none of its own */
  constructor(log: SystemLog, run: RealSystem, members: readonly Member[]) {
    this.#log = run.log ?? log;
    this.#run = run;
    this.#members = members;
  }

  /** What a line of a member changes. Lines about itself change nothing. */
  hear(observer: number, line: string): MemberOpinion[] {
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
      const before = suspected.size > 0;
      if (event.state === 'suspect') suspected.add(event.peer);
      // an id means the whole member
      else if (this.#ids.has(event.peer)) suspected.clear();
      else suspected.delete(event.peer);
      return before === suspected.size > 0 ? [] : [{ about, state: event.state }];
    });
  }

  #renew(observer: number, except: string, port: string): MemberOpinion[] {
    return this.#members.flatMap(({ number: about }): MemberOpinion[] => {
      const suspected = this.#suspected.get(`${observer} ${about}`);
      if (!suspected?.size || about === this.memberOf(except)) return [];
      for (const peer of suspected) if (peer.endsWith(`:${port}`)) suspected.delete(peer);
      return suspected.size > 0 ? [] : [{ about, state: 'trust' }];
    });
  }

  /** A member that starts again remembers nothing. */
  forget(observer: number): void {
    for (const key of this.#suspected.keys()) if (key.startsWith(`${observer} `)) this.#suspected.delete(key);
  }

  /** Who leads from now on, if the line says so. */
  leader(observer: number, line: string): number | undefined {
    return this.#holder(this.#run.leads, observer, line);
  }

  /** Who watches all others from now on, if the line says so. */
  controller(observer: number, line: string): number | undefined {
    return this.#holder(this.#run.controls, observer, line);
  }

  /** The members that a member has logged an opinion of since it started. */
  reportedBy(observer: number): number[] {
    return this.#members
      .map(({ number }) => number)
      .filter((about) => this.#suspected.has(`${observer} ${about}`));
  }

  #holder(patterns: readonly RegExp[] | undefined, observer: number, line: string): number | undefined {
    for (const pattern of patterns ?? []) {
      const found = pattern.exec(line);
      if (found) return found.groups?.['peer'] ? this.memberOf(found.groups['peer']) : observer;
    }
    return undefined;
  }

  /** The member that a log calls by its address, its name, or its id, perhaps as a part of a longer name such as `rabbit@n2`. */
  memberOf(peer: string): number | undefined {
    const words = peer.split(/[^\w.-]+/);
    const named = this.#members.find(({ address, name }) => words.includes(address) || words.includes(name));
    return named?.number ?? this.#ids.get(peer);
  }
}
