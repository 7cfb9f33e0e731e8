/** Shows the recorded heartbeats of one peer to a watch, as if they came now. */
import type { Ms } from '../../base/model.ts';
import type { Observation } from '../../trace/trace.ts';
import type { Break } from '../../trace/without-pauses.ts';
import type { Watch } from './watch.ts';

/** The history of a dead peer has each minute too. */
const LOOK_EVERY: Ms = 30_000;

interface Replaying {
  /** Earlier heartbeats only teach its detectors. */
  readonly since: Ms;
  /** Whether the sender numbers its heartbeats (default: it does). */
  readonly numbered?: boolean;
  /** Of its last heartbeat, if later ones follow that count from there. */
  readonly incarnation?: number;
}

/** @param observation of one recording, which has these breaks */
export function replayPeer(
  watch: Watch,
  { link, heard, until }: Observation,
  breaks: readonly Break[],
  { since, numbered = true, incarnation: last }: Replaying,
): void {
  const peer = link.from;
  const { at, seq, sentAt, incarnation } = heard;
  const lives = incarnation?.at(-1) ?? 0;
  const more = (last ?? lives) - lives;
  let next = 0;
  let looked = at[0]!;
  let isBefore = true;
  const look = (now: Ms): void => {
    for (; looked + LOOK_EVERY < now; looked += LOOK_EVERY) watch.expirePeer(peer, looked + LOOK_EVERY);
  };
  const passTo = (now: Ms): void => {
    for (; next < breaks.length && breaks[next]!.until <= now; next++) {
      look(breaks[next]!.from);
      watch.skipFor(peer, breaks[next]!);
      looked = Math.max(looked, breaks[next]!.until);
    }
    look(now);
    if (isBefore && now >= since) watch.peers.get(peer)?.forgetCounts();
    isBefore = now < since;
  };
  for (let row = 0; row < at.length; row++) {
    passTo(at[row]!);
    const life = (incarnation?.[row] ?? 0) + more;
    // an earlier watch has lost count of its restarts
    if (life < 0) continue;
    watch.heartbeat({
      peer,
      at: at[row]!,
      seq: seq[row]!,
      sentAt: sentAt[row]!,
      incarnation: life,
      numbered,
    });
    looked = at[row]!;
  }
  passTo(until);
  watch.expirePeer(peer, until);
}
