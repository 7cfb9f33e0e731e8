/** Measures one detector: time per heartbeat, time per suspicion level, and memory. */
import { freemem } from 'node:os';
import { Bench, type Task } from 'tinybench';
import type { Detector } from '../../../base/detector.ts';
import type { Candidate, Ms } from '../../../base/model.ts';
import { Rng } from '../../../base/stats/random.ts';
import { loadDetector } from '../load.ts';
import { hear, hearing, type SyntheticHeartbeats } from './hear.ts';
import { bytesEach } from './memory.ts';
import type { BenchFigures, State, Timing } from './result.ts';

/** Calls per sample: enough to make reading the clock negligible, few enough for slow detectors. */
export const BATCH = 1000;
export const HEARTBEATS = 10 * BATCH;
/** Extra heartbeats after the window is full, so that start-up costs do not count. */
const SETTLE = 100;
/** Longest time to create the detectors for the memory measurement. */
const MAX_FILL_TIME: Ms = 5000;
const MAX_BYTES = 2 ** 30;

export interface Measurement {
  /** Absent: the baseline. */
  readonly candidate?: Candidate;
  readonly window: number;
  readonly seed: number;
  readonly time: Ms;
  readonly peers: number;
}

export async function measure({ candidate, window, seed, time, peers }: Measurement): Promise<BenchFigures> {
  const random = new Rng(seed, 'bench');
  const heard = beats(random, HEARTBEATS);
  const create = candidate ? await creator(candidate) : (): Detector => new LastArrival();
  const settleCount = window + SETTLE;
  const settled = (): Detector => {
    const detector = create();
    hear(detector, heard, 0, settleCount);
    return detector;
  };
  const bench = new Bench({
    time,
    iterations: 10,
    warmupTime: time / 4,
    warmupIterations: 2,
    subtractTimerOverhead: true,
    throws: true,
  });
  const hearNext = hearing(settled(), heard, settleCount);
  bench.add('heartbeat', () => hearNext(BATCH));
  if (create().suspicion) bench.add('suspicion', asking(settled(), heard, settleCount, random));
  const [heartbeat, suspicion] = (await bench.run()).map((task) => timing(task, BATCH));
  const state = await stateOf(settled, peers, settleCount, heartbeat!.p50);
  return { heartbeat: heartbeat!, suspicion: suspicion ?? null, state };
}

async function creator(candidate: Candidate): Promise<() => Detector> {
  const { create } = await loadDetector(candidate);
  return () => create(candidate.params, { interval: INTERVAL });
}

/** The baseline: the least that a detector can do. */
class LastArrival implements Detector {
  #last: Ms = 0;

  heartbeat(at: Ms): Ms {
    this.#last = at;
    return this.#last;
  }
}

/** Asks for levels up to two intervals after the last heartbeat: before and after the next one is due. */
function asking(
  detector: Detector,
  { at, slots }: SyntheticHeartbeats,
  heard: number,
  random: Rng,
): () => number {
  const last = at[(heard - 1) % at.length]! + Math.floor((heard - 1) / at.length) * slots * INTERVAL;
  const instants = Float64Array.from({ length: BATCH }, () => last + 2 * INTERVAL * random.float());
  return () => {
    let sum = 0;
    for (const now of instants) sum += detector.suspicion!(now);
    return sum;
  };
}

/** @param batch calls in each sample */
export function timing({ name, result }: Task, batch: number): Timing {
  if (result.state !== 'completed') throw new Error(`the task "${name}" did not complete: ${result.state}`);
  const { samplesCount: samples, mean, p50, p99, moe, rme } = result.latency;
  const ns = (ms: Ms): number => (1e6 * ms) / batch;
  return { samples, mean: ns(mean), p50: ns(p50), p99: ns(p99), moe: ns(moe), rme };
}

async function stateOf(
  settled: () => Detector,
  requestedPeers: number,
  heartbeats: number,
  nsEach: number,
): Promise<State> {
  // this first measurement also triggers compilation and caching, which must not count below
  const estimate = Math.max(1, await bytesEach(settled, 20));
  const inMemory = Math.min(MAX_BYTES, freemem() / 2) / estimate;
  const inTime = (1e6 * MAX_FILL_TIME) / (nsEach * heartbeats);
  const peers = Math.max(1, Math.floor(Math.min(requestedPeers, inMemory, inTime)));
  return { bytesPerPeer: await bytesEach(settled, peers), peers, heartbeats };
}

export const SEED = 42;
export const INTERVAL: Ms = 100;
/** Mean of the exponential jitter. */
const JITTER: Ms = 3;
const LOSS = 0.01;
/** Describes the heartbeats in reports. */
export const BEATS = `heartbeats every ${INTERVAL} ms, ${JITTER} ms of jitter, ${100 * LOSS}% lost`;

/** Creates `count` received heartbeats. */
export function beats(random: Rng, count: number, interval: Ms = INTERVAL): SyntheticHeartbeats {
  const seq = new Uint32Array(count);
  let slots = 0;
  for (let heard = 0; heard < count; slots++) if (random.float() >= LOSS) seq[heard++] = slots;
  const sentAt = Float64Array.from(seq, (slot) => slot * interval);
  return { at: sentAt.map((sent) => sent + random.exponential(JITTER)), seq, sentAt, slots, interval };
}
