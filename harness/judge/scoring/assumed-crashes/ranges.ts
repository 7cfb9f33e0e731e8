/** Adds assumed crashes to the heartbeats on which curves and searches replay many settings at once. */

import type { Ms } from '../../../base/model/cluster.ts';
import { Rng } from '../../../base/stats/random.ts';
import { getDeparture } from '../../../trace/ping-delays.ts';
import { HeartbeatSlidingWindow } from '../margins/heartbeats.ts';
import {
  countTuningHeartbeats,
  filterRecordingByVariant,
  type HeartbeatRange,
  type TuningCrash,
  type TuningRecording,
} from '../margins/recording.ts';
import { HEARTBEATS_UNTIL_SETTLED } from '../trial/settling.ts';
import { type AssumedCrash, cutLifeAtCrash, drawCrashTimes, placeCrashes } from './draw.ts';

/** Puts about 50 crashes beyond the p99. A judgement call. */
export const CRASHES_FOR_QUANTILES = 5000;

/** Adds about `total` crashes to a recording, which are spread evenly over its observed time. */
export function withAssumedCrashes(
  recording: TuningRecording,
  total: number = CRASHES_FOR_QUANTILES,
): TuningRecording {
  const { interval, scenarios } = recording;
  const spacing = (interval * countTuningHeartbeats(filterRecordingByVariant(recording, undefined))) / total;
  const random = new Rng(0, 'assumed crashes');
  const cutLives: HeartbeatRange[] = [];
  const addCrashes = (range: HeartbeatRange): HeartbeatRange => {
    if (scenarios[range.scenario]!.variant || range.observed.length === 0) return range;
    const rows = new HeartbeatSlidingWindow(range.life).moveTo(range.from, range.to);
    const span = { from: getDeparture(rows, 0), until: getDeparture(rows, rows.at.length - 1) };
    const isObserved = (arrival: Ms): boolean =>
      range.observed.some(({ from, until }) => from <= arrival && arrival < until);
    const crashes = placeCrashes(range.life, rows, drawCrashTimes(span, spacing, interval, random));
    const [whole, ...cut] = addCrashesToRange(
      range,
      crashes.filter(({ row }) => isObserved(rows.at[row - range.from]!)),
    );
    for (const life of cut) cutLives.push(life);
    return whole;
  };
  const rounds = recording.rounds.map((round) => round.map(addCrashes));
  // The ranges of one life follow each other across rounds, so only the end has room for other lives.
  return {
    ...recording,
    rounds: rounds.map((round, i) => (i < rounds.length - 1 ? round : round.concat(cutLives))),
  };
}

/** Returns the range with the crashes, and a range of its own for each crash with heartbeats in flight. */
export function addCrashesToRange(
  range: HeartbeatRange,
  crashes: readonly AssumedCrash[],
): [HeartbeatRange, ...HeartbeatRange[]] {
  const { inOrder = [], withInFlight = [] } = Object.groupBy(crashes, ({ inFlight }) =>
    inFlight ? 'withInFlight' : 'inOrder',
  );
  const added = inOrder.map(({ row, at }) => toTuningCrash(row, at));
  const cutLives = withInFlight.map((crash): HeartbeatRange => {
    const life = cutLifeAtCrash(range.life, crash, HEARTBEATS_UNTIL_SETTLED);
    const { count } = life.heartbeats;
    const crashes = [toTuningCrash(count - 1, crash.at)];
    return { ...range, life, from: 0, to: count, observed: [], longestGaps: [], crashes };
  });
  return [{ ...range, crashes: [...added, ...range.crashes].sort((a, b) => a.row - b.row) }, ...cutLives];
}

function toTuningCrash(row: number, at: Ms): TuningCrash {
  return { row, at, horizon: Number.MAX_VALUE, isAssumed: true };
}
