import type { NodeNumber } from './define.ts';

/**
 * Implements Rapid's multi-node cut detection. It collects alerts about failing nodes until it is clear which
 * nodes must be removed together. Rapid calls that set of nodes a cut.
 */
export class MultiNodeCutDetector {
  readonly #low: number;
  readonly #high: number;
  /** For each reported node, the rings on which its observer has raised an alert. */
  readonly #reports = new Map<NodeNumber, Set<number>>();
  /**
   * The nodes with at least `low` but fewer than `high` alerts, which Rapid calls unstable. No node is
   * removed while this set is not empty.
   */
  readonly #unstable = new Set<NodeNumber>();
  /**
   * The nodes with at least `high` alerts. They are removed together once no other node's alert count is
   * between `low` and `high`.
   */
  readonly #stable = new Set<NodeNumber>();

  constructor(low: number, high: number) {
    this.#low = low;
    this.#high = high;
  }

  isUnstable(node: NodeNumber): boolean {
    return this.#unstable.has(node);
  }

  /**
   * Records an alert about `node` from its observer on `ring`. Returns the nodes to remove if this alert
   * settles the decision, or else an empty array.
   */
  report(node: NodeNumber, ring: number): NodeNumber[] {
    const rings = this.#reports.get(node) ?? new Set();
    this.#reports.set(node, rings);
    if (rings.has(ring)) return [];
    rings.add(ring);
    if (rings.size === this.#low) this.#unstable.add(node);
    if (rings.size !== this.#high) return [];
    this.#unstable.delete(node);
    this.#stable.add(node);
    if (this.#unstable.size > 0) return [];
    const cut = [...this.#stable];
    this.#stable.clear();
    return cut;
  }

  /**
   * Adds alerts on behalf of observers that are failing themselves and so cannot send them. This applies only
   * to nodes that already have `low` alerts. Returns the nodes to remove, if this settles the decision.
   */
  reportForFailing(observersOf: (node: NodeNumber) => readonly NodeNumber[]): NodeNumber[] {
    const isFailing = (node: NodeNumber): boolean => this.#unstable.has(node) || this.#stable.has(node);
    return [...this.#unstable].flatMap((node) =>
      observersOf(node).flatMap((observer, ring) => (isFailing(observer) ? this.report(node, ring) : [])),
    );
  }
}
