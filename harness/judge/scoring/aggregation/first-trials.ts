/** The first trials of a scenario in full, so that results can be compared crash by crash. */
import type { CrashOutcome } from '../../../base/stats/survival.ts';

/** So many views of crashes are kept, and the rest of the trial that has the last one. */
export const MOST_VIEWS = 10_000;

export interface KeptTrial {
  readonly index: number;
  /** What each observer saw of each crash. */
  readonly crashes: readonly CrashOutcome[];
}

/** Trials may come in any order: a later one makes room for an earlier one. */
export class FirstTrials {
  /** By index. */
  readonly parts: KeptTrial[] = [];
  #size = 0;

  /** Whether later trials no longer matter. */
  get isFull(): boolean {
    return this.#size >= MOST_VIEWS;
  }

  join(trials: readonly KeptTrial[]): void {
    for (const trial of trials) this.add(trial);
  }

  add(trial: KeptTrial): void {
    const { parts: trials } = this;
    let place = trials.length;
    while (place > 0 && trials[place - 1]!.index > trial.index) place--;
    trials.splice(place, 0, trial);
    this.#size += sizeOf(trial);
    while (this.#size - sizeOf(trials.at(-1)!) >= MOST_VIEWS) this.#size -= sizeOf(trials.pop()!);
  }
}

/** A trial without crashes takes space too. */
function sizeOf({ crashes }: KeptTrial): number {
  return Math.max(1, crashes.length);
}
