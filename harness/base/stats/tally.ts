/**
 * Mergeable accumulators: several threads or processes each tally part of the data, and their partial results
 * are joined.
 */

/**
 * An accumulator with its own merge rule. `parts` is its state as plain data, which can be sent to another
 * process and passed to `join`.
 */
interface Tally<P = unknown> {
  readonly parts: P;
  join(parts: P): void;
}

type PartOf<T> = T extends Tally<infer P> ? P : T extends readonly Tally<infer P>[] ? readonly P[] : T;

/**
 * A record of named accumulators that are merged together. A field can be a number, an array, a nested tally,
 * or any other value, of which the first is kept.
 */
export class CompositeTally<T extends object> {
  readonly all: T;

  constructor(all: T) {
    this.all = all;
  }

  get parts(): { readonly [K in keyof T]: PartOf<T[K]> } {
    const toPlainData = (value: unknown): unknown => (isTally(value) ? value.parts : value);
    const parts = Object.entries(this.all).map(([name, value]) => [
      name,
      Array.isArray(value) ? value.map(toPlainData) : toPlainData(value),
    ]);
    return Object.fromEntries(parts);
  }

  /**
   * Merges in the state of a later tally. Numbers are added, arrays are appended and nested tallies are
   * joined. Any other field keeps its first defined value.
   */
  join(parts: this['parts']): void {
    const all = this.all as Record<string, unknown>;
    for (const [name, part] of Object.entries<unknown>(parts)) {
      const current = all[name];
      if (isTally(current)) current.join(part);
      else if (typeof current === 'number') all[name] = current + (part as number);
      else if (!Array.isArray(current)) all[name] = current ?? part;
      else if (current.some(isTally)) current.forEach((tally, i) => void tally.join((part as unknown[])[i]));
      else for (const item of part as unknown[]) current.push(item);
    }
  }
}

function isTally(value: unknown): value is Tally {
  return typeof value === 'object' && value !== null && 'parts' in value;
}

/** A tally that keeps the maximum of all numbers joined into it. */
export class MaxTally implements Tally<number> {
  parts: number;

  constructor(initial: number) {
    this.parts = initial;
  }

  join(other: number): void {
    this.parts = Math.max(this.parts, other);
  }
}
