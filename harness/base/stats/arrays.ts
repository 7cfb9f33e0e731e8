/** Array helpers: minimum and maximum, median, binary search, downsampling and sums. */

/**
 * Returns the largest value, or −Infinity for an empty array. Unlike `Math.max(...values)`, this does not
 * overflow the stack at a few hundred thousand values.
 */
export function findMax(values: readonly number[]): number {
  return values.reduce((max, value) => Math.max(max, value), Number.NEGATIVE_INFINITY);
}

/** Returns the smallest value, or Infinity for an empty array. */
export function findMin(values: readonly number[]): number {
  return values.reduce((min, value) => Math.min(min, value), Number.POSITIVE_INFINITY);
}

/**
 * Returns the median, or undefined for an empty array. With an even count, the upper of the two middle values
 * is returned. Uses Hoare's quickselect, which takes linear time on average.
 */
export function median(values: readonly number[]): number | undefined {
  if (values.length === 0) return undefined;
  const list = Float64Array.from(values);
  const medianIndex = Math.floor(list.length / 2);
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
    if (medianIndex <= j) high = j;
    else if (medianIndex >= i) low = i;
    else break;
  }
  return list[medianIndex];
}

/**
 * Binary search for the index of the first value that is at least `value`, which is also the number of
 * smaller values. Returns `length` if all values are smaller.
 *
 * Replay calls the searches over numbers and spans for each heartbeat, so each has its own loop and does not
 * pass a closure to {@link partitionPoint}.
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
 * Binary search for the index of the first value that is greater than `value`, which is also the number of
 * values that are at most `value`. Returns the length of the array if no value is greater.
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
 * Binary search for the index of the last span that starts at or before `time`. Returns −1 if all start
 * later.
 *
 * @param spans in ascending order of `from`
 * @example
 * findLastStartedSpanIndex([{ from: 0 }, { from: 100 }, { from: 200 }], 150); // 1
 */
export function findLastStartedSpanIndex(spans: readonly { readonly from: number }[], time: number): number {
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
 * Binary search for the first index below `length` at which `isBefore` is false. Returns `length` if there is
 * none.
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

/**
 * Returns at most `maxCount` evenly spaced items in their original order, including the first and the last.
 * If the even spacing skips the item `required`, that item is included in place of the second selected item.
 */
export function downsampleEvenly<T extends object>(
  items: readonly T[],
  maxCount: number,
  required?: T,
): readonly T[] {
  if (items.length <= maxCount) return items;
  const step = (items.length - 1) / (maxCount - 1);
  const chosen = new Set(Array.from({ length: maxCount }, (_, i) => items[Math.round(i * step)]!));
  if (required !== undefined && !chosen.has(required)) {
    chosen.delete([...chosen][1]!);
    chosen.add(required);
  }
  return items.filter((item) => chosen.has(item));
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

/**
 * Probes the indexes from `low` to `high` until none is left or a probe says `stop`. The steps grow fourfold
 * from a guess (an exponential search), and halve the range once they have passed the answer.
 */
export function searchFromGuess(
  range: { readonly low: number; readonly high: number; readonly guess: number; readonly firstStep: number },
  probe: (index: number) => 'higher' | 'lower' | 'stop',
): void {
  let { low, high, guess: index } = range;
  for (let step = range.firstStep; low <= high; step *= 4) {
    const direction = probe(index);
    if (direction === 'stop') return;
    if (direction === 'higher') low = index + 1;
    else high = index - 1;
    index = Math.max(index - step, Math.min(index + step, (low + high) >>> 1));
  }
}

/** Keeps the first occurrence of each value. */
export function unique<T>(values: Iterable<T>): T[] {
  return [...new Set(values)];
}
