/** Finds the long times in which no data of a peer reached a node, without keeping every arrival. */
import type { EventOfKind } from '../../../base/event-log.ts';
import type { Ms, NodeId } from '../../../base/model/cluster.ts';

/** Bounds the trace of a connection that is nearly always quiet. Later periods leave their rule not judged. */
const MAX_PERIODS = 2000;

type QuietEvent = EventOfKind<'quiet'>;

export class QuietPeriodFinder {
  readonly #minLength: Ms;
  readonly #ended: QuietEvent[] = [];
  /** The time of the latest arrival, by node and peer. */
  readonly #latest = new Map<NodeId, Map<NodeId, Ms>>();

  constructor(minLength: Ms) {
    this.#minLength = minLength;
  }

  addArrival(node: NodeId, peer: NodeId, time: Ms): void {
    const byPeer = this.#latest.getOrInsertComputed(node, () => new Map<NodeId, Ms>());
    const at = byPeer.get(peer) ?? time;
    byPeer.set(peer, Math.max(at, time));
    if (time - at >= this.#minLength && this.#ended.length < MAX_PERIODS)
      this.#ended.push({ kind: 'quiet', node, peer, at, until: time });
  }

  /** Includes the time after each last arrival, however short it is. */
  list(): QuietEvent[] {
    const open = [...this.#latest].flatMap(([node, byPeer]) =>
      Array.from(byPeer, ([peer, at]): QuietEvent => ({ kind: 'quiet', node, peer, at })),
    );
    return [...this.#ended, ...open];
  }
}
