/** The network of a trial: a link from each client to the server. */

import type { Ms, NodeId, TrialPlan } from '../../../base/model.ts';
import { sumBy } from '../../../base/stats/arrays.ts';
import { getNodeRole } from '../../../catalogue/systems/connection/define.ts';
import type { NetworkObservation } from '../event-log/recorder.ts';
import type { PortPool } from '../live/ports.ts';
import type { ToxiproxyApiClient } from '../live/toxiproxy/client.ts';
import { DuplexLink } from './link.ts';
import { type ClientLinks, mustTellClientsApart, unknownClientError } from './peers.ts';
import type { RelayThread } from './relay/handle.ts';
import type { MeteredTraffic } from './relay/wire-meter.ts';
import { filterKeepaliveSockets } from './socket-table.ts';

export interface NetworkResources {
  readonly control: ToxiproxyApiClient;
  readonly relays: RelayThread;
  readonly ports: PortPool;
  readonly keepsPayloads: boolean;
}

export class ConnectionNetwork implements ClientLinks {
  /** The longest time for which a busy relay may have held data back, as of the latest `readTraffic`. */
  longestLag: Ms = 0;
  readonly #resources: NetworkResources;
  readonly #clients: readonly NodeId[];
  readonly #mustTellApart: boolean;
  /** The link of each client. Filled by `open`. */
  readonly #links = new Map<NodeId, DuplexLink>();
  /** The port on which the server listens, and the port to which each client connects. Filled by `open`. */
  readonly #portByNode = new Map<NodeId, number>();
  readonly #takenPorts: number[] = [];
  readonly #clientByPort = new Map<number, NodeId>();
  #isClosed = false;

  constructor(resources: NetworkResources, plan: TrialPlan) {
    this.#resources = resources;
    this.#clients = plan.nodes.map(({ id }) => id).filter((node) => node !== 'server');
    this.#mustTellApart = mustTellClientsApart(plan);
  }

  async open(): Promise<void> {
    const { control, relays, keepsPayloads } = this.#resources;
    const server = await this.#takePort();
    this.#portByNode.set('server', server);
    for (const client of this.#clients) {
      const ports = { client: await this.#takePort(), proxy: await this.#takePort(), server };
      if (this.#isClosed) return;
      const link = new DuplexLink(control, relays.addLink());
      this.#portByNode.set(client, ports.client);
      this.#links.set(client, link);
      await link.open(ports, keepsPayloads);
    }
  }

  getPort(node: NodeId): number {
    return this.#portByNode.get(node)!;
  }

  /** Returns the link of a client, or all links for the server. */
  listLinks(node: NodeId): DuplexLink[] {
    return node === 'server' ? [...this.#links.values()] : [this.#links.get(node)!];
  }

  async setServerListening(isListening: boolean): Promise<void> {
    await Promise.all(this.listLinks('server').map((link) => link.setServerListening(isListening)));
  }

  /** Asks the relays which client last used a port, so that `identifyClient` knows it. */
  async lookUpPort(remotePort: number | undefined): Promise<void> {
    if (!this.#mustTellApart || remotePort === undefined) return;
    const uses = await Promise.all(
      [...this.#links].map(async ([client, { relay }]) => ({
        client,
        at: await relay('findPortUse', remotePort),
      })),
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
    return this.#links.get(client)!.isSilent;
  }

  /** Returns what a node has sent so far. */
  async readTraffic(node: NodeId): Promise<MeteredTraffic> {
    const readings = await Promise.all(this.listLinks(node).map(({ relay }) => relay('read')));
    this.longestLag = Math.max(this.longestLag, ...readings.map(({ longestLag }) => longestLag));
    const sent = readings.map(({ traffic }) => traffic[getNodeRole(node)]);
    return {
      messages: sumBy(sent, ({ messages }) => messages),
      payloadBytes: sumBy(sent, ({ payloadBytes }) => payloadBytes),
      wireBytes: sumBy(sent, ({ wireBytes }) => wireBytes),
    };
  }

  /** Returns what the relays have seen since the previous call. */
  async takeObservations(): Promise<NetworkObservation[]> {
    const byLink = await Promise.all(
      [...this.#links].map(async ([client, { relay }]) =>
        (await relay('takeObservations')).map(({ role, connection, ...seen }): NetworkObservation => {
          const [node, peer] = role === 'server' ? ['server', client] : [client, 'server'];
          return { ...seen, node, peer, key: `${client} ${connection}` };
        }),
      ),
    );
    return byLink.flat();
  }

  /** Returns the nodes that have TCP keepalive on a connection that is open now. */
  async listKeepaliveNodes(): Promise<NodeId[]> {
    const socketsByLink = await Promise.all(
      [...this.#links].map(async ([client, { relay }]) => {
        const sockets = await relay('listProgramSockets');
        return sockets.map((socket) => ({ ...socket, node: socket.role === 'server' ? 'server' : client }));
      }),
    );
    return (await filterKeepaliveSockets(socketsByLink.flat())).map(({ node }) => node);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all(this.listLinks('server').map((link) => link.close()));
    // If closing fails, the ports are not released, because a hung Toxiproxy may still be using them.
    for (const port of this.#takenPorts) this.#resources.ports.giveBack(port);
  }

  async #takePort(): Promise<number> {
    const port = await this.#resources.ports.take();
    this.#takenPorts.push(port);
    return port;
  }
}
