/** Helpers for arrays: extremes, median, binary search, samples, sums. */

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

/**
 * Binary search for the index of the first value that is at least `value`, which is also the number of smaller
 * values. Returns `length` if all values are smaller.
 *
 * Replay calls the searches over numbers and spans for each heartbeat, so each has its own loop and does not pass
 * a closure to {@link partitionPoint}.
 *
 * @param sorted numbers in ascending order
 * @param length how many values to search, from the start
 * @example
 * lowerBound([10, 20, 20, 30], 20); // 1
 */
export function lowerBound(sorted: ArrayLike<number>, value: number, length = sorted.length): number {
  let low = 0;
  let high = length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (sorted[middle]! < value) low = middle + 1;
    else high = middle;
  }
  return low;
}

/**
 * Binary search for the index of the first value that is greater than `value`, which is also the number of values
 * that are at most `value`. Returns the length of the array if no value is greater.
 *
 * @param sorted numbers in ascending order
 * @example
 * upperBound([10, 20, 20, 30], 20); // 3
 */
export function upperBound(sorted: ArrayLike<number>, value: number): number {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (sorted[middle]! <= value) low = middle + 1;
    else high = middle;
  }
  return low;
}

/**
 * Binary search for the index of the last span that starts at or before `time`. Returns −1 if all start later.
 *
 * @param spans in ascending order of `from`
 * @example
 * lastStartedIndex([{ from: 0 }, { from: 100 }, { from: 200 }], 150); // 1
 */
export function lastStartedIndex(spans: readonly { readonly from: number }[], time: number): number {
  let low = 0;
  let high = spans.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (spans[middle]!.from <= time) low = middle + 1;
    else high = middle;
  }
  return low - 1;
}

/**
 * Binary search for the first index below `length` at which `isBefore` is false. Returns `length` if there is none.
 *
 * @param isBefore true for all indices before the wanted one, and false from there on
 * @example
 * const words = ['a', 'to', 'the', 'node'];
 * partitionPoint(words.length, (index) => words[index].length < 3); // 2
 */
export function partitionPoint(length: number, isBefore: (index: number) => boolean): number {
  let low = 0;
  let high = length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isBefore(middle)) low = middle + 1;
    else high = middle;
  }
  return low;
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

/**
 * Adds numbers from first to last. The sum of no numbers is 0.
 *
 * @example
 * sum([1, 2, 3]); // 6
 */
export function sum(values: Iterable<number>): number {
  let total = 0;
  for (const value of values) total += value;
  return total;
}

/**
 * Adds one number for each item, from first to last. The sum over no items is 0.
 *
 * @example
 * sumBy(['a', 'node'], (word) => word.length); // 5
 */
export function sumBy<T>(items: Iterable<T>, toNumber: (item: T) => number): number {
  let total = 0;
  for (const item of items) total += toNumber(item);
  return total;
}
