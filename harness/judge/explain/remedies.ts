/**
 * Replays a silence with alternative configurations, and picks the configuration that would have handled it
 * better.
 */

import type { Ms } from '../../base/model/cluster.ts';
import type { HeartbeatObstacle } from '../../base/result/incident.ts';
import { type ReplayedDeadlinesAndSuspicions, replayPeerIncarnation } from '../scoring/trial/incident.ts';
import type { WatchedConfiguration } from '../tuning/neighbours.ts';
import { SILENCE_MARGIN } from '../tuning/silence-margin.ts';
import { type ConfigurationReplayTotals, type EventToExplain, SLOW_DETECTION_FACTOR } from './search.ts';
import { sumSilenceDuringWatchPauses } from './watch-pauses.ts';

/** How one configuration would have handled the explained event. */
export interface ConfigurationOutcome extends ConfigurationReplayTotals {
  /** A short name for tables, as in `5s` or `pauseGuard 1s`. */
  readonly name: string;
  readonly isToday: boolean;
  /**
   * How the configuration would have handled the gap. `noticed` means that it would have detected the crash
   * after `wait`. `just avoided` means that a slightly longer gap would have caused a suspicion.
   */
  readonly outcome: 'suspected' | 'just avoided' | 'avoided' | 'noticed';
  /** The timeout that applied to this silence, or 0 if the peer was already suspected. */
  readonly wait: Ms;
}

/** Replays the whole silence of an event with one configuration, including pauses of the watch within it. */
export function replayEventWithConfiguration(
  event: EventToExplain,
  setting: WatchedConfiguration,
  totals: ConfigurationReplayTotals,
): ConfigurationOutcome {
  const { kind, story, row } = event;
  const { name, isToday } = setting;
  const judge = (factor: number): ReplayedDeadlinesAndSuspicions =>
    replayPeerIncarnation(stretchSilence(event, factor), story.adapt(setting.create(undefined, story)));
  const judged = judge(1);
  const wait = Math.max(0, judged.deadlines[row]! - story.at[row]!);
  const suspects = ({ suspicions }: ReplayedDeadlinesAndSuspicions): boolean =>
    suspicions.some(({ until }) => until > story.at[row]!);
  const subtracted = sumSilenceDuringWatchPauses(event);
  const wholeFactor = subtracted > 0 ? 1 + subtracted / (story.at[row + 1]! - story.at[row]!) : 1;
  const isSuspected = suspects(subtracted > 0 ? judge(wholeFactor) : judged);
  const outcome =
    kind === 'slow detection' || kind === 'detection'
      ? 'noticed'
      : isSuspected
        ? 'suspected'
        : suspects(judge(wholeFactor * SILENCE_MARGIN))
          ? 'just avoided'
          : 'avoided';
  // The totals come from a replay without the pauses, which lacks this false positive.
  const isUncounted = outcome === 'suspected' && !suspects(judged) && story.isScored(event.from);
  const falsePositives = totals.falsePositives + (isUncounted ? 1 : 0);
  return { name, isToday, ...totals, falsePositives, outcome, wait };
}

/**
 * Returns the peer's heartbeats up to the end of the explained gap, with that gap made `factor` times as
 * long.
 */
function stretchSilence({ story, row }: EventToExplain, factor: number) {
  const { at, seq, sentAt, stalls, until, link } = story;
  const from = at[row]!;
  const stretch = (time: Ms): Ms => (time > from ? from + factor * (time - from) : time);
  const next = row + 1 < at.length ? at[row + 1]! : until;
  const rows = Math.min(at.length, row + 2);
  return {
    link,
    seq: seq.subarray(0, rows),
    sentAt: sentAt.subarray(0, rows),
    at: at.subarray(0, rows).map(stretch),
    until: stretch(next),
    stalls: stalls
      .filter((stall: Pick<HeartbeatObstacle, 'from'>) => stall.from < next)
      .map((stall) => ({ from: stretch(stall.from), until: stretch(stall.until) })),
  };
}

/**
 * Returns the fastest configuration that would have prevented the incident without more false positives than
 * the current configuration. Returns undefined if there is none, or if there is nothing to prevent. A
 * persistent suspicion has no remedy, because a longer timeout only makes it rarer.
 */
export function chooseRemedy(
  kind: EventToExplain['kind'],
  outcomes: readonly ConfigurationOutcome[],
): ConfigurationOutcome | undefined {
  const current = outcomes.find(({ isToday }) => isToday)!;
  if (current.persistent) return undefined;
  const helps = ({ outcome, wait }: ConfigurationOutcome): boolean =>
    kind === 'false positive'
      ? outcome === 'avoided'
      : kind === 'slow detection' && wait < current.wait / SLOW_DETECTION_FACTOR;
  return outcomes
    .filter(
      (alternative) =>
        helps(alternative) &&
        !alternative.isToday &&
        !alternative.persistent &&
        alternative.falsePositives <= current.falsePositives,
    )
    .sort((a, b) => a.allowed - b.allowed || a.falsePositives - b.falsePositives)[0];
}
