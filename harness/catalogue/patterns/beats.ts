import type { HeartbeatId, NodeNumber } from './define.ts';

interface PeerNumbering {
  /** The incarnation and sequence number of the latest heartbeat that came directly from the peer. */
  own: HeartbeatId;
  /**
   * The latest number that was assigned to a sign of life of the peer, whether it came directly or through
   * another node.
   */
  given: HeartbeatId;
}

const NO_BEAT: HeartbeatId = { incarnation: -1, seq: -1 };

/** Assigns sequence numbers to the heartbeats of peers, for protocols that do not number them. */
export class HeartbeatSequencer {
  readonly #peers = new Map<NodeNumber, PeerNumbering>();

  /**
   * Returns the heartbeat number to record for a message that shows that `peer` is alive.
   * @param from the sender of the message, which is `peer` itself or a node that relays news of it
   * @param senderBeat the sender's own heartbeat number when it sent that message
   */
  next(peer: NodeNumber, from: NodeNumber, senderBeat: HeartbeatId): HeartbeatId {
    let numbering = this.#peers.get(peer);
    if (!numbering) {
      numbering = { own: NO_BEAT, given: NO_BEAT };
      this.#peers.set(peer, numbering);
    }
    if (peer === from) {
      // A heartbeat that arrives out of order keeps its old number, so that it counts as stale. With a new
      // number, it would make the peer's next heartbeat look stale instead.
      if (!isNewer(senderBeat, numbering.own)) return senderBeat;
      numbering.own = senderBeat;
    }
    const { incarnation, seq } = numbering.given;
    // News of the peer that another node relays always gets a new number, so it never counts as stale.
    numbering.given =
      peer === from && isNewer(senderBeat, numbering.given)
        ? senderBeat
        : { incarnation: Math.max(0, incarnation), seq: seq + 1 };
    return numbering.given;
  }
}

function isNewer(beat: HeartbeatId, other: HeartbeatId): boolean {
  return beat.incarnation === other.incarnation ? beat.seq > other.seq : beat.incarnation > other.incarnation;
}
