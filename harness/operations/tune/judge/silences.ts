/** Finds the periods of a trace in which no heartbeat arrived although the sender was up. */

import type { Ms } from '../../../base/model/cluster.ts';
import {
  findExcusedRows,
  isRowInRanges,
  iterateHeartbeatChunks,
} from '../../../judge/scoring/margins/heartbeats.ts';
import type { DecisionOption } from '../../../judge/tuning/decision.ts';
import type { ReplayInput } from '../../../judge/tuning/replay-input.ts';
import type { DecidingGap, KeepOrChangeDecision, Silence } from '../../../judge/tuning/result.ts';
import { toWallClockTime } from '../../../trace/one-recording.ts';

const MIN_LISTED_INTERVALS = 2;
/** A gap can decide an answer alone if it is over this many times as long as all others. A judgement call. */
const MIN_DECIDING_RATIO = 2;

/** Returns the scored gaps that last more than two heartbeat intervals, longest first. */
export function listSilencesLongestFirst({ lives, window, interval }: ReplayInput): Silence[] {
  const silences: Silence[] = [];
  for (const life of lives) {
    const excused = findExcusedRows(life);
    for (const { first, count, at } of iterateHeartbeatChunks(life)) {
      for (let i = Math.max(0, window.leadIn + window.warmup - first); i < count; i++) {
        const length = (i + 1 < at.length ? at[i + 1]! : life.until) - at[i]!;
        if (length <= MIN_LISTED_INTERVALS * interval || isRowInRanges(excused, first + i)) continue;
        const from = life.start + (life.skipped ?? 0) + toWallClockTime(life.clock ?? [], at[i]!);
        silences.push({ at: from, length, node: life.link.from });
      }
    }
  }
  return silences.sort((a, b) => b.length - a.length);
}

/**
 * Returns the gap that decides a change, a guess or the lack of an answer. Gaps that overlap in time are one.
 * @param silences longest first
 */
export function findDecidingGap(
  silences: readonly Silence[],
  interval: Ms,
  {
    decision,
    answer,
  }: { readonly decision: KeepOrChangeDecision; readonly answer: DecisionOption | undefined },
): { decidingGap?: DecidingGap } {
  const [longest] = silences;
  if (!longest || decision === 'keep') return {};
  // An answer that is faster than the gap had a false positive in it, which the targets allowed.
  if (answer && (answer.changed === 0 || answer.slowest < longest.length / MIN_DECIDING_RATIO)) return {};
  const next = silences.find(
    ({ at, length }) => at >= longest.at + longest.length || at + length <= longest.at,
  );
  const others = next?.length ?? MIN_LISTED_INTERVALS * interval;
  return longest.length > MIN_DECIDING_RATIO * others ? { decidingGap: { ...longest, others } } : {};
}
