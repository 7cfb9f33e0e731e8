/** The opinions that one process has of its peers: a client's of the server, or the server's of each client. */
import type { Ms, NodeId, Opinion } from '../../../base/model.ts';
import type { ConnectionNetwork } from './network.ts';
import { ConnectionOpinion } from './opinion.ts';
import type { RoleEvent } from './role-messages.ts';

interface PeerOpinionsOptions {
  readonly node: NodeId;
  readonly peers: readonly NodeId[];
  readonly network: ConnectionNetwork;
  readonly timeout: Ms;
  /** @param at a time on the host's monotonic clock */
  onChange(peer: NodeId, opinion: Opinion, at: Ms): void;
  /** Called after `onChange` if the last connection to a peer is down. */
  onDrop(peer: NodeId, reason: string, at: Ms): void;
}

/** Returns a time on the host's monotonic clock, which all processes share. */
const toHostTime = (nanoseconds: bigint): Ms => Number(nanoseconds) / 1e6;

export class PeerOpinions {
  readonly #node: NodeId;
  readonly #network: ConnectionNetwork;
  readonly #onDrop: PeerOpinionsOptions['onDrop'];
  readonly #byPeer = new Map<NodeId, ConnectionOpinion>();
  readonly #peerByConnection = new Map<number, NodeId>();

  constructor({ node, peers, network, timeout, onChange, onDrop }: PeerOpinionsOptions) {
    this.#node = node;
    this.#network = network;
    this.#onDrop = onDrop;
    for (const peer of peers)
      this.#byPeer.set(peer, new ConnectionOpinion(timeout, (opinion, at) => onChange(peer, opinion, at)));
  }

  isConnectedTo(peer: NodeId): boolean {
    return this.#byPeer.get(peer)!.isConnected;
  }

  /** Throws if the server reports a connection that belongs to no client. */
  add({ kind, connection, at, reason, remotePort }: RoleEvent): void {
    if (kind === 'down') {
      const peer = this.#peerByConnection.get(connection);
      this.#peerByConnection.delete(connection);
      if (peer === undefined) return;
      const wasConnected = this.isConnectedTo(peer);
      this.#byPeer.get(peer)!.down(connection, toHostTime(at));
      if (wasConnected && !this.isConnectedTo(peer)) this.#onDrop(peer, reason, toHostTime(at));
      return;
    }
    const peer = this.#node === 'server' ? this.#network.identifyClient(remotePort) : 'server';
    this.#peerByConnection.set(connection, peer);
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
    return this.#network.links.get(peer === 'server' ? this.#node : peer)!.isSilent;
  }
}
