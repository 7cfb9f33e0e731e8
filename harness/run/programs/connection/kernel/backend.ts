/** Carries a trial inside a sandbox, with a network namespace for each node. */
import type { NodeId } from '../../../../base/model/cluster.ts';
import type { TrialPlan } from '../../../../base/model/trial-plan.ts';
import { Rng } from '../../../../base/stats/random.ts';
import { LiveClock } from '../../../../trace/live-clock.ts';
import { NamespaceNetwork } from '../../real/network.ts';
import type { ClientLink, NetworkBackend, NodeHost } from '../client-link.ts';
import { EventLoopLagMeter } from '../role-lag.ts';
import { KernelLink } from './link.ts';

/** The number of the server's namespace. Those of the clients follow. */
const SERVER = 1;
/** Nothing else listens in the server's namespace. */
const SERVER_PORT = 20_000;

export class KernelBackend implements NetworkBackend {
  readonly carriesPackets = true;
  readonly #clientCount: number;
  readonly #keepsPayloads: boolean;
  readonly #random: Rng;
  readonly #lag = new EventLoopLagMeter();
  #network: NamespaceNetwork | undefined;
  #lastMember = SERVER;

  constructor({ nodes, scenario, trialIndex }: TrialPlan, keepsPayloads: boolean) {
    this.#clientCount = nodes.length - 1;
    this.#keepsPayloads = keepsPayloads;
    this.#random = new Rng(scenario.seed, 'network', trialIndex);
  }

  async open(): Promise<NodeHost> {
    // The network has one namespace more than it has members.
    this.#network = await NamespaceNetwork.create(this.#clientCount, this.#random);
    return this.#describeHost(SERVER);
  }

  async addClient(client: NodeId): Promise<{ host: NodeHost; link: ClientLink }> {
    const network = this.#network!;
    const member = ++this.#lastMember;
    const link = new KernelLink({
      clock: LiveClock.fromNow(),
      random: this.#random.fork(client),
      keepsPayloads: this.#keepsPayloads,
      lag: this.#lag,
      listProcesses: (role) => network.pids(role === 'server' ? SERVER : member),
      forward: (packet) => network.forward(packet),
    });
    await network.divert([member, SERVER], (packet) => link.take('client', packet));
    await network.divert([SERVER, member], (packet) => link.take('server', packet));
    return { host: this.#describeHost(member), link };
  }

  async close(): Promise<void> {
    await this.#network?.close();
  }

  #describeHost(member: number): NodeHost {
    const network = this.#network!;
    return {
      address: { host: network.address(SERVER), port: SERVER_PORT },
      launcher: network.buildLauncher(member),
    };
  }
}
