/** The network of a live trial: a host for each node, and a link from each client to the server. */

import type { NodeId } from '../../../base/model/cluster.ts';
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import { sumBy } from '../../../base/stats/arrays.ts';
import { getNodeRole } from '../../../base/watching.ts';
import type { ServerTraits } from '../../../catalogue/systems/connection/addresses/rules.ts';
import { DelayLog } from '../../cluster/delay-log.ts';
import type { NetworkObservation } from '../event-log/recorder.ts';
import type { ClientLink, MeteredTraffic, NetworkBackend, NodeHost } from './client-link.ts';
import { type ClientLinks, mustTellClientsApart, unknownClientError } from './peers.ts';

export class ConnectionNetwork implements ClientLinks {
  /** Set once the server listens, if a client with a hard-coded address needs them. */
  serverTraits: ServerTraits | undefined;
  /** The periods in which a busy link may have held data back, as of the latest `readTraffic`. */
  readonly delays = new DelayLog({ part: 'relay' });
  readonly #backend: NetworkBackend;
  readonly #clients: readonly NodeId[];
  readonly #mustTellApart: boolean;
  /** `open` fills these two maps. */
  readonly #links = new Map<NodeId, ClientLink>();
  readonly #hosts = new Map<NodeId, NodeHost>();
  readonly #clientByPort = new Map<number, NodeId>();
  #opened: Promise<void> | undefined;
  #isClosed = false;

  constructor(backend: NetworkBackend, plan: TrialPlan) {
    this.#backend = backend;
    this.#clients = plan.nodes.map(({ id }) => id).filter((node) => node !== 'server');
    this.#mustTellApart = mustTellClientsApart(plan);
  }

  get carriesPackets(): boolean {
    return this.#backend.carriesPackets;
  }

  open(): Promise<void> {
    this.#opened ??= this.#addNodes();
    return this.#opened;
  }

  getHost(node: NodeId): NodeHost {
    return this.#hosts.get(node)!;
  }

  /** Returns the link of a client, or all links for the server. */
  listLinks(node: NodeId): ClientLink[] {
    return node === 'server' ? [...this.#links.values()] : [this.#links.get(node)!];
  }

  async setServerListening(isListening: boolean): Promise<void> {
    await Promise.all(this.listLinks('server').map((link) => link.setServerListening(isListening)));
  }

  /** Asks the links which client last used a port, so that `identifyClient` knows it. */
  async lookUpPort(remotePort: number | undefined): Promise<void> {
    if (!this.#mustTellApart || remotePort === undefined) return;
    const uses = await Promise.all(
      [...this.#links].map(async ([client, link]) => ({ client, at: await link.findPortUse(remotePort) })),
    );
    const [latest] = uses.filter(({ at }) => at !== undefined).sort((a, b) => b.at! - a.at!);
    if (latest) this.#clientByPort.set(remotePort, latest.client);
  }

  identifyClient(remotePort: number | undefined): NodeId {
    if (!this.#mustTellApart) return this.#clients[0]!;
    const client = remotePort === undefined ? undefined : this.#clientByPort.get(remotePort);
    if (client !== undefined) return client;
    throw unknownClientError(remotePort);
  }

  acceptsWhileSilent(client: NodeId): boolean {
    return this.#links.get(client)!.acceptsWhileSilent;
  }

  /** Returns what a node has sent so far. */
  async readTraffic(node: NodeId): Promise<MeteredTraffic> {
    const readings = await Promise.all(this.listLinks(node).map((link) => link.read()));
    for (const { recentDelays } of readings) this.delays.add(recentDelays);
    const sent = readings.map(({ traffic }) => traffic[getNodeRole(node)]);
    return {
      messages: sumBy(sent, ({ messages }) => messages),
      payloadBytes: sumBy(sent, ({ payloadBytes }) => payloadBytes),
      wireBytes: sumBy(sent, ({ wireBytes }) => wireBytes),
    };
  }

  /** Returns what the links have seen since the previous call. */
  async takeObservations(): Promise<NetworkObservation[]> {
    const byLink = await Promise.all(
      [...this.#links].map(async ([client, link]) =>
        (await link.takeObservations()).map(({ role, connection, ...seen }): NetworkObservation => {
          const [node, peer] = role === 'server' ? ['server', client] : [client, 'server'];
          const key = connection === undefined ? undefined : `${client} ${connection}`;
          return { ...seen, node, peer, key };
        }),
      ),
    );
    return byLink.flat();
  }

  /** Returns the nodes that have TCP keepalive on an open connection, if their link hides its probes. */
  async listHiddenKeepalives(): Promise<NodeId[]> {
    const byLink = await Promise.all(
      [...this.#links].map(async ([client, link]) =>
        (await link.listHiddenKeepalives()).map((role) => (role === 'server' ? 'server' : client)),
      ),
    );
    return byLink.flat();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#opened?.catch(() => undefined);
    await this.#backend.close();
  }

  async #addNodes(): Promise<void> {
    this.#hosts.set('server', await this.#backend.open());
    for (const client of this.#clients) {
      if (this.#isClosed) return;
      const { host, link } = await this.#backend.addClient(client);
      this.#hosts.set(client, host);
      this.#links.set(client, link);
    }
  }
}
