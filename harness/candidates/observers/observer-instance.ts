/** Gives a user's `observer` its context, and turns what it does into opinions. All methods run the user's code. */
import type { NodeId } from '../../base/model/cluster.ts';
import type { Observer } from '../../base/observer.ts';
import {
  getPollPeriod,
  type ObserverHost,
  type ObserverSubject,
  type Opinion,
  type RunningObserver,
  readPolledOpinion,
} from './host.ts';

/** A prober without a timeout never gets the reply to a lost ping. This many of them are a leak. */
const MAX_PENDING_PINGS = 1_000_000;

export class ObserverInstance implements RunningObserver {
  readonly #observer: Observer;
  readonly #host: ObserverHost;
  /** A peer is `unknown` until its first heartbeat, reply or report. */
  readonly #opinions: Map<NodeId, Opinion | 'unknown'>;
  readonly #pendingPings = new Map<number, () => void>();
  #lastPing = 0;

  constructor({ definition, params, interval }: ObserverSubject, host: ObserverHost) {
    const { peers, store } = host;
    this.#host = host;
    this.#opinions = new Map(peers.map((peer) => [peer, 'unknown']));
    this.#observer =
      definition.observer!(params, {
        peers: [...peers],
        interval,
        suspect: (peer) => this.#report(peer, 'suspect'),
        trust: (peer) => this.#report(peer, 'trust'),
        ping: (peer, options) => this.#ping(peer, options?.signal),
        store,
      }) ?? {};
    if (this.#observer instanceof Promise)
      throw new TypeError('observer() must not be async: start the work, and return without awaiting it');
    if (this.#observer.isSuspected)
      setInterval(() => {
        for (const peer of peers) if (host.process.admits()) this.#poll(peer);
      }, getPollPeriod(interval));
  }

  get takesHeartbeats(): boolean {
    return typeof this.#observer.heartbeat === 'function';
  }

  heartbeat(peer: NodeId): void {
    // A suspicion may have begun since the last poll.
    this.#poll(peer);
    this.#observer.heartbeat?.(peer);
    this.#noteSignOfLife(peer);
    this.#poll(peer);
  }

  reply(peer: NodeId, id: number): void {
    this.#pendingPings.get(id)?.();
    this.#noteSignOfLife(peer);
  }

  /** A polled observer says for itself whether it trusts a new peer. */
  #noteSignOfLife(peer: NodeId): void {
    if (this.#opinions.get(peer) !== 'unknown') return;
    if (this.#observer.isSuspected) this.#opinions.set(peer, 'suspect');
    else this.#think(peer, 'trust');
  }

  #poll(peer: NodeId): void {
    if (!this.#observer.isSuspected || this.#opinions.get(peer) === 'unknown') return;
    this.#think(peer, readPolledOpinion(this.#observer.isSuspected(peer)));
  }

  #report(peer: NodeId, opinion: Opinion): void {
    const earlier = this.#requireKnownPeer(peer, opinion);
    if (!this.#host.process.admits()) return;
    // Scoring must see a suspicion begin, although an unknown peer already counts as suspected.
    if (earlier === 'unknown') this.#think(peer, 'trust');
    this.#think(peer, opinion);
  }

  #think(peer: NodeId, opinion: Opinion): void {
    if (this.#opinions.get(peer) === opinion) return;
    this.#opinions.set(peer, opinion);
    this.#host.think(peer, opinion);
  }

  #ping(peer: NodeId, signal: AbortSignal | undefined): Promise<void> {
    this.#requireKnownPeer(peer, 'ping');
    const pending = this.#pendingPings;
    if (pending.size >= MAX_PENDING_PINGS)
      throw new RangeError('the observer leaks pings: pass each a signal that ends its wait');
    return new Promise((resolve, reject) => {
      if (!this.#host.process.admits()) return;
      if (signal?.aborted) return reject(signal.reason);
      const id = ++this.#lastPing;
      const abort = (): void => {
        pending.delete(id);
        reject(signal!.reason);
      };
      signal?.addEventListener('abort', abort);
      pending.set(id, () => {
        pending.delete(id);
        signal?.removeEventListener('abort', abort);
        resolve();
      });
      this.#host.sendPing(peer, id);
    });
  }

  #requireKnownPeer(peer: NodeId, call: string): Opinion | 'unknown' {
    const opinion = this.#opinions.get(peer);
    if (opinion) return opinion;
    const given = typeof peer === 'string' ? `"${peer}"` : `a value of the type ${typeof peer}`;
    const error = new TypeError(
      `${call}() takes one of \`peers\`, such as "${this.#host.peers[0]}", not ${given}`,
    );
    // A prober would catch this error, and take it for a failed probe.
    this.#host.process.fail(error);
    throw error;
  }
}
