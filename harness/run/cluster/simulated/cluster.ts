import { changesClock, slowsNode } from '../../../base/effects.ts';
import type { Link, Ms, NodeId } from '../../../base/model/cluster.ts';
import type { FaultEvent, LinkImpairment, RandomImpairment } from '../../../base/model/fault.ts';
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import type { Cluster, UndoFault } from '../cluster.ts';
import type { SimulatedHost } from './host.ts';
import type { SimulatedNetwork } from './network.ts';
import type { SimulatedNode } from './node.ts';
import { collectRandomImpairments, type RandomImpairmentSet } from './randomness.ts';

/** Describes a slow node's processing time as a random delay on every message and timer. */
function createProcessingDelay(law: string): RandomImpairment {
  return { adds: 'delay', share: 1, law };
}

/** Groups the plan's slow-node and clock faults by node. */
export function groupTimingFaultsByNode({
  faultEvents,
}: TrialPlan): ReadonlyMap<NodeId, readonly FaultEvent[]> {
  const timingFaults = faultEvents.flatMap((faultEvent) => {
    const { effect } = faultEvent;
    return slowsNode(effect) || changesClock(effect) ? [{ node: effect.node, faultEvent }] : [];
  });
  return new Map(
    [...Map.groupBy(timingFaults, ({ node }) => node)].map(([node, nodeFaults]) => [
      node,
      nodeFaults.map(({ faultEvent }) => faultEvent),
    ]),
  );
}

/**
 * Collects the processing delays that a node's faults can cause. Returns undefined if the node is never slow.
 */
export function collectProcessingDelays(faultEvents: readonly FaultEvent[]): RandomImpairmentSet | undefined {
  return collectRandomImpairments(
    faultEvents.flatMap((faultEvent) => {
      const { effect } = faultEvent;
      return slowsNode(effect) ? [{ faultEvent, draw: createProcessingDelay(effect.law) }] : [];
    }),
  );
}

/** Injects faults into simulated nodes and links. */
export class SimulatedCluster implements Cluster {
  readonly #nodes: ReadonlyMap<NodeId, SimulatedNode>;
  readonly #network: SimulatedNetwork;
  readonly #host: SimulatedHost;
  readonly #slow = new Map<NodeId, Set<RandomImpairment>>();
  /** The nodes that are restarting. Further faults on such a node wait until it is up. */
  readonly #starting = new Map<NodeId, Promise<void>>();

  constructor(nodes: ReadonlyMap<NodeId, SimulatedNode>, network: SimulatedNetwork, host: SimulatedHost) {
    this.#nodes = nodes;
    this.#network = network;
    this.#host = host;
  }

  async kill(id: NodeId): Promise<UndoFault> {
    if (this.#starting.has(id)) await this.#starting.get(id);
    const node = this.#nodes.get(id)!;
    node.kill();
    return async () => {
      const up = this.#host.restarted(id);
      if (!up) return node.start();
      const started = up.then(() => {
        node.start();
        this.#starting.delete(id);
      });
      this.#starting.set(id, started);
      await started;
    };
  }

  /**
   * Does nothing. Only models of real systems get this fault, and a model keeps sending heartbeats when
   * another process of the system dies.
   */
  async killProcess(): Promise<UndoFault> {
    return async () => undefined;
  }

  async pause(id: NodeId): Promise<UndoFault> {
    if (this.#starting.has(id)) await this.#starting.get(id);
    const { pauseState } = this.#nodes.get(id)!;
    pauseState.pause();
    return async () => pauseState.resume();
  }

  /** Pauses the node. Only the model of a program gets this fault, and a model cannot stop its clock. */
  sleep(id: NodeId): Promise<UndoFault> {
    return this.pause(id);
  }

  /** Does nothing, because only detectors read the wall clock, and they see the step when they are replayed. */
  async stepWallClock(): Promise<UndoFault> {
    return async () => undefined;
  }

  async stall(id: NodeId, length: Ms): Promise<UndoFault> {
    if (this.#starting.has(id)) await this.#starting.get(id);
    const began = Promise.withResolvers<void>();
    const ended = Promise.withResolvers<void>();
    this.#nodes.get(id)!.pauseState.stall(length, began.resolve, ended.resolve);
    await began.promise;
    return () => ended.promise;
  }

  async busy(cores: number): Promise<UndoFault> {
    this.#host.busy(cores);
    return async () => this.#host.busy(-cores);
  }

  async slow(id: NodeId, law: string): Promise<UndoFault> {
    const added = createProcessingDelay(law);
    const active = this.#slow.get(id) ?? new Set();
    this.#slow.set(id, active);
    const change = (act: () => void): void => {
      act();
      this.#nodes.get(id)!.setWork([...active]);
    };
    change(() => active.add(added));
    return async () => change(() => active.delete(added));
  }

  async clock(): Promise<UndoFault> {
    // There is nothing to do here: timers must know of clock changes in advance, so node clocks are computed
    // from the plan.
    return async () => undefined;
  }

  async impairment(links: readonly Link[], impairment: LinkImpairment): Promise<UndoFault> {
    // Copy the impairment, because two fault events may share one object and the set compares by identity.
    const added = { ...impairment };
    this.#network.add(links, added);
    return async () => this.#network.remove(links, added);
  }
}
