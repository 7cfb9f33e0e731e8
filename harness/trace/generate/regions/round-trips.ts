/** A lookup table of round-trip times between regions. */
import type { Ms } from '../../../base/model/cluster.ts';

/**
 * Normalizes a region name, so that `West Europe`, `west-europe` and `westeurope` get the same id. A
 * separator between two digits is kept as a dash, because it matters in IP addresses.
 */
export function normalizeRegionName(name: string): string {
  return name
    .normalize('NFKC')
    .toLowerCase()
    .replace(/[^\p{L}\p{M}\p{N}]+/gu, '-')
    .replace(/(?<!\d)-|-(?!\d)/g, '');
}

export class RoundTripTable {
  /** The region names as the table spells them, by normalized id. */
  readonly names: Map<string, string> = new Map();
  readonly #times = new Map<string, Ms>();

  /**
   * Adds a round-trip time. If a pair is added several times, in either direction, the longest time is kept.
   */
  add(from: string, to: string, time: Ms): void {
    for (const name of [from, to]) this.names.getOrInsert(normalizeRegionName(name), name);
    this.#times.set(pairKey(from, to), Math.max(time, this.between(from, to) ?? 0));
  }

  between(from: string, to: string): Ms | undefined {
    return this.#times.get(pairKey(from, to));
  }
}

function pairKey(from: string, to: string): string {
  return [normalizeRegionName(from), normalizeRegionName(to)].sort().join(' ');
}
