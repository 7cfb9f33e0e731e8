/** Measures how much memory a detector needs for each peer. */

import { extname } from 'node:path';
import { Piscina } from 'piscina';
import { type Detector, type DetectorDefinition, getMeasuringContext } from '../../base/detector.ts';
import type { Candidate } from '../../base/model/candidate.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { median } from '../../base/stats/arrays.ts';
import { memoizeWeak } from '../../base/stats/memoize.ts';
import { isObjectDetector } from '../../candidates/loading/kinds.ts';
import { getThreadCpuTime } from './cpu-time.ts';
import { readSettledMemory } from './heap.ts';
import { measureObserverMemory } from './observer-memory.ts';
import type { DetectorMemoryUsage } from './result.ts';

const MAX_ATTEMPTS = 4;
/**
 * Garbage from earlier work can be freed during a memory measurement, which makes the result too low. The
 * measurement is repeated if more than this many bytes were freed, unless they are below 1%
 * (`TOLERATED_FRACTION`) of the measured size.
 */
const TOLERATED_BYTES = 16_000;
const TOLERATED_FRACTION = 0.01;

/**
 * Measures the bytes of heap and array buffers per instance. More instances give a more accurate result.
 * Older memory that is freed during a measurement makes the result too low, so such a measurement is
 * repeated. Collecting garbage beforehand cannot prevent this: V8's background compiler keeps garbage alive
 * until it gets CPU time, which can be late on a busy machine.
 * @param times How many sets of instances to create. The median is used, because the heap size fluctuates.
 */
export async function measureBytesPerInstance(
  make: () => object,
  instances: number,
  times = 1,
): Promise<number> {
  let best: Growth | undefined;
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
    const growth = await measureGrowth(make, instances, times);
    if (!best || growth.olderBytesFreed < best.olderBytesFreed) best = growth;
    if (best.olderBytesFreed <= Math.max(TOLERATED_BYTES, TOLERATED_FRACTION * best.bytes)) break;
  }
  return Math.max(0, Math.round(best!.bytes / instances));
}

interface Growth {
  /** The memory that one set of instances uses in total. */
  readonly bytes: number;
  /** How much less memory was in use after the instances were released than before they were created. */
  readonly olderBytesFreed: number;
}

async function measureGrowth(make: () => object, instances: number, times: number): Promise<Growth> {
  // The arrays are allocated before the first reading, so that they are not counted.
  const created = Array.from({ length: times }, () => new Array<object | null>(instances).fill(null));
  const grown: number[] = [];
  const atStart = await readSettledMemory();
  let before = atStart;
  for (const list of created) {
    for (let i = 0; i < instances; i++) list[i] = make();
    const after = await readSettledMemory();
    grown.push(after - before);
    before = after;
  }
  for (const list of created) list.fill(null);
  return { bytes: median(grown)!, olderBytesFreed: atStart - (await readSettledMemory()) };
}

const MIN_FILL_HEARTBEATS = 1100;
const MAX_FILL_HEARTBEATS = 10_100;

/** Returns how many heartbeats fill a detector's window, for windows of up to 10,000 heartbeats. */
export function countHeartbeatsToFillWindow({ memory }: DetectorDefinition, { params }: Candidate): number {
  const window = memory?.(params) ?? 0;
  if (!Number.isFinite(window)) return MIN_FILL_HEARTBEATS;
  return Math.min(MAX_FILL_HEARTBEATS, Math.max(MIN_FILL_HEARTBEATS, Math.ceil(window) + 100));
}

/**
 * Returns a cache key for overhead measurements. Configurations that differ only in their margin, such as a
 * timeout or a threshold, have the same cost and get the same key.
 */
export function buildOverheadCacheKey({ family }: DetectorDefinition, candidate: Candidate): string {
  const shape = Object.entries(candidate.params).filter(([param]) => param !== family?.param);
  return JSON.stringify([candidate.file ?? candidate.detector, shape]);
}

const getMeasurements = memoizeWeak((_: DetectorDefinition) => new Map<string, Promise<number>>());

/** The detector and heartbeat interval that a worker thread is asked to measure. */
export interface DetectorMeasurementRequest {
  readonly candidate: Candidate;
  readonly interval: Ms;
}

/** Returns the memory of one detector with a full window, in bytes. */
export async function measureDetectorStateBytes(
  definition: DetectorDefinition,
  candidate: Candidate,
  interval: Ms,
): Promise<number> {
  // A detector that was passed as an object cannot be loaded in another thread.
  if (isObjectDetector(candidate.file))
    return (await measureDetectorMemoryInThisThread(definition, candidate, interval)).bytesPerPeer;
  const key = `${interval} ${buildOverheadCacheKey(definition, candidate)}`;
  const measurements = getMeasurements(definition);
  return measurements.getOrInsertComputed(key, () => thread.run({ candidate, interval }));
}

/**
 * Memory is measured in a separate thread. Each measurement collects garbage a dozen times, which takes
 * milliseconds in a small heap but seconds in the main heap.
 */
const thread = new Piscina<DetectorMeasurementRequest, number>({
  filename: new URL(`./memory-thread${extname(import.meta.url)}`, import.meta.url).href,
  minThreads: 0,
  maxThreads: 1,
  idleTimeout: 1000,
});

const MEASURED_INSTANCES = 100;
/**
 * A detector that uses fewer bytes per peer than this is measured again with more instances, because the heap
 * size fluctuates by a few kilobytes.
 */
const SMALL_DETECTOR_BYTES = 2000;
const SMALL_DETECTOR_INSTANCES = 500;
const SMALL_DETECTOR_REPEATS = 3;

/** The CPU time for filling the windows of one measurement. A slower detector gets fewer instances. */
const FILL_TIME_MS: Ms = 350;
const WARM_UP_INSTANCES = 5;
const OBSERVER_LIMITS = { maxPeers: 2000, time: 150 };

/** Measures the memory per peer of a detector with a full window, in the current thread. */
export async function measureDetectorMemoryInThisThread(
  definition: DetectorDefinition,
  candidate: Candidate,
  interval: Ms,
): Promise<DetectorMemoryUsage> {
  const { params } = candidate;
  let heartbeats = countHeartbeatsToFillWindow(definition, candidate);
  if (definition.monitor)
    return measureObserverMemory({ definition, params, interval }, { ...OBSERVER_LIMITS, heartbeats });
  const make = (): Detector => {
    const detector = definition.create(params, getMeasuringContext(definition, interval));
    feed(detector, interval, heartbeats);
    return detector;
  };
  // Warm up first, so that the compiled code is not counted.
  Array.from({ length: WARM_UP_INSTANCES }, make);
  const startedAt = getThreadCpuTime();
  make();
  const affordable = Math.floor(FILL_TIME_MS / (getThreadCpuTime() - startedAt));
  const peers = Math.max(WARM_UP_INSTANCES, Math.min(MEASURED_INSTANCES, affordable));
  const bytesPerPeer = await measureBytesPerInstance(make, peers);
  if (bytesPerPeer >= SMALL_DETECTOR_BYTES) return { bytesPerPeer, peers, heartbeats };
  // A detector this small cannot have a long window, so fewer heartbeats are enough.
  const manyPeers = SMALL_DETECTOR_INSTANCES * SMALL_DETECTOR_REPEATS;
  heartbeats = Math.min(MIN_FILL_HEARTBEATS, Math.ceil((heartbeats * Math.max(1, affordable)) / manyPeers));
  return {
    bytesPerPeer: await measureBytesPerInstance(make, SMALL_DETECTOR_INSTANCES, SMALL_DETECTOR_REPEATS),
    peers: manyPeers,
    heartbeats,
  };
}

function feed(detector: Detector, interval: Ms, heartbeats: number): void {
  for (let seq = 0; seq < heartbeats; seq++) {
    // The arrivals have some jitter, because constant gaps may need less memory.
    const at = seq * interval + ((seq * 7919) % 13) / 10;
    detector.heartbeat(at, seq, seq * interval);
  }
}
