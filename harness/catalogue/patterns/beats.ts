import type { HeartbeatId, NodeNumber } from './define.ts';

interface PeerNumbering {
  /** The latest heartbeat received directly from the peer, with the peer's own numbering. */
  own: HeartbeatId;
  /** The latest sequence number assigned to any evidence of the peer, direct or relayed. */
  given: HeartbeatId;
}

const NO_BEAT: HeartbeatId = { incarnation: -1, seq: -1 };

/** Assigns sequence numbers to the heartbeats of peers, for protocols that do not number them. */
export class HeartbeatSequencer {
  readonly #peers = new Map<NodeNumber, PeerNumbering>();

  /**
   * Returns the sequence number for new evidence that `peer` is alive.
   * @param from the sender of the message that carried the evidence
   * @param senderBeat the sender's own heartbeat number when it sent that message
   */
  next(peer: NodeNumber, from: NodeNumber, senderBeat: HeartbeatId): HeartbeatId {
    let numbering = this.#peers.get(peer);
    if (!numbering) {
      numbering = { own: NO_BEAT, given: NO_BEAT };
      this.#peers.set(peer, numbering);
    }
    if (peer === from) {
      // A reordered heartbeat keeps its number: it adds no information, and must not make the next heartbeat
      // look old.
      if (!isNewer(senderBeat, numbering.own)) return senderBeat;
      numbering.own = senderBeat;
    }
    const { incarnation, seq } = numbering.given;
    // Evidence that another node relays counts as newer than all earlier evidence.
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
