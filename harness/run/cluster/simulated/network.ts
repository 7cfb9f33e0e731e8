/** Holds the links of a simulated cluster, and applies impairments to them. */
import type { Link, NodeId } from '../../../base/model/cluster.ts';
import type { LinkImpairment } from '../../../base/model/fault.ts';
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import { combineImpairments } from '../../../catalogue/faults/combine.ts';
import type { SimulatedLink } from './link.ts';

interface LinkEntry {
  readonly carrier: SimulatedLink;
  /** The impairments that are currently active on the link. */
  readonly impairments: Set<LinkImpairment>;
}

/** The links between simulated nodes, created on demand. A node's number is its index in the trial plan. */
export class SimulatedNetwork {
  readonly #numbers: ReadonlyMap<NodeId, number>;
  readonly #build: (link: Link) => SimulatedLink;
  readonly #nodes: TrialPlan['nodes'];
  /** The links, keyed by `from * nodeCount + to`. */
  readonly #links = new Map<number, LinkEntry>();

  constructor({ nodes }: Pick<TrialPlan, 'nodes'>, build: (link: Link) => SimulatedLink) {
    this.#nodes = nodes;
    this.#numbers = new Map(nodes.map(({ id }, i) => [id, i]));
    this.#build = build;
  }

  /** Returns the simulated link, and creates it first if necessary. */
  create(link: Link): SimulatedLink {
    return this.#getOrCreate(link).carrier;
  }

  /**
   * Returns the link between two nodes, or undefined if it has not been created because no fault has affected
   * it yet.
   */
  between(from: number, to: number): SimulatedLink | undefined {
    return this.#links.size === 0 ? undefined : this.#links.get(from * this.#nodes.length + to)?.carrier;
  }

  /** Returns the link between two nodes, and creates it first if necessary. */
  connected(from: number, to: number): SimulatedLink {
    return this.between(from, to) ?? this.create({ from: this.#nodes[from]!.id, to: this.#nodes[to]!.id });
  }

  add(links: readonly Link[], impairment: LinkImpairment): void {
    this.#change(links, (impairments) => impairments.add(impairment));
  }

  remove(links: readonly Link[], impairment: LinkImpairment): void {
    this.#change(links, (impairments) => impairments.delete(impairment));
  }

  #change(links: readonly Link[], act: (impairments: Set<LinkImpairment>) => void): void {
    for (const link of links) {
      const { carrier, impairments } = this.#getOrCreate(link);
      act(impairments);
      carrier.set(combineImpairments(impairments));
    }
  }

  #getOrCreate(link: Link): LinkEntry {
    const key = this.#numbers.get(link.from)! * this.#nodes.length + this.#numbers.get(link.to)!;
    let entry = this.#links.get(key);
    if (!entry) {
      entry = { carrier: this.#build(link), impairments: new Set() };
      this.#links.set(key, entry);
    }
    return entry;
  }
}
