/** Tracks when each protocol message was sent and whether it arrived, while a trial is recorded. */
import type { Ms, NodeId } from '../base/model/cluster.ts';
import { sumBy } from '../base/stats/arrays.ts';
import { dropUnusedIncarnationColumn, SharedColumnAllocator } from './rows.ts';
import type { LinkMessages } from './trace.ts';

/** The messages that one incarnation of a sender sent on a link, in send order. */
interface IncarnationMessages {
  readonly incarnation: number;
  readonly at: Ms[];
  /** The first arrival time of each message, or NaN if it never arrived. */
  readonly arrival: Ms[];
}

/** Logs the send and arrival times of protocol messages. Nodes are identified by their index in the plan. */
export class MessageLog {
  readonly #size: number;
  /** The sent messages, keyed by `from * size + to`, with one entry per incarnation of the sender. */
  readonly #links = new Map<number, IncarnationMessages[]>();

  /** @param size the number of nodes */
  constructor(size: number) {
    this.#size = size;
  }

  /** Logs a sent message and returns its number, which counts from 0 for each link and incarnation. */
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

  /** Logs the arrival of a message. Duplicates are ignored. */
  arrived(from: number, to: number, incarnation: number, messageNumber: number, at: Ms): void {
    const life = this.#links.get(from * this.#size + to)?.find((entry) => entry.incarnation === incarnation);
    if (life && Number.isNaN(life.arrival[messageNumber])) life.arrival[messageNumber] = at;
  }

  messages(nodes: readonly NodeId[]): LinkMessages[] {
    const allLives = [...this.#links.values()].flat();
    const heardRows = sumBy(allLives, ({ arrival }) => arrival.filter((at) => at >= 0).length);
    const rows = sumBy(allLives, ({ at }) => at.length);
    const restarts = allLives.some(({ incarnation }) => incarnation > 0);
    const columns = new SharedColumnAllocator(heardRows, rows - heardRows, restarts);
    return [...this.#links].map(([pair, lives]): LinkMessages => {
      const arrivals = lives.flatMap(({ arrival }) => arrival);
      const heard = columns.heard(arrivals.filter((at) => at >= 0).length);
      const lost = columns.lost(arrivals.length - heard.at.length);
      let nextHeard = 0;
      let nextLost = 0;
      for (const { incarnation, at, arrival } of lives) {
        at.forEach((sentAt, messageNumber) => {
          const arrivedAt = arrival[messageNumber]!;
          if (Number.isNaN(arrivedAt)) {
            lost.seq[nextLost] = messageNumber;
            lost.sentAt[nextLost++] = sentAt;
            return;
          }
          heard.at[nextHeard] = arrivedAt;
          heard.seq[nextHeard] = messageNumber;
          heard.sentAt[nextHeard] = sentAt;
          if (heard.incarnation) heard.incarnation[nextHeard] = incarnation;
          nextHeard++;
        });
      }
      const from = nodes[Math.floor(pair / this.#size)]!;
      const to = nodes[pair % this.#size]!;
      return { link: { from, to }, heard: dropUnusedIncarnationColumn(heard), lost };
    });
  }
}
