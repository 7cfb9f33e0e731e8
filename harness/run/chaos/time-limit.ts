/** Decides how many trials of a timed search still fit into its time. */
import type { Ms } from '../../base/model/cluster.ts';
import type { TimedSearchPlan } from '../../base/model/planned-scenario.ts';
import type { TrialTimeLimit } from '../cluster/trials.ts';

/** Cores are idle at the end of each batch, and a long batch can overrun the time. A judgement call. */
const BATCH_TIME_MS: Ms = 5000;
/** The first trials are no guide to the speed of later ones, so batches grow by at most this factor. */
const MAX_GROWTH = 4;

export class SearchTimeLimit implements TrialTimeLimit {
  /** The number of trials that were allowed to start. Unless the run is stopped, they are whole repetitions. */
  admitted = 0;
  readonly #plan: Omit<TimedSearchPlan, 'withRepetitions'>;
  readonly #now: () => Ms;
  #start: Ms | undefined;
  #isEnded = false;
  #batch = { start: 0, size: 0 };

  constructor(plan: Omit<TimedSearchPlan, 'withRepetitions'>, now: () => Ms) {
    this.#plan = plan;
    this.#now = now;
  }

  /** The real time since the first trial started. */
  get elapsed(): Ms {
    return this.#start === undefined ? 0 : this.#now() - this.#start;
  }

  /** Admits no further batch. */
  end(): void {
    this.#isEnded = true;
  }

  admit(completed: number, wanted: number): number {
    if (this.#isEnded) return 0;
    const { time, trialsPerRepetition } = this.#plan;
    this.#start ??= this.#now();
    const { elapsed } = this;
    const fitting = this.#countFittingTrials(elapsed, Math.min(BATCH_TIME_MS, time - elapsed));
    const until = Math.ceil((completed + fitting) / trialsPerRepetition) * trialsPerRepetition;
    const size = Math.min(wanted, until - completed);
    this.#batch = { start: elapsed, size };
    this.admitted = completed + size;
    return size;
  }

  #countFittingTrials(elapsed: Ms, available: Ms): number {
    const { start, size } = this.#batch;
    if (size === 0) return 1;
    if (available <= 0) return 0;
    return Math.min(MAX_GROWTH * size, Math.ceil((available * size) / (elapsed - start)));
  }
}
