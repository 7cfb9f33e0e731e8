/** Sorts more rows than fit in memory. */
import type { ScratchFile } from './scratch.ts';

const COLUMNS_PER_ROW = 4;
/**
 * The number of rows that are sorted in memory at once, which take 8 MB. Each such sorted group is called a
 * run.
 */
const ROWS_PER_RUN = 2 ** 18;
/** The number of rows of each sorted group (run) that are held in memory during the merge. */
const ROWS_PER_READ = 1024;

/**
 * An external merge sort of rows of four numbers, by the first column, then the second, and so on. A small
 * reorder buffer is not enough: in a file sorted by sequence number, the burst after an outage is out of
 * order by the length of the outage.
 */
export class ExternalRowSorter {
  readonly #scratch: ScratchFile;
  readonly #runLength: number;
  readonly #run: Float64Array;
  readonly #sorted: Float64Array;
  readonly #order: Uint32Array;
  readonly #mergeBuffer: Uint32Array;
  readonly #storedRuns: RunReader[] = [];
  #rows = 0;
  #inOrder = true;

  /** @param runLength The number of rows that are sorted in memory at once. */
  constructor(scratch: ScratchFile, runLength = ROWS_PER_RUN) {
    this.#scratch = scratch;
    this.#runLength = runLength;
    this.#run = new Float64Array(COLUMNS_PER_ROW * runLength);
    this.#sorted = new Float64Array(COLUMNS_PER_ROW * runLength);
    this.#order = new Uint32Array(runLength);
    this.#mergeBuffer = new Uint32Array(runLength);
  }

  push(a: number, b: number, c: number, d: number): void {
    const at = COLUMNS_PER_ROW * this.#rows++;
    const run = this.#run;
    run[at] = a;
    run[at + 1] = b;
    run[at + 2] = c;
    run[at + 3] = d;
    if (at > 0 && this.#inOrder) this.#inOrder = compare(run, at - COLUMNS_PER_ROW, run, at) <= 0;
    if (this.#rows < this.#runLength) return;
    const position = this.#scratch.append(this.#sortedRun());
    this.#storedRuns.push(new RunReader(this.#scratch, position, this.#runLength));
    this.#rows = 0;
    this.#inOrder = true;
  }

  /**
   * Yields all rows in sorted order, in blocks. A block is valid only until the next block is requested. This
   * can be called only once.
   */
  async *blocks(): AsyncGenerator<Float64Array> {
    const lastRun = new RunReader(this.#scratch, 0, 0);
    lastRun.block = this.#sortedRun();
    for (const run of this.#storedRuns) await run.refill();
    let open = [...this.#storedRuns, lastRun].filter(({ block }) => block.length > 0);
    const out = new Float64Array(COLUMNS_PER_ROW * ROWS_PER_READ);
    let filled = 0;
    while (open.length > 0) {
      const { first, second } = smallestTwo(open);
      // Keep copying from the sorted group with the smallest row until another group has a smaller row. In a
      // nearly sorted log, such stretches are long.
      do {
        for (let i = 0; i < COLUMNS_PER_ROW; i++) out[filled++] = first.block[first.at++]!;
        if (filled < out.length) continue;
        yield out;
        filled = 0;
      } while (first.at < first.block.length && (!second || isBefore(first, second)));
      if (first.at === first.block.length && !(await first.refill()))
        open = open.filter((run) => run !== first);
    }
    yield out.subarray(0, filled);
  }

  #sortedRun(): Float64Array {
    const run = this.#run.subarray(0, COLUMNS_PER_ROW * this.#rows);
    if (this.#inOrder) return run;
    sortRows(run, this.#rows, this.#order, this.#mergeBuffer);
    const sorted = this.#sorted.subarray(0, run.length);
    for (let row = 0, to = 0; row < this.#rows; row++)
      for (let i = 0, from = COLUMNS_PER_ROW * this.#order[row]!; i < COLUMNS_PER_ROW; i++)
        sorted[to++] = run[from++]!;
    return sorted;
  }
}

/**
 * Merge-sorts row indexes into `order`. It reuses its buffers, because the garbage from `Array.sort` would
 * need more memory than everything else. Stretches that are already sorted cost little.
 */
function sortRows(run: Float64Array, rows: number, order: Uint32Array, mergeBuffer: Uint32Array): void {
  const isBefore = (a: number, b: number): boolean =>
    compare(run, COLUMNS_PER_ROW * a, run, COLUMNS_PER_ROW * b) < 0;
  for (let row = 0; row < rows; row++) order[row] = row;
  for (let width = 1; width < rows; width *= 2) {
    for (let low = 0; low + width < rows; low += 2 * width) {
      const middle = low + width;
      if (!isBefore(order[middle]!, order[middle - 1]!)) continue;
      const high = Math.min(middle + width, rows);
      mergeBuffer.set(order.subarray(low, middle));
      for (let left = 0, right = middle, to = low; left < width; to++) {
        const takeRight = right < high && isBefore(order[right]!, mergeBuffer[left]!);
        order[to] = takeRight ? order[right++]! : mergeBuffer[left++]!;
      }
    }
  }
}

/** Reads one sorted group of rows (a run of the merge sort) from disk, block by block. */
class RunReader {
  block: Float64Array = new Float64Array(0);
  /** The index in `block` at which the next row starts. */
  at = 0;
  readonly #scratch: ScratchFile;
  #position: number;
  #remaining: number;

  constructor(scratch: ScratchFile, position: number, rows: number) {
    this.#scratch = scratch;
    this.#position = position;
    this.#remaining = rows;
  }

  /** Loads the next block from disk. Returns false if no rows are left. */
  async refill(): Promise<boolean> {
    const rows = Math.min(ROWS_PER_READ, this.#remaining);
    if (this.block.length !== COLUMNS_PER_ROW * rows) this.block = new Float64Array(COLUMNS_PER_ROW * rows);
    this.at = 0;
    if (rows === 0) return false;
    await this.#scratch.read(this.#position, this.block);
    this.#position += this.block.byteLength;
    this.#remaining -= rows;
    return true;
  }
}

function smallestTwo(runs: readonly RunReader[]): { first: RunReader; second: RunReader | undefined } {
  let first = runs[0]!;
  let second: RunReader | undefined;
  for (let i = 1; i < runs.length; i++) {
    const run = runs[i]!;
    if (isBefore(run, first)) {
      second = first;
      first = run;
    } else if (!second || isBefore(run, second)) second = run;
  }
  return { first, second };
}

function isBefore(a: RunReader, b: RunReader): boolean {
  return compare(a.block, a.at, b.block, b.at) < 0;
}

function compare(a: Float64Array, i: number, b: Float64Array, j: number): number {
  for (let column = 0; column < COLUMNS_PER_ROW; column++) {
    const left = a[i + column]!;
    const right = b[j + column]!;
    if (left !== right) return left < right ? -1 : 1;
  }
  return 0;
}
