import type { Capability, Impairment, Link, Ms, NodeId } from '../../../base/model.ts';
import type { Cluster, Undo } from '../cluster.ts';
import { startBurner } from '../live/burners.ts';
import { ProcessFaults } from '../process-faults.ts';
import type { Members } from './members.ts';
import type { RealNetwork } from './network.ts';

/** The part of Members that faults need. */
type Killable = Pick<Members, 'all' | 'kill' | 'killProcess' | 'restart' | 'signal' | 'stop'> &
  Partial<Pick<Members, 'leader'>>;

/** Injects faults into the processes of a product and the network between them. */
export class RealCluster implements Cluster {
  readonly #members: Killable;
  readonly #network: RealNetwork;
  readonly #faults: ProcessFaults<number>;

  constructor(members: Killable, network: RealNetwork) {
    this.#members = members;
    this.#network = network;
    this.#faults = new ProcessFaults(members);
  }

  kill(node: NodeId, silent: boolean, grace?: Ms): Promise<Undo> {
    const member = this.#numberOf(node);
    return this.#faults.kill(member, async () => {
      const heal = silent ? await this.#network.isolate(member) : undefined;
      // the fault has begun when the member is asked to end
      const ended = grace === undefined ? this.#members.kill(member) : this.#members.stop(member, grace);
      return async () => {
        await heal?.();
        await ended;
      };
    });
  }

  async killProcess(node: NodeId, process: string): Promise<Undo> {
    return this.#members.killProcess(this.#numberOf(node), process);
  }

  pause(node: NodeId): Promise<Undo> {
    return this.#faults.pause(this.#numberOf(node));
  }

  impairment(links: readonly Link[], impairment: Impairment): Promise<Undo> {
    const between = links.map(({ from, to }) => [this.#numberOf(from), this.#numberOf(to)] as const);
    return this.#network.impair(between, impairment);
  }

  /** They end with the sandbox at the latest. */
  async busy(cores: number): Promise<Undo> {
    const burners = Array.from({ length: cores }, startBurner);
    return async () => void (await Promise.all(burners.map(({ end }) => end())));
  }

  stall(_node: NodeId, _length: Ms): Promise<Undo> {
    return impossible('stall');
  }

  slow(): Promise<Undo> {
    return impossible('slow');
  }

  clock(): Promise<Undo> {
    return impossible('clock');
  }

  leader(): NodeId | undefined {
    const { leader, all } = this.#members;
    return leader === undefined ? undefined : all[leader - 1]!.name;
  }

  #numberOf(node: NodeId): number {
    return this.#members.all.find(({ name }) => name === node)!.number;
  }
}

/** The scenario was rejected earlier; see REAL in ../cluster.ts. */
function impossible(what: Capability): Promise<never> {
  return Promise.reject(new Error(`not supported with a real system: ${what}`));
}
