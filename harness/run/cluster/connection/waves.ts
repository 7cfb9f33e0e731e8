/**
 * Runs trials in waves. Loading modules is most of a trial's work, and would delay the timers of trials that
 * are running, so no trial of a wave starts until all have loaded.
 */
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import type { Ms } from '../../../base/model.ts';

/** Reports that a trial has loaded, and resolves when the rest of its wave has too and it may start. */
export type WaitForWave = () => Promise<void>;

interface WaitingTrial {
  readonly slots: number;
  run(waitForWave: WaitForWave): Promise<void>;
}

export class TrialWaves {
  /** The number of slots in a wave. */
  readonly size: number;
  readonly #startGap: Ms;
  readonly #waiting: WaitingTrial[] = [];
  #isRunning = false;

  /** @param startGap the time between the starts of two trials of a wave */
  constructor(size: number, startGap: Ms = 0) {
    this.size = size;
    this.#startGap = startGap;
  }

  /** Runs `work` in the next wave that has room for it. */
  join<T>(slots: number, work: (waitForWave: WaitForWave) => Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      this.#waiting.push({
        slots: Math.min(slots, this.size),
        run: (waitForWave) => work(waitForWave).then(resolve, reject),
      });
      if (!this.#isRunning) void this.#runAll();
    });
  }

  async #runAll(): Promise<void> {
    this.#isRunning = true;
    while (this.#waiting.length > 0) {
      // Let the trials that are being scheduled right now join this wave.
      await nextTurn();
      await runWave(this.#takeWave(), this.#startGap);
    }
    this.#isRunning = false;
  }

  #takeWave(): WaitingTrial[] {
    const wave: WaitingTrial[] = [];
    let free = this.size;
    while (this.#waiting[0] && this.#waiting[0].slots <= free) {
      free -= this.#waiting[0].slots;
      wave.push(this.#waiting.shift()!);
    }
    return wave;
  }
}

async function runWave(wave: readonly WaitingTrial[], startGap: Ms): Promise<void> {
  const loads = wave.map(() => Promise.withResolvers<void>());
  const allLoaded = Promise.all(loads.map(({ promise }) => promise));
  await Promise.all(
    wave.map(async (trial, i) => {
      const { resolve: markLoaded } = loads[i]!;
      await trial.run(async () => {
        markLoaded();
        await allLoaded;
        // The timer must not keep an interrupted run alive.
        await sleep(i * startGap, undefined, { ref: false });
      });
      // A trial that failed to load must not hold up the others.
      markLoaded();
    }),
  );
}
