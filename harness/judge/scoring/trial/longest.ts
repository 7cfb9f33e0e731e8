/** Tracks a candidate's longest false positive, together with the heartbeats that preceded it. */
import { getWrappedDetector } from '../../../../detectors/wrappers/built-in.ts';
import type { DetectorDefinition } from '../../../base/detector.ts';
import type { Candidate } from '../../../base/model/candidate.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import type { Incident } from '../../../base/result/incident.ts';
import type { Row } from '../../../base/result/row.ts';
import { roundToMicroseconds } from '../../../base/util/units.ts';
import { isExternalProgram } from '../../../candidates/loading/kinds.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import { type CountedFalsePositive, listCountedFalsePositives } from './counted-false-positives.ts';
import { buildFalsePositiveIncident, replayPeerIncarnation } from './incident.ts';
import type { PairScore } from './observation.ts';
import { buildObserverPeerPair } from './pairs.ts';
import { buildPeerHistories, findPeerHistoryAtTime, type ReplayablePeerHistory } from './stories.ts';

/** The longest false positive of a trial, and the pair in which it occurred. */
export interface LongestFalsePositive extends CountedFalsePositive {
  /** The index of the observer–peer pair in the trial's observations. */
  readonly pair: number;
}

/**
 * Returns the longest false positive so far, after considering the false positives of one more observer–peer
 * pair.
 */
export function updateLongestFalsePositive(
  before: LongestFalsePositive | undefined,
  score: PairScore,
  pair: number,
): LongestFalsePositive | undefined {
  let longest = before;
  for (const falsePositive of listCountedFalsePositives(score))
    if (falsePositive.until - falsePositive.at > (longest ? longest.until - longest.at : 0))
      longest = { ...falsePositive, pair };
  return longest;
}

interface LongestParts {
  readonly lasted: Ms;
  readonly longest: Row['longest'];
}

/**
 * Tracks a candidate's longest false positive over all trials, with an explanation of it. Building the
 * explanation needs a replay, but that happens only for a new maximum, which is rare after the first trials.
 */
export class LongestFalsePositiveTally {
  readonly #candidate: Candidate;
  readonly #definition: DetectorDefinition;
  #lasted: Ms = 0;
  longest: Row['longest'];

  constructor(candidate: Candidate, definition: DetectorDefinition) {
    this.#candidate = candidate;
    this.#definition = definition;
  }

  add(trial: RecordedTrial, falsePositive: LongestFalsePositive | undefined): void {
    // Detectors that run as external programs are skipped, because replaying them would take too long.
    if (
      !falsePositive ||
      falsePositive.until - falsePositive.at <= this.#lasted ||
      isExternalProgram(this.#candidate.file)
    )
      return;
    this.#lasted = falsePositive.until - falsePositive.at;
    const history = findPeerHistoryAtTime(
      buildPeerHistories(trial, buildObserverPeerPair(trial, trial.observations[falsePositive.pair]!)),
      falsePositive.at,
    );
    this.longest = {
      trial: trial.plan.trialIndex,
      lasted: roundToMicroseconds(this.#lasted),
      incident: this.#incident(history, falsePositive, trial.plan.scenario.heartbeat.interval),
    };
  }

  get parts(): LongestParts {
    return { lasted: this.#lasted, longest: this.longest };
  }

  /** Merges in the state of a tally that covers later trials. */
  join({ lasted, longest }: LongestParts): void {
    if (lasted > this.#lasted) {
      this.#lasted = lasted;
      this.longest = longest ?? this.longest;
    }
  }

  /** A holder gives up before its observer suspects it, unless it was paused. */
  #findHolderThatGaveUp(
    { met = [] }: ReplayablePeerHistory,
    { at }: LongestFalsePositive,
    lastArrival: Ms,
  ): Candidate['holder'] {
    const { holder } = this.#candidate;
    const wasPaused = met.some(
      ({ what, from, until }) => what === 'peer paused' && from < at && until > lastArrival,
    );
    return wasPaused && !holder?.isFinal ? undefined : holder;
  }

  #incident(history: ReplayablePeerHistory, falsePositive: LongestFalsePositive, interval: Ms): Incident {
    if (history.isImplied)
      return buildFalsePositiveIncident(history, { deadlines: history.at }, falsePositive, interval);
    const row = history.at.findLastIndex((arrival) => arrival <= falsePositive.at);
    const ofHolder = this.#findHolderThatGaveUp(history, falsePositive, history.at[row] ?? 0);
    const definition = ofHolder ? getWrappedDetector(ofHolder.detector) : this.#definition;
    const detector = definition.create((ofHolder ?? this.#candidate).params, {
      interval,
      roundTrip: history.roundTrip,
      ...(history.phase !== undefined && { phase: history.phase }),
    });
    const judged = replayPeerIncarnation(truncateHistory(history, row + 2), history.adapt(detector));
    return buildFalsePositiveIncident(history, judged, falsePositive, interval);
  }
}

/**
 * Keeps only the first `rows` heartbeats. Later heartbeats do not affect the incident and could take long to
 * replay.
 */
function truncateHistory(history: ReplayablePeerHistory, rows: number): ReplayablePeerHistory {
  const { at, seq, sentAt } = history;
  return {
    ...history,
    at: at.subarray(0, rows),
    seq: seq.subarray(0, rows),
    sentAt: sentAt.subarray(0, rows),
  };
}
