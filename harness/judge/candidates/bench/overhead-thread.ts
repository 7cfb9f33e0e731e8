/**
 * The worker thread that measures one detector's CPU time and memory at the end of a run. It reuses the code
 * behind `flatline bench` and the metric `state_bytes`, with much shorter time limits.
 */

import { Bench } from 'tinybench';
import type * as detectorModule from '../../../base/detector.ts';
import {
  type Detector,
  type DetectorDefinition,
  FamilyDetector,
  getMeasuringContext,
} from '../../../base/detector.ts';
import type { DetectorOverhead } from '../../../base/measured.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import { containTask } from '../../../base/side-effects/contain.ts';
import { findMax, findMin, median } from '../../../base/stats/arrays.ts';
import type { Estimate } from '../../../base/stats/intervals.ts';
import { Rng } from '../../../base/stats/random.ts';
import { getErrorMessage } from '../../../base/util/errors.ts';
import { importSeparateInstance } from '../../../base/util/modules.ts';
import { loadDetector } from '../load.ts';
import { getProcessCpuTime } from './cpu-time.ts';
import type * as loops from './hear.ts';
import {
  BENCHMARK_SEED,
  CALLS_PER_SAMPLE,
  generateSyntheticHeartbeats,
  SYNTHETIC_HEARTBEAT_COUNT,
  toNanosecondsPerCall,
} from './measure.ts';
import {
  countHeartbeatsToFillWindow,
  type DetectorMeasurementRequest,
  measureDetectorMemoryInThisThread,
} from './memory.ts';

export type DetectorCpuAndMemoryCost = Omit<DetectorOverhead, 'label'>;

/**
 * The number of timing rounds from which the CPU time per heartbeat is computed. They share one state of the
 * compiler, so their spread is no confidence interval.
 */
const TIMING_ROUNDS = 6;
const ROUND_TIME_MS: Ms = 1.5;
const MIN_BATCHES = 9;
/**
 * The target duration of a batch of heartbeats that are timed together. It is far shorter than a scheduler
 * time slice, so that a busy machine preempts few batches.
 */
const BATCH_NANOSECONDS = 50_000;
/**
 * Timing rounds are repeated until the last six agree, but at most this many times. Early rounds can be slow,
 * because V8 compiles the detector in the background, which takes longer on a busy machine.
 */
const MAX_ROUNDS = 24;
const MAX_ROUND_SPREAD_RATIO = 1.3;
/**
 * The CPU time that a detector may use to fill its window before timing starts. A slower detector is not
 * measured.
 */
const MAX_FILL_TIME_MS: Ms = 100;
/** Once timing has used this much CPU time, no extra rounds are run. */
const MAX_TIMING_TIME_MS: Ms = 200;
/**
 * The memory measurement is skipped if feeding heartbeats to its detector instances is predicted to take
 * longer than this.
 */
const MAX_MEMORY_TIME_MS: Ms = 700;
/** How many heartbeats are fed between two checks of the CPU time while the window fills. */
const FILL_STEP_HEARTBEATS = 50;

const TOO_SLOW_MESSAGE = 'the detector is too slow to measure within a run; use flatline bench';

// Output is discarded, because anything that a detector prints would be mixed into the run's output.
for (const stream of ['stdout', 'stderr'] as const) process[stream].write = (): boolean => true;

export default async function work(request: DetectorMeasurementRequest): Promise<DetectorCpuAndMemoryCost> {
  try {
    return await containTask(() => measureCost(request));
  } catch (error) {
    return { notMeasured: `the detector threw an error while it was measured: ${getErrorMessage(error)}` };
  }
}

async function measureCost(request: DetectorMeasurementRequest): Promise<DetectorCpuAndMemoryCost> {
  const definition = await loadDetector(request.candidate);
  const cpuPerHeartbeat = await measureTimePerHeartbeat(definition, request);
  if (!cpuPerHeartbeat) return { notMeasured: TOO_SLOW_MESSAGE };
  return {
    cpuPerHeartbeat,
    memoryPerPeer: await measureMemoryPerPeer(definition, request, cpuPerHeartbeat.value),
  };
}

/**
 * Measures the time per heartbeat in nanoseconds, or returns undefined if the detector is too slow. Each
 * round uses its median batch, which excludes batches that were preempted.
 */
async function measureTimePerHeartbeat(
  definition: DetectorDefinition,
  { candidate, interval }: DetectorMeasurementRequest,
): Promise<(Estimate & { readonly value: number }) | undefined> {
  // Each detector gets its own copy of the timed loop. V8 optimizes a loop for the classes that it has seen,
  // so a shared loop would slow down every detector after the first.
  const name = candidate.file ?? candidate.detector;
  const { feedHeartbeats, createHeartbeatFeeder } = await importSeparateInstance<typeof loops>(
    './hear',
    import.meta.url,
    name,
  );
  const heartbeats = generateSyntheticHeartbeats(
    new Rng(BENCHMARK_SEED, 'bench'),
    SYNTHETIC_HEARTBEAT_COUNT,
    interval,
  );
  const detector = await withOwnCallSites(
    definition.create(candidate.params, getMeasuringContext(definition, interval)),
    name,
  );

  const toFill = countHeartbeatsToFillWindow(definition, candidate);
  const fillStart = getProcessCpuTime();
  let filled = 0;
  for (; filled < toFill; filled += FILL_STEP_HEARTBEATS) {
    feedHeartbeats(detector, heartbeats, filled, FILL_STEP_HEARTBEATS);
    if (getProcessCpuTime() - fillStart > MAX_FILL_TIME_MS) return undefined;
  }

  const feedNext = createHeartbeatFeeder(detector, heartbeats, filled);
  const medians: number[] = [];
  const timingStart = getProcessCpuTime();
  while (medians.length < MAX_ROUNDS) {
    const batch = chooseBatchSize(medians.at(-1));
    const bench = new Bench({ time: ROUND_TIME_MS, iterations: MIN_BATCHES, warmup: false, throws: true });
    const [task] = bench.add('heartbeat', () => feedNext(batch), { async: false }).runSync();
    medians.push(toNanosecondsPerCall(task!, batch).p50);
    // The first round is a warm-up, so more than `TIMING_ROUNDS` rounds are needed.
    if (medians.length <= TIMING_ROUNDS) continue;
    const last = medians.slice(-TIMING_ROUNDS);
    if (
      findMax(last) <= MAX_ROUND_SPREAD_RATIO * findMin(last) ||
      getProcessCpuTime() - timingStart > MAX_TIMING_TIME_MS
    )
      break;
  }
  const rounds = medians.slice(-TIMING_ROUNDS);
  return {
    value: median(rounds)!,
    low: null,
    high: null,
    n: TIMING_ROUNDS,
    note: 'only the order of magnitude repeats; use flatline bench',
  };
}

/**
 * Returns the number of heartbeats per batch.
 * @param nsPerHeartbeat The result of the previous round, if there was one.
 */
function chooseBatchSize(nsPerHeartbeat: number | undefined): number {
  if (nsPerHeartbeat === undefined) return FILL_STEP_HEARTBEATS;
  return Math.min(CALLS_PER_SAMPLE, Math.ceil(BATCH_NANOSECONDS / nsPerHeartbeat));
}

/**
 * Rebuilds a `FamilyDetector` from a separately imported copy of that class. Most detectors share the class,
 * and V8 would run its shared code more slowly with each further detector that it sees.
 */
async function withOwnCallSites(detector: Detector, name: string): Promise<Detector> {
  if (!(detector instanceof FamilyDetector)) return detector;
  const copy = await importSeparateInstance<typeof detectorModule>(
    '../../../base/detector',
    import.meta.url,
    name,
  );
  return new copy.FamilyDetector(detector.state, detector.margin);
}

class TooSlowError extends Error {}

async function measureMemoryPerPeer(
  definition: DetectorDefinition,
  { candidate, interval }: DetectorMeasurementRequest,
  nsPerHeartbeat: number,
): Promise<Estimate> {
  const rejectSlow = (heartbeats: number): void => {
    if ((heartbeats * nsPerHeartbeat) / 1e6 > MAX_MEMORY_TIME_MS) throw new TooSlowError();
  };
  try {
    const { bytesPerPeer, peers } = await measureDetectorMemoryInThisThread(
      definition,
      candidate,
      interval,
      rejectSlow,
    );
    return {
      value: bytesPerPeer,
      n: peers,
      note: 'no confidence interval, because the heap is measured for all instances together',
    };
  } catch (error) {
    if (error instanceof TooSlowError) return { value: null, note: TOO_SLOW_MESSAGE };
    throw error;
  }
}
