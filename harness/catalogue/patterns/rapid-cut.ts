import type { NodeNumber } from './define.ts';

/**
 * Rapid's multi-node cut detection: collects alerts until it is clear which nodes must be removed together.
 */
export class MultiNodeCutDetector {
  readonly #low: number;
  readonly #high: number;
  /** For each reported node, the rings on which its observer has raised an alert. */
  readonly #reports = new Map<NodeNumber, Set<number>>();
  /**
   * Nodes with at least `low` but fewer than `high` alerts. No cut is proposed while any node is unstable.
   */
  readonly #unstable = new Set<NodeNumber>();
  /** Nodes with at least `high` alerts, which join the cut once no node is unstable. */
  readonly #stable = new Set<NodeNumber>();

  constructor(low: number, high: number) {
    this.#low = low;
    this.#high = high;
  }

  isUnstable(node: NodeNumber): boolean {
    return this.#unstable.has(node);
  }

  /**
   * Records an alert about `node` from its observer on `ring`. Returns the cut if this completes it, or else
   * [].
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
   * Adds the implicit alerts of observers that are failing themselves and so cannot report an unstable node.
   * Returns the cut if this completes it.
   */
  reportForFailing(observersOf: (node: NodeNumber) => readonly NodeNumber[]): NodeNumber[] {
    const isFailing = (node: NodeNumber): boolean => this.#unstable.has(node) || this.#stable.has(node);
    return [...this.#unstable].flatMap((node) =>
      observersOf(node).flatMap((observer, ring) => (isFailing(observer) ? this.report(node, ring) : [])),
    );
  }
}
