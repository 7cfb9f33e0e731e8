/** Builds the history of each peer in a trial, one incarnation at a time, for explaining incidents. */

import type { Detector } from '../../../base/detector.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import { getPatternIntervalOverride } from '../../../base/pattern-interval.ts';
import type { HeartbeatObstacle } from '../../../base/result/incident.ts';
import { hidesHeartbeats } from '../../../base/subject.ts';
import { derivePeriodicCheckPhase } from '../../../candidates/replay/drawn-context.ts';
import { type FreshHeartbeats, splitByIncarnation } from '../../../candidates/replay/fresh.ts';
import { buildLinkClocks } from '../../../trace/clocks.ts';
import { getTrialLookups } from '../../../trace/lookups.ts';
import type { TimeSpan } from '../../../trace/timeline.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import type { PeerIncarnationHistory } from './incident.ts';
import { computeObservedTime } from './observation.ts';
import { buildPairScoringInput, type ObserverPeerPair } from './pairs.ts';
import { repeatOpinions } from './recorded-deadlines.ts';
import { getActualScoredSpans } from './truth.ts';

/**
 * The history of one incarnation of a peer, with the context needed to replay it and to place it in its run
 * or trace.
 */
export interface ReplayablePeerHistory extends PeerIncarnationHistory {
  /** The zero-based trial index. Present only if the history comes from a run. */
  readonly trial?: number;
  /**
   * Converts a time in this history to the time since the start of the trace or run. For a run, the trials
   * are treated as if they had run one after another.
   */
  time(at: Ms): Ms;
  /**
   * How the gap after the peer's last heartbeat ended: the peer was heard again, the trace ended, or the peer
   * is still silent. `until` is measured from the start of the trace. Absent if the history comes from a run.
   */
  readonly after?: {
    readonly what: 'heard again' | 'recording ended' | 'silent now';
    readonly until: Ms;
    /** The arrival time of the peer's last heartbeat, if that heartbeat was not recorded. */
    readonly unrecorded?: Ms | undefined;
  };
  /**
   * The time at which `flatline watch` stopped expecting heartbeats from the peer, measured from the start of
   * the trace.
   */
  readonly forgotten?: Ms;
  /**
   * The gaps of this peer that `flatline watch` reported as false positives, but that its trace does not
   * contain completely. `byToday` is true if `watch` was already using the current configuration at that
   * time.
   */
  readonly told?: readonly (TimeSpan & { readonly byToday: boolean })[];
  /**
   * The pauses of `flatline watch`, which the times of this history leave out. Their own times are measured
   * from the start of the trace.
   */
  readonly watchPauses?: {
    readonly spans: readonly TimeSpan[];
    /** The parts of these pauses in which the peer's heartbeats are known to have been missing. */
    readonly silences: readonly { readonly at: Ms; readonly length: Ms }[];
  };
  /**
   * Returns whether a suspicion that begins at this time would be a false positive. In a run, the scoring
   * rules decide which suspicions count.
   */
  isScored(at: Ms): boolean;
  /**
   * Returns whether detectors were still warming up at this time. A suspicion during the warm-up is not
   * counted, but the user may still ask about it.
   */
  isEarly?(at: Ms): boolean;
  /**
   * For a detector that checks its deadline periodically: the offset of those checks on this link, as a
   * random fraction of the period.
   */
  readonly phase?: number;
  /** Set if the heartbeats are replies to pings. */
  readonly roundTrip?: true;
  /** Wraps a detector so that it sees the local clocks that the two nodes had. */
  adapt(detector: Detector): Detector;
}

/**
 * Returns one history for each incarnation of a pair's peer, annotated with the pauses and partitions that
 * really happened. The result is never empty.
 */
export function buildPeerHistories(trial: RecordedTrial, pair: ObserverPeerPair): ReplayablePeerHistory[] {
  const { plan, end } = trial;
  const { clocks } = getTrialLookups(trial);
  const { observation, fresh, truth } = pair;
  const { link } = observation;
  const view = buildPairScoringInput(trial, pair, getActualScoredSpans(trial));
  const { observedTime } = view.time ?? computeObservedTime(view);
  const crashes = truth.lives.filter(({ crashed }) => crashed).map(({ until }) => until);
  const disruptions = [
    ...truth.observerStalls.map((span): HeartbeatObstacle => ({ what: 'observer paused', ...span })),
    ...truth.senderStalls.map((span): HeartbeatObstacle => ({ what: 'peer paused', ...span })),
    ...truth.blocked.map((span): HeartbeatObstacle => ({ what: 'link cut', ...span })),
  ].sort((a, b) => a.from - b.from);
  const isUnheard = fresh.at.length === 0;
  const isImplied = isUnheard || hidesHeartbeats(plan.pattern);
  const ownInterval = getPatternIntervalOverride(plan.pattern);
  const heard = isUnheard ? createPlaceholderHeartbeat(observation.from) : fresh;
  return splitByIncarnation(link, heard, Math.min(end.end, observation.until)).map(
    (life): ReplayablePeerHistory => {
      const hasCrashed = crashes.some((crash) => crash >= life.at[0]! && crash <= life.until);
      return {
        ...life,
        trial: plan.trialIndex,
        phase: derivePeriodicCheckPhase(plan, link),
        ...(plan.scenario.heartbeat.roundTrip && { roundTrip: true }),
        met: disruptions,
        ...(isImplied && { isImplied }),
        ...(ownInterval !== undefined && { ownInterval }),
        ...(hasCrashed && { ending: 'gone' }),
        time: (at) => plan.trialIndex * plan.end + at,
        isScored: (from) => observedTime.some((span) => span.from < from && from < span.until),
        ...(plan.pattern?.kind === 'observer' && !plan.pattern.isReplayable
          ? { hasUnknownDeadlines: true, adapt: () => repeatOpinions(observation.opinions[0]!, life.at) }
          : { adapt: buildLinkClocks(clocks, link, plan.scenario.heartbeat) }),
      };
    },
  );
}

function createPlaceholderHeartbeat(time: Ms): FreshHeartbeats {
  const at = Float64Array.of(time);
  return { at, seq: Uint32Array.of(0), sentAt: at, starts: [0], stalls: [] };
}

/**
 * Returns the history of the latest incarnation that the observer had heard from at `time`, or the first
 * history if it had heard from none.
 */
export function findPeerHistoryAtTime(
  histories: readonly ReplayablePeerHistory[],
  time: Ms,
): ReplayablePeerHistory {
  return histories.findLast(({ at }) => at[0]! <= time) ?? histories[0]!;
}
