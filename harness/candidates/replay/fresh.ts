/**
 * Removes duplicate and reordered heartbeats from what an observer received. The remaining heartbeats are
 * called fresh: each is newer than all earlier ones.
 */

import type { Detector } from '../../base/detector.ts';
import type { Link, Ms } from '../../base/model/cluster.ts';
import { memoizeWeak } from '../../base/stats/memoize.ts';
import { type PingDelays, slicePingDelays } from '../../trace/ping-delays.ts';
import type { TimeSpan } from '../../trace/timeline.ts';
import { FreshnessFilter, type Observation } from '../../trace/trace.ts';
import type { LinkDeadlines } from './link-deadlines.ts';
import { type ReorderedHeartbeats, sliceReorderedHeartbeats } from './reordered.ts';
import { createReplayTotals, type IncarnationHeartbeats, Replay } from './replay.ts';

/**
 * The heartbeats that one observer received from one sender, without duplicates and reordered heartbeats.
 * Each array has one entry per heartbeat, in arrival order.
 */
export interface FreshHeartbeats {
  readonly at: Float64Array;
  readonly seq: Uint32Array;
  readonly sentAt: Float64Array;
  /** The heartbeats that arrived after a newer one. Absent if none were reordered. */
  readonly overtaken?: ReorderedHeartbeats;
  readonly pingDelays?: PingDelays | undefined;
  /** The index of the first heartbeat of each incarnation of the sender. Empty if no heartbeat arrived. */
  readonly starts: readonly number[];
  /** The observer's pauses, in order. `until` is when the observer detected the pause. */
  readonly stalls: readonly TimeSpan[];
}

/** Removes duplicate and reordered heartbeats from an observation, and finds where the sender restarted. */
export function dropStaleHeartbeats({
  heard,
  stalls,
  pingDelays,
}: Pick<Observation, 'heard' | 'stalls' | 'pingDelays'>): FreshHeartbeats {
  const { at, seq, sentAt, incarnation } = heard;
  const filter = new FreshnessFilter();
  const starts: number[] = [];
  let kept: Uint32Array | undefined;
  const overtaken: { row: number; before: number; isTooOld: boolean }[] = [];
  let count = 0;
  for (let i = 0; i < at.length; i++) {
    const freshness = filter.judge(incarnation === undefined ? 0 : incarnation[i]!, seq[i]!);
    if (freshness === 'stale') {
      // The list of heartbeats to keep is allocated only when the first duplicate or reordered heartbeat is
      // found. Most observations have none, and need no copy.
      kept ??= createIdentityIndexes(at.length);
      const { isReordered, isTooOld } = filter;
      if (isReordered || isTooOld) overtaken.push({ row: i, before: count, isTooOld });
      continue;
    }
    if (count === 0 || freshness === 'restarted') starts.push(count);
    if (kept) kept[count] = i;
    count++;
  }
  if (!kept) return { at, seq, sentAt, starts, stalls, pingDelays };
  const rows = kept.subarray(0, count);
  // A replay delivers each reordered heartbeat just before the next in-order heartbeat. Reordered heartbeats
  // that have no such successor are dropped.
  const followed = overtaken.filter(({ before }) => before < count);
  return {
    at: new Float64Array(count).map((_, i) => at[rows[i]!]!),
    seq: rows.map((row) => seq[row]!),
    sentAt: new Float64Array(count).map((_, i) => sentAt[rows[i]!]!),
    starts,
    stalls,
    pingDelays,
    ...(followed.length > 0 && {
      overtaken: {
        before: Uint32Array.from(followed, ({ before }) => before),
        seq: Uint32Array.from(followed, ({ row }) => seq[row]!),
        isTooOld: Uint8Array.from(followed, ({ isTooOld }) => Number(isTooOld)),
        arrivedEarlier: Float64Array.from(followed, ({ row, before }) => at[rows[before]!]! - at[row]!),
        sentEarlier: Float64Array.from(followed, ({ row, before }) => sentAt[rows[before]!]! - sentAt[row]!),
      },
    }),
  };
}

function createIdentityIndexes(count: number): Uint32Array {
  const rows = new Uint32Array(count);
  for (let row = 0; row < count; row++) rows[row] = row;
  return rows;
}

/**
 * Splits the heartbeats from one sender into one part for each of its incarnations.
 * @param getIncarnationEnd Returns the time at which an incarnation ends. Its arguments are the index of the
 * incarnation's last heartbeat, and the start of the next incarnation or else `until`.
 */
export function splitByIncarnation(
  link: Link,
  { at, seq, sentAt, starts, stalls, overtaken, pingDelays }: FreshHeartbeats,
  until: Ms,
  getIncarnationEnd: (last: number, end: Ms) => Ms = (_, end) => end,
): IncarnationHeartbeats[] {
  return starts.map((first, i) => {
    const next = starts[i + 1] ?? at.length;
    const end = Math.max(getIncarnationEnd(next - 1, next < at.length ? at[next]! : until), at[next - 1]!);
    const reordered = overtaken && sliceReorderedHeartbeats(overtaken, first, next);
    return {
      link,
      at: at.subarray(first, next),
      seq: seq.subarray(first, next),
      sentAt: sentAt.subarray(first, next),
      until: end,
      stalls:
        stalls.length === 0 ? stalls : stalls.filter((stall) => stall.until > at[first]! && stall.from < end),
      ...(reordered && { overtaken: reordered }),
      ...(pingDelays && { pingDelays: slicePingDelays(pingDelays, seq[first]!, seq[next - 1]!) }),
    };
  });
}

const getSplitCache = memoizeWeak((_: FreshHeartbeats) => new Map<Ms, readonly IncarnationHeartbeats[]>());

/** Splits a link's heartbeats once for all the detectors that replay them. */
export function splitOnce(link: Link, fresh: FreshHeartbeats, end: Ms): readonly IncarnationHeartbeats[] {
  const splits = getSplitCache(fresh);
  if (!splits.has(end)) splits.set(end, splitByIncarnation(link, fresh, end));
  return splits.get(end)!;
}

export type ReplayFactory = (detector: Detector, life: IncarnationHeartbeats) => Replay;

/**
 * Replays a detector on a link and returns the time spans in which it suspects the sender, from the first
 * heartbeat until `end`. Each restart of the sender gets a new detector.
 */
export function replaySuspicionSpans(
  link: Link,
  fresh: FreshHeartbeats,
  create: () => Detector,
  end: Ms,
  startReplay: ReplayFactory = (detector, life) => new Replay(detector, life),
  deadlines?: LinkDeadlines,
): TimeSpan[] {
  const suspicions: { from: Ms; until: Ms }[] = [];
  const tally = createReplayTotals(undefined, (from, until) => {
    const last = suspicions.at(-1);
    if (last?.until === from) last.until = until;
    else suspicions.push({ from, until });
  });
  for (const life of splitOnce(link, fresh, end)) {
    const detector = create();
    const replay = startReplay(detector, life);
    replay.replay(0, life.at.length, tally, deadlines);
    deadlines?.addLife({ life, detector, deadline: replay.deadline });
  }
  return suspicions;
}
