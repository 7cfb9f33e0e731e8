/** Finds when each detector would have detected the assumed crashes of a trial. */
import type { Detector, DetectorDefinition } from '../../../base/detector.ts';
import type { Candidate } from '../../../base/model/candidate.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import { lowerBound, partitionPoint } from '../../../base/stats/arrays.ts';
import { findBlockOfRun } from '../../../base/stats/block-means.ts';
import { isExternalProgram } from '../../../candidates/loading/kinds.ts';
import { createLinkDetectorFactory, findObserverPauses } from '../../../candidates/replay/opinions.ts';
import { createReplayTotals, Replay } from '../../../candidates/replay/replay.ts';
import { countsAsDetection } from '../../../candidates/traits/timeout.ts';
import type { OpinionTimeline } from '../../../trace/timeline.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import { HeartbeatSlidingWindow, type ReplayableSenderLife } from '../margins/heartbeats.ts';
import { listReplayableLives } from '../margins/trial-ranges.ts';
import type { ObserverPeerPair } from '../trial/pairs.ts';
import { findLeadIn, PROGRAM_LEAD_IN_HEARTBEATS } from '../trial/settling.ts';
import { findResumeTime } from '../trial/short-crashes.ts';
import { type AssumedCrash, cutLifeAtCrash, placeCrashesInLife } from './draw.ts';

/** What one detector did on a link. */
interface ReplayedDetector {
  readonly candidate: Candidate;
  readonly definition: DetectorDefinition;
  /** The deadline after each of `rows`. */
  readonly deadlines: readonly Ms[];
  readonly opinion: OpinionTimeline;
}

/** The assumed crashes of one link in one trial. */
export class LinkCrashes {
  /** For each crash, the last fresh heartbeat before it. */
  readonly rows: number[] = [];
  /** For each crash, its block of time. */
  readonly blocks: number[] = [];
  readonly #crashes: { readonly life: number; readonly crash: AssumedCrash; readonly arrival: Ms }[] = [];
  readonly #trial: RecordedTrial;
  readonly #pair: ObserverPeerPair;

  constructor(trial: RecordedTrial, pair: ObserverPeerPair, times: readonly Ms[]) {
    this.#trial = trial;
    this.#pair = pair;
    const { scenario, end, repetition, trialIndex } = trial.plan;
    const { starts, at } = pair.fresh;
    for (const [life, heartbeats] of listReplayableLives(trial, pair).entries()) {
      for (const crash of placeCrashesInLife(heartbeats, times)) {
        const row = starts[life]! + crash.row;
        const fraction = (crash.at - scenario.warmup) / (end - scenario.warmup);
        this.rows.push(row);
        this.blocks.push(findBlockOfRun(repetition ?? trialIndex, scenario.trials, fraction));
        this.#crashes.push({ life, crash, arrival: at[row]! });
      }
    }
  }

  /** Returns the detection time of each crash, or Infinity if the timeout is beyond the ceiling. */
  detect({ candidate, definition, deadlines, opinion }: ReplayedDetector): Ms[] {
    const trial = this.#trial;
    const { link } = this.#pair.observation;
    const { stalls } = this.#pair.fresh;
    const pauses = findObserverPauses(trial, link);
    const create = createLinkDetectorFactory(trial, link, definition, candidate.params);
    const mayPostpone = stalls.length > 0 && create().stalled !== undefined;
    const memory = isExternalProgram(candidate.file)
      ? PROGRAM_LEAD_IN_HEARTBEATS
      : findLeadIn(definition, candidate.params);
    let lives: readonly ReplayableSenderLife[] | undefined;
    return this.#crashes.map(({ life, crash, arrival }, i) => {
      let deadline = deadlines[i]!;
      let lastArrival = arrival;
      // The recorded deadline knows neither overtaken heartbeats, nor pauses after the next heartbeat.
      const nextStall = stalls[partitionPoint(stalls.length, (k) => stalls[k]!.until <= arrival)];
      if (crash.inFlight || (mayPostpone && nextStall && nextStall.from < deadline)) {
        lives ??= listReplayableLives(trial, this.#pair);
        deadline = replayToLastSuspicion(cutLifeAtCrash(lives[life]!, crash, memory), create());
        lastArrival += crash.inFlight?.arrivedAfter ?? 0;
      }
      const wait = deadline - Math.max(crash.at, lastArrival);
      if (wait > 0 && !countsAsDetection(wait, candidate, trial.plan.scenario.heartbeat.interval))
        return Infinity;
      // A heartbeat that arrives after its own deadline restores no trust.
      const detectedAt =
        deadline > arrival ? findResumeTime(deadline, pauses) : findSuspicionStart(opinion, arrival);
      return Math.max(0, detectedAt - crash.at);
    });
  }
}

/** Returns when the suspicion begins that no heartbeat ends. */
function replayToLastSuspicion(life: ReplayableSenderLife, detector: Detector): Ms {
  const { count } = life.heartbeats;
  let latest = { from: Infinity, until: -Infinity };
  const totals = createReplayTotals(undefined, (from, until) => {
    latest = { from: from === latest.until ? latest.from : from, until };
  });
  new Replay(detector, new HeartbeatSlidingWindow(life).moveTo(0, count)).replay(0, count, totals);
  return latest.until === life.until ? latest.from : Infinity;
}

/** Returns the start of the suspicion that was in progress just before `time`, or else `time`. */
function findSuspicionStart(opinion: OpinionTimeline, time: Ms): Ms {
  const flips = lowerBound(opinion.flips, time);
  return opinion.opinionAfter(flips) === 'trust' ? time : (opinion.flips[flips - 1] ?? 0);
}
