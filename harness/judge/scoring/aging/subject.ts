/** What the ageing of detectors and that of observers have in common. */
import type { DetectorDefinition } from '../../../base/detector.ts';
import type { Candidate } from '../../../base/model/candidate.ts';
import type { ScenarioChecks } from '../../../base/model/checks.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import type { CheckResult } from '../../../base/result/checks.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';

/** The age at which checks must still hold: over a day at 1 s. A judgement call. */
export const OLD_AGE_HEARTBEATS = 100_000;
/** A smaller change of the timeout is not judged. A judgement call. */
export const MIN_TIMEOUT_CHANGE = 0.02;

/** Scores trials with the detectors of `definition`, and judges the checks on those so far. */
export interface AgedTrialJudge {
  add(trial: RecordedTrial): void;
  listChecks(): CheckResult[];
}

export interface AgedSubject {
  readonly candidate: Candidate;
  readonly definition: DetectorDefinition;
  readonly checks: ScenarioChecks;
  readonly interval: Ms;
  readTrials(): Iterable<RecordedTrial>;
  createJudge(definition: DetectorDefinition): Promise<AgedTrialJudge>;
}

export type Direction = 'longer' | 'shorter';

export interface TimeoutChange {
  readonly young: Ms;
  readonly old: Ms;
}

export interface Aging {
  /** In heartbeats of one peer. */
  readonly age: number;
  /** Returns the largest changes of the timeout. Throws an `OldAgeFailure` if the old detector does not work. */
  screen(): Map<Direction, TimeoutChange> | Promise<Map<Direction, TimeoutChange>>;
  /**
   * Judges the checks for old detectors. A longer timeout shows in the first trials.
   * @param needsAll whether a shorter timeout is judged too, whose rate needs all trials
   */
  replayTrials(needsAll: boolean): Promise<Record<Direction, CheckResult[]>>;
}
