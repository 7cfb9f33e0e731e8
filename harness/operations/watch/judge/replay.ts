/** Replays the recorded heartbeats of one peer into a watch, as if they were arriving live. */
import type { Ms } from '../../../base/model/cluster.ts';
import type { Observation } from '../../../trace/trace.ts';
import type { ListeningBreak } from '../../../trace/without-pauses.ts';
import type { HeartbeatWatcher } from './watch.ts';

/**
 * Deadlines are checked this often during a silence, so that a crashed peer's history has an entry for every
 * minute.
 */
const EXPIRY_STEP_MS: Ms = 30_000;

interface ReplayOptions {
  /** Heartbeats before this time only warm up the detectors, and are not counted. */
  readonly since: Ms;
  /** Whether the sender's heartbeats carry sequence numbers (default: true). */
  readonly numbered?: boolean;
  /**
   * The incarnation number to give the last replayed heartbeat, so that live heartbeats can continue from it.
   */
  readonly incarnation?: number;
}

/**
 * Replays one peer's observation.
 * @param breaks the periods of the same trace in which the watch was not listening
 */
export function replayPeerHeartbeats(
  watch: HeartbeatWatcher,
  { link, heard, until }: Observation,
  breaks: readonly ListeningBreak[],
  { since, numbered = true, incarnation: targetIncarnation }: ReplayOptions,
): void {
  const peer = link.from;
  const { at, seq, sentAt, incarnation } = heard;
  const recordedIncarnation = incarnation?.at(-1) ?? 0;
  const incarnationOffset = (targetIncarnation ?? recordedIncarnation) - recordedIncarnation;
  let nextBreak = 0;
  let checkedUntil = at[0]!;
  let isWarmingUp = true;
  const expireUntil = (now: Ms): void => {
    for (; checkedUntil + EXPIRY_STEP_MS < now; checkedUntil += EXPIRY_STEP_MS)
      watch.expirePeer(peer, checkedUntil + EXPIRY_STEP_MS);
  };
  const advanceTo = (now: Ms): void => {
    for (; nextBreak < breaks.length && breaks[nextBreak]!.until <= now; nextBreak++) {
      expireUntil(breaks[nextBreak]!.from);
      watch.skipFor(peer, breaks[nextBreak]!);
      checkedUntil = Math.max(checkedUntil, breaks[nextBreak]!.until);
    }
    expireUntil(now);
    if (isWarmingUp && now >= since) watch.peers.get(peer)?.forgetCounts();
    isWarmingUp = now < since;
  };
  for (let row = 0; row < at.length; row++) {
    advanceTo(at[row]!);
    const shiftedIncarnation = (incarnation?.[row] ?? 0) + incarnationOffset;
    // The shifted incarnation is negative if an earlier `flatline watch` process lost count of the peer's
    // restarts. Skip such heartbeats.
    if (shiftedIncarnation < 0) continue;
    watch.heartbeat({
      peer,
      at: at[row]!,
      seq: seq[row]!,
      sentAt: sentAt[row]!,
      incarnation: shiftedIncarnation,
      numbered,
    });
    checkedUntil = at[row]!;
  }
  advanceTo(until);
  watch.expirePeer(peer, until);
}
