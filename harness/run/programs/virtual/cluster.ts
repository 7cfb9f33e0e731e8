/** Injects faults into programs that run in virtual time, and into the network between them. */

import type { Link, Ms, NodeId } from '../../../base/model/cluster.ts';
import type { ApplicationTraffic, Callee, LinkImpairment, PageFault } from '../../../base/model/fault.ts';
import { PAUSE_SIGNAL } from '../../../base/platform/signals.ts';
import { parseDistribution } from '../../../base/stats/distributions.ts';
import type { ClusterWithout, UndoFault } from '../../cluster/cluster.ts';
import { ProcessFaultInjector } from '../../cluster/process-faults.ts';
import type { EndRecorder } from '../connection/end-recorder.ts';
import type { PageFaults } from '../connection/page-faults.ts';
import { testsConnectionSystem } from '../connection/tested-system.ts';
import { impairWhileUp } from '../connection/while-up.ts';
import type { VirtualMachine } from './machine.ts';
import type { ProgramSimulation } from './simulation.ts';

/**
 * A node as faults see it. Each kind of system starts its programs and records its journals in its own way.
 */
export interface VirtualNode {
  readonly machine: VirtualMachine;
  /** Set for an end of a connection system. */
  readonly connectionEnd?: {
    readonly recorder: EndRecorder;
    readonly pageFaults: PageFaults;
    /** Calls the role's own close(). Resolves when its process has exited, or was killed after `grace`. */
    callClose(grace: Ms): Promise<void>;
    call(callee: Callee): void;
    endStreamsMidEvent(): void;
  };
  /**
   * Ends the node's processes, after a graceful shutdown if `grace` is set. Resolves when they have exited.
   */
  crash(grace?: Ms): Promise<void>;
  /** Empties the directory of a node that is down. */
  loseState?(): void;
  /** Starts a new incarnation. */
  restart(): void | Promise<void>;
  /** Kills the processes with this name, and returns a function that starts them again. */
  killProcess?(name: string): UndoFault;
  /** Returns a function that stops the traffic. */
  startTraffic?(traffic: ApplicationTraffic): () => void;
}

export class VirtualCluster implements ClusterWithout<'busy' | 'slow' | 'clock'> {
  readonly #simulation: ProgramSimulation;
  readonly #nodes: ReadonlyMap<NodeId, VirtualNode>;
  readonly #findLeader: (() => NodeId | undefined) | undefined;
  readonly #faults = new ProcessFaultInjector<VirtualNode>({
    signal: ({ machine }, name) => (name === PAUSE_SIGNAL ? machine.block() : machine.unblock()),
    restart: (node) => this.#restart(node),
  });

  constructor(
    simulation: ProgramSimulation,
    nodes: ReadonlyMap<NodeId, VirtualNode>,
    findLeader?: () => NodeId | undefined,
  ) {
    this.#simulation = simulation;
    this.#nodes = nodes;
    this.#findLeader = findLeader;
  }

  kill(id: NodeId, silent: boolean, grace?: Ms, losesState = false): Promise<UndoFault> {
    const node = this.#nodes.get(id)!;
    const { machine } = node;
    return this.#faults.kill(node, async () => {
      if (silent) machine.cutPower();
      // The fault begins as soon as the process is told to stop, so its exit is only awaited before the
      // restart.
      const ended = node.crash(grace);
      return async () => {
        await ended;
        if (losesState) node.loseState?.();
        if (!silent) return;
        machine.host.forgetConnections();
        machine.restorePower();
      };
    });
  }

  callClose(id: NodeId, grace: Ms): Promise<UndoFault> {
    const node = this.#nodes.get(id)!;
    return this.#faults.kill(node, async () => {
      const ended = node.connectionEnd!.callClose(grace);
      return () => ended;
    });
  }

  /** After a pause, as after a stall, Node.js runs its late timers before it reads its sockets. */
  pause(id: NodeId): Promise<UndoFault> {
    return this.#faults.pause(this.#nodes.get(id)!);
  }

  sleep(id: NodeId): Promise<UndoFault> {
    const node = this.#nodes.get(id)!;
    return this.#faults.inTurn(node, async () => {
      node.machine.suspend();
      return async () => node.machine.resume();
    });
  }

  stall(id: NodeId, length: Ms): Promise<UndoFault> {
    const node = this.#nodes.get(id)!;
    return this.#faults.inTurn(node, async () => {
      node.machine.block();
      const ended = this.#simulation.sleep(length).then(() => node.machine.unblock());
      return () => ended;
    });
  }

  async stepWallClock(id: NodeId, by: Ms): Promise<UndoFault> {
    const { machine } = this.#nodes.get(id)!;
    machine.stepWallClock(by);
    return async () => machine.stepWallClock(-by);
  }

  async traffic(id: NodeId, traffic: ApplicationTraffic): Promise<UndoFault> {
    const stop = this.#nodes.get(id)!.startTraffic?.(traffic);
    return stop ? async () => stop() : rejectUnsupported('traffic');
  }

  async call(id: NodeId, callee: Callee): Promise<UndoFault> {
    this.#nodes.get(id)!.connectionEnd!.call(callee);
    return async () => undefined;
  }

  async endStreamsMidEvent(id: NodeId): Promise<UndoFault> {
    this.#nodes.get(id)!.connectionEnd!.endStreamsMidEvent();
    return async () => undefined;
  }

  page(id: NodeId, fault: PageFault): Promise<UndoFault> {
    return this.#nodes.get(id)!.connectionEnd!.pageFaults.add(fault);
  }

  impairment(links: readonly Link[], impairment: LinkImpairment): Promise<UndoFault> {
    if (!impairment.whileUp) return this.#impairNow(links, impairment);
    const getRecorder = (client: NodeId): EndRecorder => this.#nodes.get(client)!.connectionEnd!.recorder;
    return impairWhileUp(
      links,
      getRecorder,
      (own) => this.#impairNow(own, impairment),
      (length) => this.#simulation.sleep(length),
    );
  }

  async #impairNow(links: readonly Link[], impairment: LinkImpairment): Promise<UndoFault> {
    const { network, plan } = this.#simulation;
    const { reset, ...lasting } = impairment;
    // As in a live run, the reset of a connection system spares the connections that are opened afterwards.
    const resetsOnce = reset && testsConnectionSystem(plan);
    if (resetsOnce) network.impair(links, { reset })();
    const undo = network.impair(links, resetsOnce ? lasting : impairment);
    return async () => undo();
  }

  async killProcess(id: NodeId, name: string): Promise<UndoFault> {
    return this.#nodes.get(id)!.killProcess?.(name) ?? rejectUnsupported('process');
  }

  leader(): NodeId | undefined {
    return this.#findLeader?.();
  }

  async #restart(node: VirtualNode): Promise<void> {
    const { plan, random, queue } = this.#simulation;
    const restartTime = parseDistribution(plan.scenario.simulated.restart);
    if (restartTime.mean > 0)
      await this.#simulation.sleep(
        restartTime.sample(random.fork('restart', node.machine.host.name, queue.now())),
      );
    await node.restart();
  }
}

/** Planning refuses these faults, so only a bug in flatline leads here. */
function rejectUnsupported(capability: string): Promise<never> {
  return Promise.reject(new Error(`not supported in virtual time: ${capability}`));
}
