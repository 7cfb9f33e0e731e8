import type { NodeNumber } from './define.ts';

/** The number of monitoring rings (K in the Rapid paper). Each node has one observer on each ring. */
const RING_COUNT = 10;

/**
 * Decides which nodes observe which in Rapid. The nodes form several rings, and on each ring a node is
 * observed by its successor. Rapid orders each ring by a hash. This model instead steps through the node
 * numbers modulo a prime, with a different step size for each ring.
 */
export class MonitoringRings {
  readonly #size: number;
  /**
   * The number of positions on a ring. It is a prime, so that stepping around the ring by any fixed amount
   * visits every position. Positions beyond the last node are empty.
   */
  readonly #positions: number;
  readonly #steps: readonly number[];

  constructor(size: number) {
    this.#size = size;
    this.#positions = smallestPrimeAtLeast(size);
    this.#steps = Array.from({ length: RING_COUNT }, (_, ring) =>
      modularInverse(1 + (ring % (this.#positions - 1)), this.#positions),
    );
  }

  /**
   * Returns a node's observer on each ring. In small clusters, one node can be the observer on several rings.
   */
  observersOf(node: NodeNumber, removed: ReadonlySet<NodeNumber>): NodeNumber[] {
    return this.#steps.map((step) => {
      let position = node;
      do position = (position + step) % this.#positions;
      while (position !== node && !this.#isMember(position, removed));
      return position;
    });
  }

  /**
   * Returns the nodes that `node` observes, each with its ring numbers. Includes removed nodes, which may
   * rejoin.
   */
  subjectsOf(node: NodeNumber, removed: ReadonlySet<NodeNumber>): Map<NodeNumber, number[]> {
    const subjects = new Map<NodeNumber, number[]>();
    if (removed.has(node)) return subjects;
    this.#steps.forEach((step, ring) => {
      let position = node;
      do {
        position = (position - step + this.#positions) % this.#positions;
        if (position !== node && position < this.#size)
          subjects.set(position, [...(subjects.get(position) ?? []), ring]);
      } while (!this.#isMember(position, removed));
    });
    return subjects;
  }

  #isMember(position: number, removed: ReadonlySet<NodeNumber>): boolean {
    return position < this.#size && !removed.has(position);
  }
}

function smallestPrimeAtLeast(min: number): number {
  for (let divisor = 2; divisor * divisor <= min; divisor++) {
    if (min % divisor === 0) return smallestPrimeAtLeast(min + 1);
  }
  return min;
}

/** Returns the multiplicative inverse of `factor` modulo `prime`. */
function modularInverse(factor: number, prime: number): number {
  let inverse = 1;
  while ((factor * inverse) % prime !== 1) inverse++;
  return inverse;
}
