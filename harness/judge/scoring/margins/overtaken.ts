/** Finds the heartbeats that a crash would have kept from being overtaken (see `replay/in-flight.ts`). */

import type { Ms } from '../../../base/model/cluster.ts';
import type { InFlightHeartbeat } from '../../../candidates/replay/in-flight.ts';
import { getDeparture, getPingDelay } from '../../../trace/ping-delays.ts';
import { HeartbeatSlidingWindow, iterateHeartbeatChunks, type ReplayableSenderLife } from './heartbeats.ts';

interface OvertakenHeartbeat {
  readonly seq: number;
  readonly at: Ms;
  readonly sentAt: Ms;
  readonly leftAt: Ms;
}

/** Returns the overtaken heartbeats of an incarnation that has any, in send order, by the index of their base. */
export function groupOvertakenByBase(life: ReplayableSenderLife): Map<number, InFlightHeartbeat[]> {
  const overtaken = listOvertaken(life);
  const byBase = new Map<number, InFlightHeartbeat[]>();
  let next = 0;
  for (const { first, at, seq, sentAt } of iterateHeartbeatChunks(life)) {
    const rows = { ...life, seq, sentAt };
    for (let row = 0; row + 1 < at.length; row++) {
      const from = next;
      while (next < overtaken.length && overtaken[next]!.seq < seq[row + 1]!) next++;
      if (next === from) continue;
      const baseLeftAt = getDeparture(rows, row);
      const nextLeftAt = getDeparture(rows, row + 1);
      // A reply that left after a newer one is never the newest.
      const between: OvertakenHeartbeat[] = [];
      for (const late of overtaken.slice(from, next).reverse())
        if (
          seq[row]! < late.seq &&
          baseLeftAt < late.leftAt &&
          late.leftAt < (between.at(-1)?.leftAt ?? nextLeftAt)
        )
          between.push(late);
      between.reverse();
      const group: InFlightHeartbeat[] = [];
      for (const [i, late] of between.entries()) {
        const arrivedAfter = late.at - at[row]!;
        let previous = group.at(-1);
        while (previous && previous.arrivedAfter > arrivedAfter) previous = previous.previous;
        const length = (between[i + 1]?.leftAt ?? nextLeftAt) - late.leftAt;
        group.push({
          seq: late.seq,
          sentAfter: late.leftAt - baseLeftAt,
          stampedAfter: late.sentAt - sentAt[row]!,
          arrivedAfter,
          length,
          previous,
          sample: 0,
        });
      }
      if (group.length > 0) byBase.set(first + row, group);
    }
  }
  return byBase;
}

/** Returns the overtaken heartbeats of an incarnation in send order, without duplicates. */
function listOvertaken(life: ReplayableSenderLife): OvertakenHeartbeat[] {
  const { before, seq, arrivedEarlier, sentEarlier } = life.overtaken!;
  const window = new HeartbeatSlidingWindow(life);
  return Array.from(before, (row, i) => {
    const { at, sentAt } = window.moveTo(row, row);
    const stamp = sentAt[0]! - sentEarlier[i]!;
    const leftAt = stamp + getPingDelay(life.pingDelays, seq[i]!);
    return { seq: seq[i]!, at: at[0]! - arrivedEarlier[i]!, sentAt: stamp, leftAt };
  })
    .sort((a, b) => a.seq - b.seq)
    .filter((late, i, all) => late.seq !== all[i - 1]?.seq);
}
