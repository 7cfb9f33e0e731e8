/** Estimates how long the rest of a fit will take. */
import type { Candidate } from '../../base/model/candidate.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { findMax, sum } from '../../base/stats/arrays.ts';
import type { SearchStatus } from '../../judge/tuning/search/progress.ts';
import { TYPICAL_REPLAYS } from './slow-detectors.ts';

/**
 * The search of a fast detector costs about this share of simulating the tuning trials, for each free parameter.
 * Measured.
 */
const SEARCH_WORK_PER_PARAMETER = 0.15;
/** The time that was expected of a search counts as much as this fraction of the search itself. A judgement call. */
const EXPECTATION_WEIGHT = 0.25;
/** Before this share of the trials, the time that threads need to start would dominate the estimate. */
const MIN_RECORDED_SHARE = 0.05;

/** Follows the search for one detector at one budget. */
export class DetectorFitProgress {
  status: SearchStatus | undefined;
  isDone = false;
  readonly #simulatedWork: number;
  readonly #replayWork: Ms;
  readonly #readClock: () => Ms;
  #start: Ms | undefined;

  /**
   * @param heartbeats those of the tuning trials
   * @param heartbeatTime the time that a user's detector takes for one heartbeat, or 0
   */
  constructor(
    { params, writtenParams = {} }: Candidate,
    heartbeats: number,
    heartbeatTime: Ms,
    readClock: () => Ms,
  ) {
    const free = Object.keys(params).filter((name) => params[name] !== undefined && !(name in writtenParams));
    this.#simulatedWork = SEARCH_WORK_PER_PARAMETER * free.length * heartbeats;
    this.#replayWork = TYPICAL_REPLAYS * heartbeats * heartbeatTime;
    this.#readClock = readClock;
  }

  readonly update = (status: SearchStatus): void => {
    this.#start ??= this.#readClock();
    this.status = status;
  };

  /** Is positive if this search should take longer than the other. */
  compareWork(other: DetectorFitProgress): number {
    return this.#replayWork - other.#replayWork || this.#simulatedWork - other.#simulatedWork;
  }

  /** @param simulationTime the time that one thread takes to simulate a heartbeat */
  estimateRemaining(simulationTime: Ms): Ms {
    if (this.isDone) return 0;
    const expected = this.#simulatedWork * simulationTime + this.#replayWork;
    const elapsed = this.#start === undefined ? 0 : this.#readClock() - this.#start;
    const fraction = this.status?.fraction ?? 0;
    return ((1 - fraction) * (EXPECTATION_WEIGHT * expected + elapsed)) / (EXPECTATION_WEIGHT + fraction);
  }
}

export class FitProgress {
  readonly #plannedHeartbeats: number;
  readonly #searches: readonly DetectorFitProgress[];
  readonly #jobs: number;
  readonly #readClock: () => Ms;
  #recordedHeartbeats = 0;
  #recordingTime: Ms = 0;
  #lastRecorded: Ms = 0;

  constructor(
    plannedHeartbeats: number,
    searches: readonly DetectorFitProgress[],
    jobs: number,
    readClock: () => Ms,
  ) {
    this.#plannedHeartbeats = plannedHeartbeats;
    this.#searches = searches;
    this.#jobs = jobs;
    this.#readClock = readClock;
  }

  /** Call this before the trials of each group are recorded. */
  beginRecording(): void {
    this.#lastRecorded = this.#readClock();
  }

  readonly addRecorded = (heartbeats: number): void => {
    const now = this.#readClock();
    this.#recordedHeartbeats += heartbeats;
    this.#recordingTime += now - this.#lastRecorded;
    this.#lastRecorded = now;
  };

  /** Returns undefined while it is too early to tell. */
  estimateRemaining(): Ms | undefined {
    if (this.#recordedHeartbeats < MIN_RECORDED_SHARE * this.#plannedHeartbeats) return undefined;
    const pace = this.#recordingTime / this.#recordedHeartbeats;
    const searches = this.#searches.map((search) => search.estimateRemaining(pace * this.#jobs));
    const recording = pace * Math.max(0, this.#plannedHeartbeats - this.#recordedHeartbeats);
    // A search runs in one thread.
    return recording + findMax([sum(searches) / this.#jobs, ...searches]);
  }
}
