import type { Ms } from '../../base/model/cluster.ts';
import type { NodeNumber, PatternNode } from './define.ts';

const ENTRY_BYTES = 12;
/** The range of counter values reserved for each incarnation of a node. */
const COUNTS_PER_INCARNATION = 2 ** 24;

/** A message with the heartbeat counters of consecutive nodes, starting at node `first`. */
export interface HeartbeatCounterUpdate {
  readonly first: NodeNumber;
  readonly counters: Uint32Array;
}

/**
 * One node's view of the heartbeat counters of all nodes. Nodes relay counters, and the highest value wins.
 */
export class HeartbeatCounters {
  readonly #node: PatternNode;
  readonly #counters: Uint32Array;
  readonly #grewAt: Float64Array;

  constructor(node: PatternNode) {
    this.#node = node;
    this.#counters = new Uint32Array(node.size);
    // A restarted node must not reuse the counter values of its previous incarnation.
    this.#counters[node.self] = node.incarnation * COUNTS_PER_INCARNATION;
    this.#grewAt = new Float64Array(node.size).fill(Number.NEGATIVE_INFINITY);
  }

  /** Increments this node's own heartbeat counter. */
  beat(): void {
    this.#counters[this.#node.self]!++;
    this.#grewAt[this.#node.self] = this.#node.now();
  }

  /** Sends the counters of the nodes from `first` to `end` (exclusive). */
  send(to: NodeNumber, first: NodeNumber, end: NodeNumber): void {
    const counters = this.#counters.slice(first, end);
    this.#node.send(
      to,
      'counters',
      { first, counters } satisfies HeartbeatCounterUpdate,
      ENTRY_BYTES * counters.length,
    );
  }

  /**
   * Merges the counters of a received message, and reports a heartbeat for each node whose counter has grown.
   */
  learn({ first, counters }: HeartbeatCounterUpdate): void {
    counters.forEach((counter, i) => {
      const peer = first + i;
      if (counter <= this.#counters[peer]!) return;
      this.#counters[peer] = counter;
      this.#grewAt[peer] = this.#node.now();
      this.#node.heard(peer, {
        incarnation: Math.floor(counter / COUNTS_PER_INCARNATION),
        seq: counter % COUNTS_PER_INCARNATION,
      });
    });
  }

  hasGrownWithin(time: Ms, peer: NodeNumber): boolean {
    return this.#node.now() - this.#grewAt[peer]! < time;
  }
}
