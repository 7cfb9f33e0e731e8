/**
 * The opinions that one process has of its peers: a client's of the server, or the server's of each client.
 */
import type { Ms, NodeId, Opinion } from '../../../base/model/cluster.ts';
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import { getPromise } from '../../../base/subject.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import { toHostTime } from '../../cluster/host-time.ts';
import { ConnectionOpinion } from './opinion.ts';
import type { RoleEvent } from './role-messages.ts';
import { getTestedSystem } from './tested-system.ts';

/**
 * If the reset of a late handshake is lost, only the server's deadline ends that connection. That takes up to
 * this many times the interval plus the timeout, beyond which the suite warns of a slow detection.
 */
const SERVER_PROBATION_PROMISES = 1.5;

/** What the opinions need to know about the links between the clients and the server. */
export interface ClientLinks {
  /** Returns the client behind a connection of the server. Throws if it is not from a client. */
  identifyClient(remotePort: number | undefined): NodeId;
  /** Whether a client's link lets connections come up although it carries no data, as only a proxy does. */
  acceptsWhileSilent(client: NodeId): boolean;
}

/** A server that is not a watcher has no opinions, so its connections all count for the first client. */
export function mustTellClientsApart(plan: TrialPlan): boolean {
  const clients = plan.nodes.filter(({ id }) => id !== 'server');
  return clients.length > 1 && getTestedSystem(plan).watchers.includes('server');
}

export function unknownClientError(remotePort: number | undefined): FlatlineError {
  const problem =
    remotePort === undefined ? 'has no remote port' : `is from port ${remotePort}, which no client used`;
  return new FlatlineError(
    'invalid-run',
    `cannot tell the clients apart: a connection that the server reported ${problem}; pass its socket or remote address to up(), or match that address with the group (?<peer>…)`,
  );
}

/** The times are on the host's monotonic clock. */
export interface EndedConnection {
  readonly peer: NodeId;
  readonly upAt: Ms;
  readonly at: Ms;
}

interface PeerOpinionsOptions {
  readonly node: NodeId;
  readonly peers: readonly NodeId[];
  readonly network: ClientLinks;
  readonly interval: Ms;
  readonly timeout: Ms;
  /** @param at a time on the host's monotonic clock */
  onChange(peer: NodeId, opinion: Opinion, at: Ms): void;
  /** Called after `onChange` if the last connection to a peer is down. */
  onDrop(ended: EndedConnection, reason: string): void;
  /** Called for each connection that ends on purpose, also if it is not the last. */
  onPlannedClose(ended: EndedConnection): void;
}

export class PeerOpinions {
  readonly #node: NodeId;
  readonly #network: ClientLinks;
  readonly #onDrop: PeerOpinionsOptions['onDrop'];
  readonly #onPlannedClose: PeerOpinionsOptions['onPlannedClose'];
  readonly #byPeer = new Map<NodeId, ConnectionOpinion>();
  readonly #open = new Map<number, Omit<EndedConnection, 'at'>>();

  constructor(options: PeerOpinionsOptions) {
    const { node, peers, network, timeout, onChange, onDrop, onPlannedClose } = options;
    const probation = node === 'server' ? SERVER_PROBATION_PROMISES * getPromise(options) : timeout;
    this.#node = node;
    this.#network = network;
    this.#onDrop = onDrop;
    this.#onPlannedClose = onPlannedClose;
    for (const peer of peers)
      this.#byPeer.set(
        peer,
        new ConnectionOpinion(timeout, (opinion, at) => onChange(peer, opinion, at), probation),
      );
  }

  isConnectedTo(peer: NodeId): boolean {
    return this.#byPeer.get(peer)!.isConnected;
  }

  /** Throws if the server reports a connection that belongs to no client. */
  add({ kind, connection, at, reason, remotePort, isPlanned }: RoleEvent): void {
    if (kind === 'down') {
      const open = this.#open.get(connection);
      this.#open.delete(connection);
      if (!open) return;
      const ended = { ...open, at: toHostTime(at) };
      if (isPlanned) this.#onPlannedClose(ended);
      const wasConnected = this.isConnectedTo(open.peer);
      this.#byPeer.get(open.peer)!.down(connection, ended.at);
      if (wasConnected && !this.isConnectedTo(open.peer)) this.#onDrop(ended, reason);
      return;
    }
    const peer = this.#node === 'server' ? this.#network.identifyClient(remotePort) : 'server';
    this.#open.set(connection, { peer, upAt: toHostTime(at) });
    const opinion = this.#byPeer.get(peer)!;
    if (this.#isSilent(peer)) opinion.postpone(connection);
    else opinion.up(connection, toHostTime(at));
  }

  /** Counts the postponed connections on each link that carries data again. */
  heal(): void {
    const now = toHostTime(process.hrtime.bigint());
    for (const [peer, opinion] of this.#byPeer) if (!this.#isSilent(peer)) opinion.heal(now);
  }

  #isSilent(peer: NodeId): boolean {
    return this.#network.acceptsWhileSilent(peer === 'server' ? this.#node : peer);
  }
}
