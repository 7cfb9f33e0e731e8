import type { Ms } from '../../../base/model.ts';
import { NOTHING } from '../../../base/result/values.ts';
import type { Estimate } from '../../../base/stats/intervals.ts';

export interface LatenessParts {
  readonly onTime: number;
  readonly late: readonly Ms[];
}

/** How late something was, each time that it happened. What was on time is only counted: a simulation has millions of it. */
export class Lateness {
  #onTime = 0;
  readonly #late: Ms[] = [];
  /** Several quantiles need the same order. */
  #ordered: Float64Array | undefined;

  get count(): number {
    return this.#onTime + this.#late.length;
  }

  add(late: Ms): void {
    if (late > 0) this.#late.push(late);
    else this.#onTime++;
    this.#ordered = undefined;
  }

  get parts(): LatenessParts {
    return { onTime: this.#onTime, late: this.#late };
  }

  join({ onTime, late }: LatenessParts): void {
    this.#onTime += onTime;
    for (const one of late) this.#late.push(one);
    this.#ordered = undefined;
  }

  at(quantile: number): Estimate {
    const n = this.count;
    if (n === 0) return NOTHING;
    this.#ordered ??= Float64Array.from(this.#late).sort();
    const place = Math.min(n - 1, Math.floor(quantile * n));
    return { value: place < this.#onTime ? 0 : this.#ordered[place - this.#onTime]!, n };
  }
}

export function sumOfLateness(all: readonly Pick<Lateness, 'parts'>[]): Lateness {
  const sum = new Lateness();
  for (const { parts } of all) sum.join(parts);
  return sum;
}
