/** Finds the first messages of each end that may be heartbeats, by their timing alone. */
import type { EventOfKind } from '../../../base/event-log.ts';
import type { Ms, NodeId } from '../../../base/model/cluster.ts';
import { getPromise } from '../../../base/subject.ts';

// The following numbers are judgement calls.
/** Enough to show a rhythm, also if some of them were attempts to reconnect. */
const MAX_BEATS_PER_LINK = 8;
/** A message this soon after another, in either direction, is a part of it or an answer to it. */
const MIN_PAUSE_INTERVALS = 0.25;
const MAX_GAP_PROMISES = 1.25;

interface LinkActivity {
  sentAt: Ms;
  heardAt: Ms;
  beats: number;
}

export class HeartbeatFinder {
  readonly beats: EventOfKind<'beat'>[] = [];
  readonly #minPause: Ms;
  readonly #maxGap: Ms;
  /** By node and peer. */
  readonly #activities = new Map<NodeId, Map<NodeId, LinkActivity>>();

  constructor(interval: Ms, timeout: Ms) {
    this.#minPause = MIN_PAUSE_INTERVALS * interval;
    this.#maxGap = MAX_GAP_PROMISES * getPromise({ interval, timeout });
  }

  /** The time to the first heartbeat of a connection counts from its opening. */
  addOpening(node: NodeId, peer: NodeId, at: Ms): void {
    this.#getActivity(node, peer).sentAt = at;
  }

  addArrival(node: NodeId, peer: NodeId, at: Ms): void {
    this.#getActivity(node, peer).heardAt = at;
  }

  /** An attempt to connect counts as a message, because each request may have a connection of its own. */
  addMessage(node: NodeId, peer: NodeId, at: Ms): void {
    const activity = this.#getActivity(node, peer);
    const gap = at - activity.sentAt;
    activity.sentAt = at;
    const isUnprompted = Math.min(gap, at - activity.heardAt) >= this.#minPause;
    if (!isUnprompted || gap > this.#maxGap || activity.beats >= MAX_BEATS_PER_LINK) return;
    activity.beats++;
    this.beats.push({ kind: 'beat', node, peer, at, gap: Math.round(gap) });
  }

  #getActivity(node: NodeId, peer: NodeId): LinkActivity {
    const byPeer = this.#activities.getOrInsert(node, new Map());
    return byPeer.getOrInsertComputed(peer, () => ({ sentAt: -Infinity, heardAt: -Infinity, beats: 0 }));
  }
}
