/**
 * Assumes crashes throughout the observed time, for the rows and curves of a run, for `--fit` and for the search
 * of `tune`. Had a sender crashed, the heartbeats that it had sent would have set its last deadline. So one
 * trial stands for thousands of crashes, which meet every state of the network.
 */

import type { Ms } from '../../../base/model/cluster.ts';
import { getOwnTrialIndex } from '../../../base/model/parts.ts';
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import { sumBy, upperBound } from '../../../base/stats/arrays.ts';
import { memoizeWeak } from '../../../base/stats/memoize.ts';
import { GOLDEN_RATIO_CONJUGATE, Rng } from '../../../base/stats/random.ts';
import type { InFlightHeartbeat } from '../../../candidates/replay/in-flight.ts';
import { sliceReorderedHeartbeats } from '../../../candidates/replay/reordered.ts';
import { getDeparture } from '../../../trace/ping-delays.ts';
import { type TimeSpan, totalSpanDuration } from '../../../trace/timeline.ts';
import {
  HeartbeatSlidingWindow,
  type ReplayableSenderLife,
  viewAsReplayableLife,
} from '../margins/heartbeats.ts';
import { groupOvertakenByBase } from '../margins/overtaken.ts';
import type { PairScoringContext } from '../trial/observation.ts';

/** Knows the mean to 0.5% of an interval, and puts 160 crashes beyond the p99. */
export const CRASHES_PER_RUN: number = 16_384;
/** With these two, a long run has up to four times as many, which take 0.5 MB for each configuration. */
const MIN_CRASHES_PER_TRIAL = 32;
const MAX_TRIALS = 2048;

export interface AssumedCrash {
  readonly at: Ms;
  /** The index of the last heartbeat before the crash that arrived in order. */
  readonly row: number;
  /** Set if a later heartbeat was sent before the crash. Nothing would then have overtaken it. */
  readonly inFlight: InFlightHeartbeat | undefined;
}

/** Returns the times of the assumed crashes on each link of a trial. They are the same for all detectors. */
export function drawTrialCrashTimes(plan: TrialPlan, views: readonly PairScoringContext[]): Ms[][] {
  if (getOwnTrialIndex(plan) >= MAX_TRIALS) return views.map(() => []);
  const count = Math.max(MIN_CRASHES_PER_TRIAL, CRASHES_PER_RUN / plan.scenario.trials);
  const observedTime = sumBy(views, ({ time }) => totalSpanDuration(time!.observedTime));
  const random = new Rng(plan.seed, plan.repetition ?? plan.trialIndex, 'assumed crashes');
  return views.map(({ time, interval }) =>
    time!.observedTime.flatMap((span) => drawCrashTimes(span, observedTime / count, interval, random)),
  );
}

/**
 * Draws times that are spread evenly over a span, and over the period of the heartbeat. The result is sorted.
 * @param spacing the mean time from one crash to the next
 */
export function drawCrashTimes({ from, until }: TimeSpan, spacing: Ms, interval: Ms, random: Rng): Ms[] {
  const times: Ms[] = [];
  let phase = random.float();
  for (let start = 0; from + start < until; start += spacing) {
    const period = Math.floor((start + random.float() * spacing) / interval);
    phase = (phase + GOLDEN_RATIO_CONJUGATE) % 1;
    const time = from + (period + phase) * interval;
    if (time < until) times.push(time);
  }
  return times.sort((a, b) => a - b);
}

/** Returns for each heartbeat when it or a newer one first left the sender. Pings can be answered out of order. */
function listDepartures(rows: HeartbeatSlidingWindow): Float64Array {
  if (!rows.pingDelays) return rows.sentAt;
  const departures = new Float64Array(rows.sentAt.length);
  for (let row = departures.length - 1; row >= 0; row--)
    departures[row] = Math.min(getDeparture(rows, row), departures[row + 1] ?? Infinity);
  return departures;
}

const getOvertakenByBase = memoizeWeak(groupOvertakenByBase);

/**
 * Finds the last heartbeats before each crash. Leaves out a crash that precedes them all.
 * @param rows the heartbeats of `life` among which to look
 */
export function placeCrashes(
  life: ReplayableSenderLife,
  rows: HeartbeatSlidingWindow,
  times: readonly Ms[],
): AssumedCrash[] {
  const byBase = life.overtaken && getOvertakenByBase(life);
  const departures = listDepartures(rows);
  const crashes: AssumedCrash[] = [];
  for (const at of times) {
    const index = upperBound(departures, at) - 1;
    if (index < 0) continue;
    const row = rows.first + index;
    const inFlight = byBase
      ?.get(row)
      ?.findLast(({ sentAfter }) => getDeparture(rows, index) + sentAfter <= at);
    crashes.push({ at, row, inFlight });
  }
  return crashes;
}

/** Places those crashes of a link that fall into one incarnation of its sender. */
export function placeCrashesInLife(life: ReplayableSenderLife, times: readonly Ms[]): AssumedCrash[] {
  const rows = new HeartbeatSlidingWindow(life).moveTo(0, life.heartbeats.count);
  return placeCrashes(
    life,
    rows,
    times.filter((time) => time < life.until),
  );
}

/**
 * Returns the last heartbeats that would have arrived if the crash had been real. A detector cannot be copied,
 * so a new one replays them.
 * @param memory the number of earlier heartbeats from which that detector learns
 */
export function cutLifeAtCrash(
  life: ReplayableSenderLife,
  { row, inFlight }: AssumedCrash,
  memory: number,
): ReplayableSenderLife {
  const first = Math.max(0, row - memory);
  const earlier = new HeartbeatSlidingWindow(life).moveTo(first, row);
  const late: InFlightHeartbeat[] = [];
  for (let heartbeat = inFlight; heartbeat; heartbeat = heartbeat.previous) late.unshift(heartbeat);
  const base = row - first;
  const count = base + 1 + late.length;
  const at = new Float64Array(count);
  const seq = new Uint32Array(count);
  const sentAt = new Float64Array(count);
  at.set(earlier.at);
  seq.set(earlier.seq);
  sentAt.set(earlier.sentAt);
  for (const [i, heartbeat] of late.entries()) {
    at[base + 1 + i] = at[base]! + heartbeat.arrivedAfter;
    seq[base + 1 + i] = heartbeat.seq;
    sentAt[base + 1 + i] = sentAt[base]! + heartbeat.stampedAfter;
  }
  const overtaken = life.overtaken && sliceReorderedHeartbeats(life.overtaken, first, row + 1);
  return viewAsReplayableLife({
    link: life.link,
    at,
    seq,
    sentAt,
    until: Number.MAX_VALUE,
    stalls: life.stalls.filter(({ until }) => until > at[0]!),
    ...(overtaken && { overtaken }),
  });
}
