import {
  type Capability,
  type Impairment,
  type Link,
  linkName,
  type Ms,
  type NodeId,
} from '../../../base/model.ts';
import { addImpairments } from '../../../catalogue/faults/define.ts';
import type { Cluster, Undo } from '../cluster.ts';
import { ProcessFaults } from '../process-faults.ts';
import { startBurner } from './burners.ts';
import type { NetworkLink } from './network.ts';
import type { NodeProcesses } from './processes.ts';
import type { Reaper } from './reaper.ts';

/** The part of NodeProcesses that faults need. */
type Nodes = Pick<NodeProcesses, 'kill' | 'start' | 'go' | 'signal' | 'stall'>;

/** A link and its active impairments. Changes are made one after another. */
interface LiveLink {
  readonly link: Link;
  readonly network: NetworkLink;
  readonly impairments: Set<Impairment>;
  last: Promise<unknown>;
}

/** Injects faults into real processes and the proxies between them. */
export class LiveCluster implements Cluster {
  readonly #nodes: Nodes;
  readonly #faults: ProcessFaults<NodeId>;
  readonly #reaper: Reaper;
  readonly #links = new Map<string, LiveLink>();
  readonly #burners = new Set<() => Promise<void>>();

  constructor(
    nodes: Nodes,
    reaper: Reaper,
    origin: bigint,
    links: readonly { link: Link; network: NetworkLink }[],
  ) {
    this.#nodes = nodes;
    this.#reaper = reaper;
    this.#faults = new ProcessFaults({
      signal: (node, name) => nodes.signal(node, name),
      restart: async (node) => {
        await this.#hideEnd(node, false);
        await nodes.start(node);
        await nodes.go(node, origin);
      },
    });
    for (const { link, network } of links) {
      this.#links.set(linkName(link), { link, network, impairments: new Set(), last: Promise.resolve() });
    }
  }

  /** Always silent: nodes judge messages alone, and no observer sees that its peer's connections were closed. */
  kill(node: NodeId): Promise<Undo> {
    return this.#faults.kill(node, async () => {
      await this.#hideEnd(node, true);
      this.#nodes.kill(node);
      return undefined;
    });
  }

  killProcess(): Promise<Undo> {
    return Promise.reject(new Error('a node has only one process'));
  }

  pause(node: NodeId): Promise<Undo> {
    return this.#faults.pause(node);
  }

  async stall(node: NodeId, length: Ms): Promise<Undo> {
    const { began, ended } = await this.#faults.inTurn(node, () => this.#nodes.stall(node, length));
    // do not wait in turn: a paused node answers late, and its continuation must not wait for that
    await began;
    return () => ended;
  }

  async busy(cores: number): Promise<Undo> {
    const burners = Array.from({ length: cores }, () => {
      const { pid, end } = startBurner();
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

  async impairment(links: readonly Link[], impairment: Impairment): Promise<Undo> {
    const affected = links.map((link) => this.#links.get(linkName(link))!);
    // a copy, because two fault events may share the same object
    const added = { ...impairment };
    const change = (act: (link: LiveLink) => void) => async () => {
      for (const link of affected) act(link);
      await Promise.all(affected.map(refresh));
    };
    await change((link) => link.impairments.add(added))();
    return change((link) => link.impairments.delete(added));
  }

  slow(): Promise<Undo> {
    return impossible('slow');
  }

  clock(): Promise<Undo> {
    return impossible('clock');
  }

  async #hideEnd(node: NodeId, isHidden: boolean): Promise<void> {
    const sending = [...this.#links.values()].filter(({ link }) => link.from === node);
    await Promise.all(sending.map(({ network }) => network.hideEnd(isHidden)));
  }

  /** Ends the processes that keep cores busy. */
  async close(): Promise<void> {
    await Promise.all([...this.#burners].map((end) => end()));
  }
}

/** The scenario was rejected earlier; see LIVE in ../cluster.ts. */
function impossible(what: Capability): Promise<never> {
  return Promise.reject(new Error(`not supported in a live run: ${what}`));
}

/** Applies all impairments that are active when the change is made. */
function refresh(link: LiveLink): Promise<unknown> {
  const change = link.last.then(() => link.network.set(addImpairments(link.impairments)));
  link.last = change.catch(() => undefined);
  return change;
}
