/** What became of each message of a heartbeat pattern, while a trial is recorded. */
import type { Ms, NodeId } from '../base/model.ts';
import { sumBy } from '../base/stats/arrays.ts';
import { dropUnusedIncarnation, SharedColumns } from './rows.ts';
import type { LinkMessages } from './trace.ts';

/** Messages of one life of the sender, in the order of sending. */
interface Sent {
  readonly incarnation: number;
  readonly at: Ms[];
  /** The first arrival; NaN if there was none. */
  readonly arrival: Ms[];
}

/** Nodes are numbered as in the plan. */
export class MessageLog {
  readonly #size: number;
  /** By `from * size + to`, then by life of the sender. */
  readonly #links = new Map<number, Sent[]>();

  /** @param size the number of nodes */
  constructor(size: number) {
    this.#size = size;
  }

  /** Returns the number of the message, which counts those of this life on the link. */
  sent(from: number, to: number, incarnation: number, at: Ms): number {
    const pair = from * this.#size + to;
    const lives = this.#links.get(pair) ?? [];
    if (lives.length === 0) this.#links.set(pair, lives);
    let life = lives.at(-1);
    if (life?.incarnation !== incarnation) {
      life = { incarnation, at: [], arrival: [] };
      lives.push(life);
    }
    life.arrival.push(Number.NaN);
    return life.at.push(at) - 1;
  }

  /** Duplicates count once. */
  arrived(from: number, to: number, incarnation: number, number: number, at: Ms): void {
    const life = this.#links.get(from * this.#size + to)?.find((one) => one.incarnation === incarnation);
    if (life && Number.isNaN(life.arrival[number])) life.arrival[number] = at;
  }

  messages(nodes: readonly NodeId[]): LinkMessages[] {
    const all = [...this.#links.values()].flat();
    const heardRows = sumBy(all, ({ arrival }) => arrival.filter((at) => at >= 0).length);
    const rows = sumBy(all, ({ at }) => at.length);
    const restarts = all.some(({ incarnation }) => incarnation > 0);
    const columns = new SharedColumns(heardRows, rows - heardRows, restarts);
    return [...this.#links].map(([pair, lives]): LinkMessages => {
      const arrivals = lives.flatMap(({ arrival }) => arrival);
      const heard = columns.heard(arrivals.filter((at) => at >= 0).length);
      const lost = columns.lost(arrivals.length - heard.at.length);
      let nextHeard = 0;
      let nextLost = 0;
      for (const { incarnation, at, arrival } of lives) {
        at.forEach((sentAt, number) => {
          const arrivedAt = arrival[number]!;
          if (Number.isNaN(arrivedAt)) {
            lost.seq[nextLost] = number;
            lost.sentAt[nextLost++] = sentAt;
            return;
          }
          heard.at[nextHeard] = arrivedAt;
          heard.seq[nextHeard] = number;
          heard.sentAt[nextHeard] = sentAt;
          if (heard.incarnation) heard.incarnation[nextHeard] = incarnation;
          nextHeard++;
        });
      }
      const from = nodes[Math.floor(pair / this.#size)]!;
      const to = nodes[pair % this.#size]!;
      return { link: { from, to }, heard: dropUnusedIncarnation(heard), lost };
    });
  }
}
