/** The steps of which rehearsals are made: a peer falls silent, recovers or pauses. */
import type { Ms, NodeId } from '../../base/model/cluster.ts';
import { CALM_DELAY_MS, type Rehearsal } from './rehearsal.ts';

/**
 * Cuts a peer off, and returns the time from its last sign of life to its suspicion. Returns undefined if it is
 * still trusted after `limit`.
 */
export function measureTimeout(rehearsal: Rehearsal, peer: NodeId, limit: Ms): Ms | undefined {
  const cutAt = rehearsal.now;
  rehearsal.silence(peer);
  if (!rehearsal.run(limit, () => !rehearsal.isTrusted(peer))) return undefined;
  return rehearsal.now - (rehearsal.heardAt.get(peer) ?? cutAt);
}

export interface Recovery {
  /** The time until the first heartbeat or reply, which a prober that backs off can make long. */
  readonly untilHeard: Ms;
  /** The time from then until the peer was trusted. */
  readonly untilTrusted: Ms;
}

/** Heals the network. Returns undefined if the peer is still suspected after `limit`. */
export function measureRecovery(rehearsal: Rehearsal, peer: NodeId, limit: Ms): Recovery | undefined {
  const healedAt = rehearsal.now;
  rehearsal.silence();
  rehearsal.run(limit, () => rehearsal.heardAt.get(peer)! >= healedAt || rehearsal.isTrusted(peer));
  const heardAt = rehearsal.now;
  if (!rehearsal.run(healedAt + limit - heardAt, () => rehearsal.isTrusted(peer))) return undefined;
  return { untilHeard: heardAt - healedAt, untilTrusted: rehearsal.now - heardAt };
}

/** Pauses a peer just before its next message, and returns whether it stayed trusted until `settling` later. */
export function survivesPause(rehearsal: Rehearsal, peer: NodeId, length: Ms, settling: Ms): boolean {
  let resumesAt: Ms | undefined;
  rehearsal.network = (other, now) => {
    if (other !== peer) return CALM_DELAY_MS;
    resumesAt ??= now + length;
    return Math.max(0, resumesAt - now) + CALM_DELAY_MS;
  };
  return !rehearsal.run(length + settling, () => !rehearsal.isTrusted(peer));
}
