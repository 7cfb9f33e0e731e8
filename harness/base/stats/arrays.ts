/** Helpers for arrays: extremes, median, binary search, samples. */

/**
 * The maximum of any number of values; `Math.max(...values)` overflows the stack at some hundred thousand. −Infinity if empty.
 */
export function greatest(values: readonly number[]): number {
  return values.reduce((most, value) => Math.max(most, value), Number.NEGATIVE_INFINITY);
}

/** The minimum of any number of values. Infinity if empty. */
export function least(values: readonly number[]): number {
  return values.reduce((fewest, value) => Math.min(fewest, value), Number.POSITIVE_INFINITY);
}

/** The median, of two middle values the upper one; undefined if empty. Hoare's quickselect, in linear time. */
export function median(values: readonly number[]): number | undefined {
  if (values.length === 0) return undefined;
  const list = Float64Array.from(values);
  const wanted = Math.floor(list.length / 2);
  let low = 0;
  let high = list.length - 1;
  while (low < high) {
    const pivot = list[(low + high) >>> 1]!;
    let i = low;
    let j = high;
    while (i <= j) {
      while (list[i]! < pivot) i++;
      while (list[j]! > pivot) j--;
      if (i > j) break;
      const other = list[i]!;
      list[i++] = list[j]!;
      list[j--] = other;
    }
    if (wanted <= j) high = j;
    else if (wanted >= i) low = i;
    else break;
  }
  return list[wanted];
}

/** The index of the first of `count` values that is at least `instant`, which is also how many are below it. */
export function firstFrom(sorted: ArrayLike<number>, instant: number, count = sorted.length): number {
  let low = 0;
  let high = count;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (sorted[middle]! < instant) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** The index of the last span that begins at this time or before it; −1 if there is none. */
export function lastFrom(spans: readonly { readonly from: number }[], time: number): number {
  let low = 0;
  let high = spans.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (spans[middle]!.from <= time) low = middle + 1;
    else high = middle;
  }
  return low - 1;
}

/** Evenly spread, with both ends and one that must stay. */
export function thinned<T extends object>(all: readonly T[], most: number, kept?: T): readonly T[] {
  if (all.length <= most) return all;
  const step = (all.length - 1) / (most - 1);
  const chosen = new Set(Array.from({ length: most }, (_, i) => all[Math.round(i * step)]!));
  if (kept !== undefined && !chosen.has(kept)) {
    chosen.delete([...chosen][1]!);
    chosen.add(kept);
  }
  return all.filter((one) => chosen.has(one));
}

export function sum(values: readonly number[]): number {
  let total = 0;
  for (const value of values) total += value;
  return total;
}
