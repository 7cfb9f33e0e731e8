import type { Ms } from '../../../base/model/cluster.ts';
import { EMPTY_ESTIMATE } from '../../../base/result/values.ts';
import type { Estimate } from '../../../base/stats/intervals.ts';

export interface SerializedLatenessTally {
  readonly onTime: number;
  readonly late: readonly Ms[];
}

/**
 * Collects how late events such as suspicions or faults were, and computes quantiles. Punctual events are
 * only counted, because a simulation has millions of them.
 */
export class LatenessTally {
  #onTime = 0;
  readonly #late: Ms[] = [];
  /** The sorted delays, cached because several quantiles need them. */
  #ordered: Float64Array | undefined;

  get count(): number {
    return this.#onTime + this.#late.length;
  }

  add(late: Ms): void {
    if (late > 0) this.#late.push(late);
    else this.#onTime++;
    this.#ordered = undefined;
  }

  get parts(): SerializedLatenessTally {
    return { onTime: this.#onTime, late: this.#late };
  }

  join({ onTime, late }: SerializedLatenessTally): void {
    this.#onTime += onTime;
    for (const delay of late) this.#late.push(delay);
    this.#ordered = undefined;
  }

  at(quantile: number): Estimate {
    const n = this.count;
    if (n === 0) return EMPTY_ESTIMATE;
    this.#ordered ??= Float64Array.from(this.#late).sort();
    const rank = Math.min(n - 1, Math.floor(quantile * n));
    return { value: rank < this.#onTime ? 0 : this.#ordered[rank - this.#onTime]!, n };
  }
}

export function mergeLatenessTallies(tallies: readonly Pick<LatenessTally, 'parts'>[]): LatenessTally {
  const sum = new LatenessTally();
  for (const { parts } of tallies) sum.join(parts);
  return sum;
}
