import { type Link, linkName, type Ms, type NodeId } from '../../../base/model/cluster.ts';
import type { LinkImpairment } from '../../../base/model/fault.ts';
import { combineImpairments } from '../../../catalogue/faults/combine.ts';
import type { Cluster, UndoFault } from '../cluster.ts';
import { ProcessFaultInjector } from '../process-faults.ts';
import { startCpuBurner } from './burners.ts';
import type { NetworkLink } from './network.ts';
import type { NodeProcessManager } from './processes.ts';
import type { OrphanProcessReaper } from './reaper.ts';

/** The methods of `NodeProcessManager` that fault injection needs. */
type Nodes = Pick<NodeProcessManager, 'kill' | 'start' | 'go' | 'signal' | 'stall'>;

/** A link between two live nodes, with its active impairments. */
interface LiveLink {
  readonly link: Link;
  readonly network: NetworkLink;
  readonly impairments: Set<LinkImpairment>;
  /** The latest update of the link's proxy. The next update waits for it. */
  last: Promise<unknown>;
}

/** Injects faults into real processes and the proxies between them. */
export class LiveCluster implements Cluster {
  readonly #nodes: Nodes;
  readonly #faults: ProcessFaultInjector<NodeId>;
  readonly #reaper: OrphanProcessReaper;
  readonly #links = new Map<string, LiveLink>();
  readonly #burners = new Set<() => Promise<void>>();

  constructor(
    nodes: Nodes,
    reaper: OrphanProcessReaper,
    origin: bigint,
    links: readonly { link: Link; network: NetworkLink }[],
  ) {
    this.#nodes = nodes;
    this.#reaper = reaper;
    this.#faults = new ProcessFaultInjector({
      signal: (node, name) => nodes.signal(node, name),
      restart: async (node) => {
        await this.#hideDisconnects(node, false);
        await nodes.start(node);
        await nodes.go(node, origin);
      },
    });
    for (const { link, network } of links) {
      this.#links.set(linkName(link), { link, network, impairments: new Set(), last: Promise.resolve() });
    }
  }

  /**
   * Kills a node. Live crashes are always silent: detectors see only messages, and the observer never sees
   * the peer's connections close.
   */
  kill(node: NodeId): Promise<UndoFault> {
    return this.#faults.kill(node, async () => {
      await this.#hideDisconnects(node, true);
      this.#nodes.kill(node);
      return undefined;
    });
  }

  pause(node: NodeId): Promise<UndoFault> {
    return this.#faults.pause(node);
  }

  async stall(node: NodeId, length: Ms): Promise<UndoFault> {
    const { began, ended } = await this.#faults.inTurn(node, () => this.#nodes.stall(node, length));
    // Wait outside the node's operation queue: a paused node responds late, and resuming it must not be
    // blocked.
    await began;
    return () => ended;
  }

  async busy(cores: number): Promise<UndoFault> {
    const burners = Array.from({ length: cores }, () => {
      const { pid, end } = startCpuBurner();
      if (pid !== undefined) this.#reaper.watch(pid);
      return async () => {
        await end();
        if (pid !== undefined) this.#reaper.forget(pid);
      };
    });
    for (const end of burners) this.#burners.add(end);
    return async () => {
      for (const end of burners) this.#burners.delete(end);
      await Promise.all(burners.map((end) => end()));
    };
  }

  async impairment(links: readonly Link[], impairment: LinkImpairment): Promise<UndoFault> {
    const affected = links.map((link) => this.#links.get(linkName(link))!);
    // Copy the impairment, because two fault events may share one object and the set compares by identity.
    const added = { ...impairment };
    const change = (act: (link: LiveLink) => void) => async () => {
      for (const link of affected) act(link);
      await Promise.all(affected.map(applyImpairments));
    };
    await change((link) => link.impairments.add(added))();
    return change((link) => link.impairments.delete(added));
  }

  async #hideDisconnects(node: NodeId, isHidden: boolean): Promise<void> {
    const outgoingLinks = [...this.#links.values()].filter(({ link }) => link.from === node);
    await Promise.all(outgoingLinks.map(({ network }) => network.hideEnd(isHidden)));
  }

  /** Stops any CPU burners that are still running. */
  async close(): Promise<void> {
    await Promise.all([...this.#burners].map((end) => end()));
  }
}

/** Queues an update that applies the link's combined impairments, as they are when the update runs. */
function applyImpairments(link: LiveLink): Promise<unknown> {
  const change = link.last.then(() => link.network.set(combineImpairments(link.impairments)));
  link.last = change.catch(() => undefined);
  return change;
}
