/**
 * Keeps the individual crashes of a scenario's first trials, so that two results can be compared crash by
 * crash.
 */
import type { CrashOutcome } from '../../../base/stats/survival.ts';

/**
 * The number of crash outcomes (one per crash and observer) to keep. The trial that reaches the limit is kept
 * whole.
 */
export const MAX_KEPT_CRASH_OUTCOMES = 10_000;

export interface TrialCrashOutcomes {
  readonly index: number;
  /** The outcome of each crash for each of its observers. */
  readonly crashes: readonly CrashOutcome[];
}

/**
 * Keeps the trials with the lowest indices, up to `MAX_KEPT_CRASH_OUTCOMES` crash outcomes. Trials may be
 * added in any order: an earlier trial evicts a later one.
 */
export class FirstTrialsBuffer {
  /** The kept trials, sorted by index. */
  readonly parts: TrialCrashOutcomes[] = [];
  #size = 0;

  /** Whether the limit is reached, so that later trials would not be kept. */
  get isFull(): boolean {
    return this.#size >= MAX_KEPT_CRASH_OUTCOMES;
  }

  join(trials: readonly TrialCrashOutcomes[]): void {
    for (const trial of trials) this.add(trial);
  }

  add(trial: TrialCrashOutcomes): void {
    const { parts: trials } = this;
    let position = trials.length;
    while (position > 0 && trials[position - 1]!.index > trial.index) position--;
    trials.splice(position, 0, trial);
    this.#size += countCrashViews(trial);
    while (this.#size - countCrashViews(trials.at(-1)!) >= MAX_KEPT_CRASH_OUTCOMES)
      this.#size -= countCrashViews(trials.pop()!);
  }
}

/**
 * Returns how much a trial counts towards `MAX_KEPT_CRASH_OUTCOMES`. A trial without crashes counts as 1,
 * because it takes memory too.
 */
function countCrashViews({ crashes }: TrialCrashOutcomes): number {
  return Math.max(1, crashes.length);
}
