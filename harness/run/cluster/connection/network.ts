/** The network of a trial: a link from each client to the server. */

import { randomUUID } from 'node:crypto';
import type { Ms, NodeId, TrialPlan } from '../../../base/model.ts';
import type { ToxiproxyApiClient } from '../live/toxiproxy/client.ts';
import { DuplexLink } from './link.ts';
import { type ClientLinks, unknownClientError } from './peers.ts';
import { ClientRelays } from './relay.ts';
import { getTestedSystem } from './tested-system.ts';

export class ConnectionNetwork implements ClientLinks {
  /** The link of each client. Filled by `open`. */
  readonly links = new Map<NodeId, DuplexLink>();
  readonly #control: ToxiproxyApiClient;
  readonly #portByNode: ReadonlyMap<NodeId, number>;
  readonly #clients: readonly NodeId[];
  /** Undefined unless the server's connections must be told apart. */
  readonly #relays: ClientRelays | undefined;
  #isClosed = false;

  /** @param portByNode the port on which the server listens, and the port to which each client connects */
  constructor(control: ToxiproxyApiClient, plan: TrialPlan, portByNode: ReadonlyMap<NodeId, number>) {
    this.#control = control;
    this.#portByNode = portByNode;
    this.#clients = [...portByNode.keys()].filter((node) => node !== 'server');
    const needsRelays = this.#clients.length > 1 && getTestedSystem(plan).watchers.includes('server');
    this.#relays = needsRelays ? new ClientRelays(portByNode.get('server')!) : undefined;
  }

  get longestLag(): Ms {
    return this.#relays?.longestLag ?? 0;
  }

  async open(): Promise<void> {
    for (const client of this.#clients) {
      const serverPort = (await this.#relays?.open(client)) ?? this.#portByNode.get('server')!;
      if (this.#isClosed) return;
      const name = `flatline-${randomUUID().slice(0, 8)}`;
      const link = new DuplexLink(this.#control, { name, port: this.#portByNode.get(client)!, serverPort });
      this.links.set(client, link);
      await link.open();
      if (this.#isClosed) return;
    }
  }

  /**
   * Returns the client behind a connection of the server. A server that is not a watcher has no opinions, so
   * its connections all count for the first client.
   * @throws if the connection is not from a client
   */
  identifyClient(remotePort: number | undefined): NodeId {
    if (!this.#relays) return this.#clients[0]!;
    const client = remotePort === undefined ? undefined : this.#relays.findClient(remotePort);
    if (client !== undefined) return client;
    throw unknownClientError(remotePort);
  }

  acceptsWhileSilent(client: NodeId): boolean {
    return this.links.get(client)!.isSilent;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#relays?.close();
    await Promise.all([...this.links.values()].map((link) => link.close()));
  }
}
