import type { ApplicationTraffic, Link, LinkImpairment, Ms, NodeId } from '../../../base/model.ts';
import type { Cluster, UndoFault } from '../cluster.ts';
import { startCpuBurner } from '../live/burners.ts';
import type { OrphanProcessReaper } from '../live/reaper.ts';
import { ProcessFaultInjector } from '../process-faults.ts';
import type { ConnectionEnd } from './end.ts';
import { type DuplexLink, PROXY_STREAMS, type ProxyStream } from './link.ts';

/** Injects faults into the ends of a connection system and the links between them. */
export class ConnectionCluster implements Cluster {
  readonly #ends: readonly ConnectionEnd[];
  /** The link of each client. */
  readonly #links: ReadonlyMap<NodeId, DuplexLink>;
  readonly #reaper: OrphanProcessReaper;
  readonly #faults = new ProcessFaultInjector<ConnectionEnd>({
    signal: (end, name) => end.process.signal(name),
    restart: (end) => end.restart(),
  });
  readonly #burners = new Set<UndoFault>();

  constructor(
    ends: readonly ConnectionEnd[],
    links: ReadonlyMap<NodeId, DuplexLink>,
    reaper: OrphanProcessReaper,
  ) {
    this.#ends = ends;
    this.#links = links;
    this.#reaper = reaper;
  }

  kill(node: NodeId, silent: boolean, grace?: Ms): Promise<UndoFault> {
    const end = this.#getEnd(node);
    return this.#faults.kill(end, async () => {
      const links = node === 'server' ? [...this.#links.values()] : [this.#links.get(node)!];
      const streamsByLink = new Map(links.map((link) => [link, PROXY_STREAMS]));
      const heal = silent ? await this.#impair(streamsByLink, { cut: 'hold' }) : undefined;
      // The fault begins as soon as the process is told to stop, so its exit is only awaited before the restart.
      const ended = end.crash(grace);
      return async () => {
        await ended;
        if (!heal) return;
        // A host that has restarted knows none of its old connections.
        await Promise.all(links.map((link) => link.reset()));
        await heal();
      };
    });
  }

  pause(node: NodeId): Promise<UndoFault> {
    return this.#faults.pause(this.#getEnd(node));
  }

  async stall(node: NodeId, length: Ms): Promise<UndoFault> {
    const end = this.#getEnd(node);
    const { began, ended } = await this.#faults.inTurn(end, async () => end.process.stall(length));
    // Wait outside the end's operation queue: a paused process responds late, and must still be resumed.
    await began;
    return () => ended;
  }

  async stepWallClock(node: NodeId, by: Ms): Promise<UndoFault> {
    const { process } = this.#getEnd(node);
    await process.stepWallClock(by);
    return () => process.stepWallClock(-by);
  }

  traffic(node: NodeId, options: ApplicationTraffic): Promise<UndoFault> {
    return this.#getEnd(node).process.startTraffic(options);
  }

  impairment(links: readonly Link[], impairment: LinkImpairment): Promise<UndoFault> {
    const streamsByLink = new Map<DuplexLink, ProxyStream[]>();
    for (const { from, to } of links) {
      const link = this.#links.get(from === 'server' ? to : from)!;
      const stream = from === 'server' ? 'downstream' : 'upstream';
      streamsByLink.set(link, [...(streamsByLink.get(link) ?? []), stream]);
    }
    return this.#impair(streamsByLink, impairment);
  }

  async busy(cores: number): Promise<UndoFault> {
    const burners = Array.from({ length: cores }, startCpuBurner);
    const pids = burners.flatMap(({ pid }) => pid ?? []);
    for (const pid of pids) this.#reaper.watch(pid);
    const undo = async (): Promise<void> => {
      this.#burners.delete(undo);
      await Promise.all(burners.map(({ end }) => end()));
      for (const pid of pids) this.#reaper.forget(pid);
    };
    this.#burners.add(undo);
    return undo;
  }

  killProcess(): Promise<UndoFault> {
    return rejectUnsupported('process');
  }

  slow(): Promise<UndoFault> {
    return rejectUnsupported('slow');
  }

  clock(): Promise<UndoFault> {
    return rejectUnsupported('clock');
  }

  /** Stops any CPU burners that are still running. */
  async close(): Promise<void> {
    await Promise.all([...this.#burners].map((undo) => undo()));
  }

  async #impair(
    streamsByLink: ReadonlyMap<DuplexLink, readonly ProxyStream[]>,
    impairment: LinkImpairment,
  ): Promise<UndoFault> {
    const undos = await Promise.all(
      [...streamsByLink].map(([link, streams]) => link.impair(streams, impairment)),
    );
    return async () => {
      const undone = Promise.all(undos.map((undo) => undo()));
      for (const end of this.#ends) end.heal();
      await undone;
    };
  }

  #getEnd(node: NodeId): ConnectionEnd {
    return this.#ends.find((end) => end.node === node)!;
  }
}

/** Planning refuses these faults, using `LIVE_CONNECTION_CAPABILITIES`. */
function rejectUnsupported(capability: string): Promise<never> {
  return Promise.reject(new Error(`not supported with a connection system: ${capability}`));
}
