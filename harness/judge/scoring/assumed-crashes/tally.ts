/** Collects the detection times of assumed crashes. The result does not depend on the order of the trials. */
import type { Ms } from '../../../base/model/cluster.ts';
import { findMax, sumBy } from '../../../base/stats/arrays.ts';
import { BLOCKS_PER_RUN } from '../../../base/stats/block-means.ts';
import { FrequencyTally } from '../../../base/stats/frequencies.ts';
import { memoizeWeak } from '../../../base/stats/memoize.ts';
import type { EventDetectionStats } from '../aggregation/events.ts';
import type { DelayingFault } from '../trial/random-faults.ts';

/** The assumed crashes of some trials, as plain data. */
export interface AssumedCrashParts {
  /** The detection time of each crash. Infinity stands for a timeout beyond the ceiling. */
  readonly times: Ms[];
  /** The block of time of each crash. */
  readonly blocks: number[];
}

export interface AssumedCrashes {
  /** The detection times in each block of time, in ascending order. */
  readonly blocks: readonly Float64Array[];
  /** The time at which a crash without a detection is censored. */
  readonly ceiling: Ms;
  /** Set if a randomly timed fault never occurred, so that nothing shows how much it delays a detection. */
  readonly lacksFault: boolean;
  /** A long occurrence of a fault, which the run may lack. */
  readonly unseenFault: DelayingFault;
}

export class AssumedCrashTally {
  readonly #times: Ms[] = [];
  readonly #blocks: number[] = [];

  get parts(): AssumedCrashParts {
    return { times: this.#times, blocks: this.#blocks };
  }

  join({ times, blocks }: AssumedCrashParts): void {
    for (const time of times) this.#times.push(time);
    for (const block of blocks) this.#blocks.push(block);
  }

  /** Returns undefined if no crash was assumed. */
  summarize(context: Omit<AssumedCrashes, 'blocks'>): AssumedCrashes | undefined {
    if (this.#times.length === 0) return undefined;
    const byBlock = Array.from({ length: BLOCKS_PER_RUN }, (): Ms[] => []);
    for (let i = 0; i < this.#times.length; i++) byBlock[this.#blocks[i]!]!.push(this.#times[i]!);
    return { blocks: byBlock.map((times) => new Float64Array(times).sort()), ...context };
  }
}

/** Returns undefined unless every scenario assumed crashes. */
export function poolAssumedCrashes(all: readonly (AssumedCrashes | undefined)[]): AssumedCrashes | undefined {
  if (!all.every((crashes) => crashes !== undefined)) return undefined;
  return {
    blocks: all.flatMap(({ blocks }) => blocks),
    ceiling: all[0]!.ceiling,
    lacksFault: all.some(({ lacksFault }) => lacksFault),
    unseenFault: {
      duration: findMax(all.map(({ unseenFault }) => unseenFault.duration)),
      share: findMax(all.map(({ unseenFault }) => unseenFault.share)) / all.length,
    },
  };
}

/** Returns all detection times in ascending order. */
export const sortDetectionTimes = memoizeWeak(({ blocks }: AssumedCrashes): Float64Array => {
  const times = new Float64Array(sumBy(blocks, ({ length }) => length));
  let offset = 0;
  for (const block of blocks) {
    times.set(block, offset);
    offset += block.length;
  }
  return times.sort();
});

/** The number of evenly ranked detection times that stand for all in charts and stored results. */
const MAX_TABULATED_TIMES = 1000;

/** Returns the distribution of the detection times in the form that real crashes have. */
export const tabulateAssumedCrashes = memoizeWeak((crashes: AssumedCrashes): EventDetectionStats => {
  const sorted = sortDetectionTimes(crashes);
  const detected = { times: [] as Ms[], counts: [] as number[] };
  const detections = sorted.findLastIndex(Number.isFinite) + 1;
  const step = Math.ceil(detections / MAX_TABULATED_TIMES);
  for (let first = 0; first < detections; first += step) {
    const end = Math.min(detections, first + step);
    // The last group is shown at its longest time, which a row reports as the slowest detection.
    detected.times.push(sorted[end === detections ? end - 1 : first + Math.floor(step / 2)]!);
    detected.counts.push(end - first);
  }
  const merged = new FrequencyTally();
  merged.join(detected);
  const none = { times: [], counts: [] };
  const count = sorted.length;
  const censored = count > detections ? { times: [crashes.ceiling], counts: [count - detections] } : none;
  const times = { detected: merged.parts, missed: none, censored };
  return { count, views: count, squares: count, times, first: times, last: times };
});
