/** Measures the mean CPU time of a heartbeat within a fraction of a second, periodic work included. */
import { Bench } from 'tinybench';
import type { Ms } from '../../base/model/cluster.ts';
import { findMax, findMin, sum } from '../../base/stats/arrays.ts';
import { getThreadCpuTime } from './cpu-time.ts';

/** The rounds whose mean counts. They share one state of the compiler, so their spread is no confidence interval. */
export const TIMING_ROUNDS = 6;
const ROUND_TIME_MS: Ms = 4;
/** Work that a detector does less often than in all rounds together is missed. */
const MIN_ROUND_HEARTBEATS = 2000;
/** The duration of a batch of heartbeats, which makes the cost of reading the clock negligible. */
const BATCH_NANOSECONDS = 250_000;
/**
 * Rounds are repeated until the last six agree, but at most this many times. Early rounds can be slow, because V8
 * compiles the detector in the background, which takes longer on a busy machine.
 */
const MAX_ROUNDS = 24;
const MAX_ROUND_SPREAD_RATIO = 1.3;
/** Once timing has used this much CPU time, no extra rounds are run. */
const MAX_TIMING_TIME_MS: Ms = 200;

/**
 * Returns nanoseconds. Time in which the thread waits for a CPU does not count.
 * @param feed feeds about that many heartbeats, and returns their exact number
 */
export function measureMeanCpuTime(feed: (count: number) => number): number {
  const means: number[] = [];
  const startedAt = getThreadCpuTime();
  while (means.length < MAX_ROUNDS) {
    const batch = Math.ceil(
      BATCH_NANOSECONDS / Math.max(1, means.at(-1) ?? BATCH_NANOSECONDS / MIN_ROUND_HEARTBEATS),
    );
    means.push(timeRound(feed, batch));
    // The first round is a warm-up.
    if (means.length <= TIMING_ROUNDS) continue;
    const last = means.slice(-TIMING_ROUNDS);
    const isSteady = findMax(last) <= MAX_ROUND_SPREAD_RATIO * findMin(last);
    if (isSteady || getThreadCpuTime() - startedAt > MAX_TIMING_TIME_MS) break;
  }
  return sum(means.slice(-TIMING_ROUNDS)) / TIMING_ROUNDS;
}

function timeRound(feed: (count: number) => number, batch: number): number {
  const iterations = Math.ceil(MIN_ROUND_HEARTBEATS / batch);
  const bench = new Bench({
    now: getThreadCpuTime,
    time: ROUND_TIME_MS,
    iterations,
    warmup: false,
    throws: true,
  });
  let fed = 0;
  const feedBatch = (): void => {
    fed += feed(batch);
  };
  const { result } = bench.add('heartbeat', feedBatch, { async: false }).runSync()[0]!;
  if (result.state !== 'completed') throw new Error(`the measurement did not complete: ${result.state}`);
  return (1e6 * result.totalTime) / Math.max(1, fed);
}

const REFERENCE_WINDOW = 64;
const referenceGaps = new Float64Array(REFERENCE_WINDOW);

/** A fixed piece of work like that of a detector: it adds a gap to a window, and sums the window. */
function feedReference(count: number): number {
  for (let seq = 0; seq < count; seq++) {
    let total = 0;
    for (const gap of referenceGaps) total += gap;
    referenceGaps[seq % REFERENCE_WINDOW] = 1 + total / (2 * REFERENCE_WINDOW);
  }
  return count;
}

/** Returns the nanoseconds of a fixed piece of work, by which the times of two machines can be compared. */
export function measureReferenceTime(): number {
  return measureMeanCpuTime(feedReference);
}
