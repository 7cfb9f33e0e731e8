/** Carries a trial over loopback, with one Toxiproxy proxy for each client. */
import { linkName, type NodeId } from '../../../base/model/cluster.ts';
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import { Rng } from '../../../base/stats/random.ts';
import { groupImpairmentsByLink, type PlannedImpairment } from '../../../catalogue/faults/interactions.ts';
import type { PortPool } from '../../cluster/live/ports.ts';
import type { RelayThread } from '../../cluster/live/relay-handle.ts';
import type { ToxiproxyApiClient } from '../../cluster/live/toxiproxy/client.ts';
import type { ClientLink, NetworkBackend, NodeHost } from './client-link.ts';
import { ProxyLink } from './proxy-link.ts';
import type { LinkRelay } from './relay/link-relay.ts';

/** What all trials of a run share. */
export interface ProxyResources {
  readonly control: ToxiproxyApiClient;
  readonly relays: RelayThread<LinkRelay>;
  readonly ports: PortPool;
  readonly keepsPayloads: boolean;
}

export class ProxyBackend implements NetworkBackend {
  readonly carriesPackets = false;
  readonly #resources: ProxyResources;
  readonly #impairmentsByLink: ReadonlyMap<string, readonly PlannedImpairment[]>;
  readonly #random: Rng;
  readonly #links: ProxyLink[] = [];
  readonly #takenPorts: number[] = [];
  #serverPort = 0;

  constructor(resources: ProxyResources, { faultEvents, seed, trialIndex }: TrialPlan) {
    this.#resources = resources;
    this.#impairmentsByLink = groupImpairmentsByLink(faultEvents);
    this.#random = new Rng(seed, 'network', trialIndex);
  }

  async open(): Promise<NodeHost> {
    this.#serverPort = await this.#takePort();
    return onLoopback(this.#serverPort);
  }

  async addClient(client: NodeId): Promise<{ host: NodeHost; link: ClientLink }> {
    const { control, relays, keepsPayloads } = this.#resources;
    const ports = { client: await this.#takePort(), proxy: await this.#takePort(), server: this.#serverPort };
    const link = new ProxyLink(control, relays.addLink(), {
      client: this.#impairmentsByLink.get(linkName({ from: client, to: 'server' })) ?? [],
      server: this.#impairmentsByLink.get(linkName({ from: 'server', to: client })) ?? [],
    });
    this.#links.push(link);
    await link.open(ports, keepsPayloads, this.#random.fork(client).float());
    return { host: onLoopback(ports.client), link };
  }

  async close(): Promise<void> {
    await Promise.all(this.#links.map((link) => link.close()));
    // If closing fails, the ports are not released, because a hung Toxiproxy may still be using them.
    for (const port of this.#takenPorts) this.#resources.ports.giveBack(port);
  }

  async #takePort(): Promise<number> {
    const port = await this.#resources.ports.take();
    this.#takenPorts.push(port);
    return port;
  }
}

function onLoopback(port: number): NodeHost {
  return { address: { host: '127.0.0.1', port }, launcher: [] };
}
