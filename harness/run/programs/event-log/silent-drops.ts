/** Finds the connections that a server ends while they are silent, and their client has another. */
import type { EventOfKind } from '../../../base/event-log.ts';
import type { Ms, NodeId } from '../../../base/model/cluster.ts';

// The following numbers are judgement calls.
/** The messages that close a connection follow each other within this time. */
const MAX_FAREWELL_MS: Ms = 1000;
const MAX_DROPS = 50;

/** The latest run of messages on a connection without a pause. */
interface Burst {
  readonly beganBy: NodeId;
  readonly from: Ms;
  until: Ms;
}

interface OpenConnection {
  readonly client: NodeId;
  burst: Burst;
}

/** The order of the two closes does not show who has ended a connection, but the first word after a pause does. */
export class SilentDropFinder {
  readonly drops: EventOfKind<'dropped-in-silence'>[] = [];
  readonly #open = new Map<number, OpenConnection>();

  addOpening(client: NodeId, connection: number, at: Ms): void {
    this.#open.set(connection, { client, burst: { beganBy: client, from: at, until: at } });
  }

  /** Notes that a node has sent data, a FIN or a reset. */
  addSignal(node: NodeId, connection: number, at: Ms): void {
    const open = this.#open.get(connection);
    if (!open) return;
    if (at - open.burst.until > MAX_FAREWELL_MS) open.burst = { beganBy: node, from: at, until: at };
    else open.burst.until = at;
  }

  /** The first close of either end counts. */
  addClosing(node: NodeId, connection: number, at: Ms): void {
    this.addSignal(node, connection, at);
    const open = this.#open.get(connection);
    this.#open.delete(connection);
    if (!open || this.drops.length >= MAX_DROPS) return;
    const { client, burst } = open;
    if (burst.beganBy === client || at - burst.from > MAX_FAREWELL_MS) return;
    if (![...this.#open.values()].some((other) => other.client === client)) return;
    this.drops.push({
      kind: 'dropped-in-silence',
      node: burst.beganBy,
      peer: client,
      connection,
      at: burst.from,
    });
  }
}
