/** Decides after how many heartbeats of a trace a replay assumes crashes, if each deadline needs a search. */
import type { Ms } from '../../base/model/cluster.ts';
import { sumBy } from '../../base/stats/arrays.ts';
import type { CrashSample } from '../../candidates/replay/crash-sample.ts';
import { CRASHES_PER_RUN } from '../scoring/assumed-crashes/draw.ts';
import type { ReplayableSenderLife } from '../scoring/margins/heartbeats.ts';
import type { ReplayInput } from './replay-input.ts';

const TAIL_OF_P99 = 0.01;

export class CrashSampler {
  readonly #spacing: Ms;
  #offset = 0;

  /** A quantile above the p99 gets as many crashes beyond it as that has. A maximum gets all. */
  constructor({ lives, interval, shares }: ReplayInput) {
    const tailFactor = Math.max(1, TAIL_OF_P99 / (1 - shares.at(-1)!));
    const crashes = CRASHES_PER_RUN * tailFactor;
    const heartbeats = sumBy(lives, ({ heartbeats: { count } }) => count);
    this.#spacing = heartbeats > crashes ? (interval * heartbeats) / crashes : 0;
  }

  /**
   * Returns the sample for the next replay of a life, or undefined if a crash follows every heartbeat.
   * @param passes the number of replays of the trace that share the sample
   */
  next({ heartbeats }: ReplayableSenderLife, passes: number): CrashSample | undefined {
    const offset = this.#offset;
    this.#offset += heartbeats.count;
    return this.#spacing > 0 ? { spacing: passes * this.#spacing, offset } : undefined;
  }
}
