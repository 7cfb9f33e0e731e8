/** Benchmarks one detector: time per heartbeat, time per `suspicion()` call, and memory. */

import { freemem } from 'node:os';
import { Bench, type Task } from 'tinybench';
import { type Detector, getMeasuringContext } from '../../base/detector.ts';
import type { Candidate } from '../../base/model/candidate.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { Rng } from '../../base/stats/random.ts';
import { formatDurationSpaced } from '../../base/util/format-time.ts';
import { loadDetector } from '../../candidates/loading/load.ts';
import type { ObserverSubject } from '../../candidates/observers/host.ts';
import { listRehearsedPeers } from '../../candidates/observers/rehearsal.ts';
import { hostTurns } from '../../candidates/observers/virtual-observer.ts';
import { createHeartbeatFeeder, feedHeartbeats, type SyntheticHeartbeats } from './hear.ts';
import { measureBytesPerInstance } from './memory.ts';
import { ObserverLoad } from './observer-load.ts';
import { measureObserverMemory } from './observer-memory.ts';
import type { CallTimingStats, DetectorBenchMetrics, DetectorMemoryUsage } from './result.ts';
import { measureScaling } from './scaling.ts';

/**
 * The number of detector calls that are timed together as one sample. A judgement call: the number is large
 * enough to make reading the clock negligible, and small enough for slow detectors.
 */
export const CALLS_PER_SAMPLE = 1000;
export const SYNTHETIC_HEARTBEAT_COUNT = 10 * CALLS_PER_SAMPLE;
/**
 * The number of heartbeats that a detector receives after its window is full and before timing starts, so
 * that start-up costs are not measured.
 */
const SETTLING_HEARTBEATS = 100;
/** The time budget for creating and filling the detectors of the memory measurement. */
const MAX_FILL_TIME_MS: Ms = 5000;
const MAX_TOTAL_INSTANCE_BYTES = 2 ** 30;
const TIMED_PEERS = 100;
/** An observer is also measured with these numbers of peers, if the requested number is larger. */
const SCALING_PEERS = [10, 1000];

/** The options for benchmarking one detector in a thread. */
export interface DetectorBenchmarkOptions {
  /** The detector to measure. If absent, the baseline is measured. */
  readonly candidate?: Candidate;
  readonly window: number;
  readonly interval: Ms;
  readonly seed: number;
  readonly time: Ms;
  readonly peers: number;
}

export async function benchmarkDetector({
  candidate,
  window,
  interval,
  seed,
  time,
  peers,
}: DetectorBenchmarkOptions): Promise<DetectorBenchMetrics> {
  const definition = candidate && (await loadDetector(candidate));
  const settleCount = window + SETTLING_HEARTBEATS;
  if (definition?.monitor) {
    const subject = { definition, params: candidate!.params, interval };
    return benchmarkObserver(subject, settleCount, time, peers);
  }
  const random = new Rng(seed, 'bench');
  const heartbeats = generateSyntheticHeartbeats(random, SYNTHETIC_HEARTBEAT_COUNT, interval);
  const context = definition && getMeasuringContext(definition, interval);
  const create = (): Detector => definition?.create(candidate!.params, context!) ?? new LastArrival();
  const createSettled = (): Detector => {
    const detector = create();
    feedHeartbeats(detector, heartbeats, 0, settleCount);
    return detector;
  };
  const bench = createBench(time);
  const feedNext = createHeartbeatFeeder(createSettled(), heartbeats, settleCount);
  bench.add('heartbeat', () => feedNext(CALLS_PER_SAMPLE));
  if (create().suspicion)
    bench.add('suspicion', createSuspicionTask(createSettled(), heartbeats, settleCount, random));
  const [heartbeat, suspicion] = (await bench.run()).map((task) =>
    toNanosecondsPerCall(task, CALLS_PER_SAMPLE),
  );
  const state = await measureMemoryPerPeer(createSettled, peers, settleCount, heartbeat!.p50);
  return { heartbeat: heartbeat!, suspicion: suspicion ?? null, state };
}

function createBench(time: Ms): Bench {
  return new Bench({
    time,
    iterations: 10,
    warmupTime: time / 4,
    warmupIterations: 2,
    subtractTimerOverhead: true,
    throws: true,
  });
}

/** A monitor is measured like an observer, but its cost does not depend on the other peers. */
async function benchmarkObserver(
  subject: ObserverSubject,
  settleCount: number,
  time: Ms,
  peers: number,
): Promise<DetectorBenchMetrics> {
  const heartbeat = await hostTurns(() => {
    const load = new ObserverLoad(subject, listRehearsedPeers(TIMED_PEERS));
    load.advance(settleCount);
    // A sample must contain the sweeps too, and a prober may skip intervals.
    const intervals = Math.max(
      CALLS_PER_SAMPLE / TIMED_PEERS,
      Math.ceil(load.findLongestDelay() / subject.interval),
    );
    const perSample = (intervals * load.messages) / settleCount;
    const [task] = createBench(time)
      .add('heartbeat', () => load.advance(intervals), { async: false })
      .runSync();
    return toNanosecondsPerCall(task!, Math.max(1, perSample));
  });
  const limits = { heartbeats: settleCount, maxPeers: peers, time: MAX_FILL_TIME_MS / 5 };
  const figures = { heartbeat, suspicion: null, state: await measureObserverMemory(subject, limits) };
  if (!subject.definition.observer) return figures;
  const sizes = [...SCALING_PEERS.filter((size) => size < peers), peers];
  return { ...figures, scaling: await measureScaling(subject, sizes, time) };
}

/** The baseline detector, which only stores the last arrival time. */
class LastArrival implements Detector {
  #last: Ms = 0;

  heartbeat(at: Ms): Ms {
    this.#last = at;
    return this.#last;
  }
}

/**
 * Returns a task that queries suspicion levels at random times up to two intervals after the last heartbeat,
 * both before and after the next heartbeat is due.
 */
function createSuspicionTask(
  detector: Detector,
  { at, slots, interval }: SyntheticHeartbeats,
  heard: number,
  random: Rng,
): () => number {
  const last = at[(heard - 1) % at.length]! + Math.floor((heard - 1) / at.length) * slots * interval;
  const instants = Float64Array.from(
    { length: CALLS_PER_SAMPLE },
    () => last + 2 * interval * random.float(),
  );
  return () => {
    let sum = 0;
    for (const now of instants) sum += detector.suspicion!(now);
    return sum;
  };
}

/**
 * Converts a tinybench result to nanoseconds per call.
 * @param batch The number of calls in each sample.
 */
function toNanosecondsPerCall({ name, result }: Task, batch: number): CallTimingStats {
  if (result.state !== 'completed') throw new Error(`the task "${name}" did not complete: ${result.state}`);
  const { samplesCount: samples, mean, p50, p99, moe, rme } = result.latency;
  const ns = (ms: Ms): number => (1e6 * ms) / batch;
  return { samples, mean: ns(mean), p50: ns(p50), p99: ns(p99), moe: ns(moe), rme };
}

async function measureMemoryPerPeer(
  settled: () => Detector,
  requestedPeers: number,
  heartbeats: number,
  nsEach: number,
): Promise<DetectorMemoryUsage> {
  // The first, rough measurement estimates how many instances fit into memory. It also makes V8 compile the
  // detector, so that the compiled code does not count in the final measurement.
  const estimate = Math.max(1, await measureBytesPerInstance(settled, 20));
  const inMemory = Math.min(MAX_TOTAL_INSTANCE_BYTES, freemem() / 2) / estimate;
  const inTime = (1e6 * MAX_FILL_TIME_MS) / (nsEach * heartbeats);
  const peers = Math.max(1, Math.floor(Math.min(requestedPeers, inMemory, inTime)));
  return { bytesPerPeer: await measureBytesPerInstance(settled, peers), peers, heartbeats };
}

export const BENCHMARK_SEED = 42;
export const BENCHMARK_HEARTBEAT_INTERVAL_MS: Ms = 100;
/** The mean of the exponentially distributed delay of the synthetic heartbeats. */
const MEAN_JITTER_MS: Ms = 3;
const LOSS_PROBABILITY = 0.01;

export function describeSyntheticHeartbeats(interval: Ms): string {
  return `heartbeats every ${formatDurationSpaced(interval)}, ${MEAN_JITTER_MS} ms of jitter, ${100 * LOSS_PROBABILITY}% lost`;
}

/** Generates `count` received heartbeats, with random jitter and loss. */
export function generateSyntheticHeartbeats(
  random: Rng,
  count: number,
  interval: Ms = BENCHMARK_HEARTBEAT_INTERVAL_MS,
): SyntheticHeartbeats {
  const seq = new Uint32Array(count);
  let slots = 0;
  for (let heard = 0; heard < count; slots++) if (random.float() >= LOSS_PROBABILITY) seq[heard++] = slots;
  const sentAt = Float64Array.from(seq, (slot) => slot * interval);
  return {
    at: sentAt.map((sent) => sent + random.exponential(MEAN_JITTER_MS)),
    seq,
    sentAt,
    slots,
    interval,
  };
}
