/** What happened to each peer in a trial of a run, one life after the other. */
import type { Detector } from '../../base/detector.ts';
import type { Ms } from '../../base/model.ts';
import { ownIntervalOf } from '../../base/pattern-interval.ts';
import type { Met } from '../../base/result.ts';
import { clockOf, onClocks } from '../../trace/clocks.ts';
import { lookups } from '../../trace/lookups.ts';
import type { Span } from '../../trace/timeline.ts';
import type { RecordedTrial } from '../../trace/trace.ts';
import { type Fresh, livesIn } from '../candidates/fresh.ts';
import { checkPhase } from '../candidates/monitor.ts';
import type { LifeStory } from './incident.ts';
import { observedTimeOf } from './observation.ts';
import { type Pair, viewOf } from './pairs.ts';
import { scoredSpans } from './truth.ts';

export interface PeerStory extends LifeStory {
  /** In a run, from 0. */
  readonly trial?: number;
  /** Since the start of the recording or run, if all trials followed one another. */
  time(at: Ms): Ms;
  /** What ended the silence after the last heartbeat, and when, as `time` gives it. Absent in a run. */
  readonly after?: {
    readonly what: 'heard again' | 'recording ended' | 'silent now';
    readonly until: Ms;
    /** When its last heartbeat came, if that was not recorded. */
    readonly unrecorded?: Ms | undefined;
  };
  /** When a watch stopped expecting heartbeats after its last one, as `time` gives it. */
  readonly forgotten?: Ms;
  /** Of all lives of the peer: silences that a watch told of as false positives, but did not record completely, and whether it had today's setting. */
  readonly told?: readonly (Span & { readonly byToday: boolean })[];
  /** Whether a suspicion that begins then would be wrong. In a run, scoring decides which ones count. */
  isScored(at: Ms): boolean;
  /** Whether detectors still learned then, so that a suspicion does not count, although people may ask about it. */
  isEarly?(at: Ms): boolean;
  /** Of periodic checks, as drawn for the link. */
  readonly phase?: number;
  /** With the clocks that the nodes had. */
  adapt(detector: Detector): Detector;
}

/** Of one observer and one of its peers. In a run, flatline knows what really happened. Never empty. */
export function storiesOf(trial: RecordedTrial, pair: Pair): PeerStory[] {
  const { plan, end } = trial;
  const { clocks } = lookups(trial);
  const { observation, fresh, truth } = pair;
  const { link } = observation;
  const view = viewOf(trial, pair, scoredSpans(trial));
  const { observedTime } = view.time ?? observedTimeOf(view);
  const crashes = truth.lives.filter(({ crashed }) => crashed).map(({ until }) => until);
  const met = [
    ...truth.observerStalls.map((one): Met => ({ what: 'observer paused', ...one })),
    ...truth.senderStalls.map((one): Met => ({ what: 'peer paused', ...one })),
    ...truth.blocked.map((one): Met => ({ what: 'link cut', ...one })),
  ].sort((a, b) => a.from - b.from);
  const isUnheard = fresh.at.length === 0;
  const isImplied = isUnheard || plan.pattern?.counts !== undefined;
  const ownInterval = ownIntervalOf(plan.pattern);
  const heard = isUnheard ? oneHeartbeatAt(observation.from) : fresh;
  return livesIn(link, heard, Math.min(end.end, observation.until)).map((life): PeerStory => {
    const hasCrashed = crashes.some((crash) => crash >= life.at[0]! && crash <= life.until);
    return {
      ...life,
      trial: plan.trialIndex,
      phase: checkPhase(plan, link),
      met,
      ...(isImplied && { isImplied }),
      ...(ownInterval !== undefined && { ownInterval }),
      ...(hasCrashed && { ending: 'gone' }),
      time: (own) => plan.trialIndex * plan.end + own,
      isScored: (from) => observedTime.some((span) => span.from < from && from < span.until),
      adapt: (detector) =>
        clocks.length === 0
          ? detector
          : onClocks(detector, clockOf(clocks, link.to), clockOf(clocks, link.from)),
    };
  });
}

function oneHeartbeatAt(time: Ms): Fresh {
  const at = Float64Array.of(time);
  return { at, seq: Uint32Array.of(0), sentAt: at, starts: [0], stalls: [] };
}

/** The life that the observer had last heard of at that time, or else the first one. */
export function storyAt(stories: readonly PeerStory[], time: Ms): PeerStory {
  return stories.findLast(({ at }) => at[0]! <= time) ?? stories[0]!;
}
