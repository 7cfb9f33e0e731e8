import type { Link, Ms, NodeId } from '../../../base/model/cluster.ts';
import type { LinkImpairment } from '../../../base/model/fault.ts';
import type { Cluster, UndoFault } from '../../cluster/cluster.ts';
import { startCpuBurner } from '../../cluster/live/burners.ts';
import { ProcessFaultInjector } from '../../cluster/process-faults.ts';
import { TrialArrivalChecks } from '../arrival-checks.ts';
import type { SystemNodeManager } from './members.ts';
import type { NamespaceNetwork } from './network.ts';

/** The members of `SystemNodeManager` that fault injection needs. */
type NodeControls = Pick<SystemNodeManager, 'all' | 'kill' | 'killProcess' | 'restart' | 'signal' | 'stop'> &
  Partial<Pick<SystemNodeManager, 'leader' | 'loseState'>>;

/** Injects faults into the processes of a real system and the network between them. */
export class RealSystemCluster implements Cluster {
  readonly arrivals: TrialArrivalChecks = new TrialArrivalChecks('packets');
  readonly #members: NodeControls;
  readonly #network: NamespaceNetwork;
  readonly #faults: ProcessFaultInjector<number>;

  constructor(members: NodeControls, network: NamespaceNetwork) {
    this.#members = members;
    this.#network = network;
    this.#faults = new ProcessFaultInjector(members);
    network.watchTransits(([from, to], transit) => {
      const [sender, receiver] = [members.all[from - 1], members.all[to - 1]];
      if (sender && receiver) this.arrivals.add({ from: sender.name, to: receiver.name }, transit);
    });
  }

  kill(node: NodeId, silent: boolean, grace?: Ms, losesState = false): Promise<UndoFault> {
    const member = this.#getNodeNumber(node);
    return this.#faults.kill(member, async () => {
      const heal = silent ? await this.#network.isolate(member) : undefined;
      // The fault begins as soon as the node is told to stop, so its exit is only awaited before the restart.
      const ended = grace === undefined ? this.#members.kill(member) : this.#members.stop(member, grace);
      return async () => {
        await heal?.();
        await ended;
        if (losesState) this.#members.loseState?.(member);
      };
    });
  }

  async killProcess(node: NodeId, process: string): Promise<UndoFault> {
    return this.#members.killProcess(this.#getNodeNumber(node), process);
  }

  pause(node: NodeId): Promise<UndoFault> {
    return this.#faults.pause(this.#getNodeNumber(node));
  }

  impairment(links: readonly Link[], impairment: LinkImpairment): Promise<UndoFault> {
    const numberedLinks = links.map(
      ({ from, to }) => [this.#getNodeNumber(from), this.#getNodeNumber(to)] as const,
    );
    return this.arrivals.track(links, impairment, () => this.#network.impair(numberedLinks, impairment));
  }

  /**
   * Starts one CPU-burning process per core. These processes die with the sandbox, so they need no cleanup if
   * flatline crashes.
   */
  async busy(cores: number): Promise<UndoFault> {
    const burners = Array.from({ length: cores }, startCpuBurner);
    return async () => void (await Promise.all(burners.map(({ end }) => end())));
  }

  leader(): NodeId | undefined {
    const { leader, all } = this.#members;
    return leader === undefined ? undefined : all[leader - 1]!.name;
  }

  #getNodeNumber(node: NodeId): number {
    return this.#members.all.find(({ name }) => name === node)!.number;
  }
}
