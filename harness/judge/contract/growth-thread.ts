/**
 * Measures whether the memory of a detector keeps growing, with the heartbeats of one peer or with peers that
 * come and go. Its own thread gives it a quiet heap.
 */

import type { DeadlineSearchContext, Detector, DetectorDefinition } from '../../base/detector.ts';
import type { Candidate } from '../../base/model/candidate.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { containTask } from '../../base/side-effects/contain.ts';
import { Rng } from '../../base/stats/random.ts';
import { DAY } from '../../base/util/units.ts';
import { loadDetector } from '../../candidates/loading/load.ts';
import { runUntilForgotten } from '../../candidates/monitors/detector.ts';
import { buildMonitorSource } from '../../candidates/monitors/supply.ts';
import { findReplayability } from '../../candidates/observers/candidate.ts';
import type { ObserverSubject } from '../../candidates/observers/host.ts';
import { listRehearsedPeers, Rehearsal, type ScriptedNetwork } from '../../candidates/observers/rehearsal.ts';
import { hostTurns } from '../../candidates/observers/virtual-observer.ts';
import { readSettledMemory } from '../bench/heap.ts';
import type { DetectorMeasurementRequest } from '../bench/memory.ts';

/** A detector whose memory is level between these numbers of heartbeats needs no longer test. */
const SCREENING_HEARTBEATS = { from: 50_000, to: 500_000 };
/**
 * The heartbeats after which a slower detector's memory is first compared. Many `level` detectors sum their window
 * on each heartbeat, and an observer has timers and promises.
 */
const SLOW_SCREENING_END = 200_000;
/** The largest window that a detector need not declare. A judgement call: over a day at 100 ms. */
const MAX_UNDECLARED_WINDOW_HEARTBEATS = 1_000_000;
/** The growth that compiled code can explain. A judgement call. */
const MAX_NOISE_BYTES = 64_000;
/** A detector that needs more for one peer fails at once, before it exhausts the heap. */
const MAX_GROWTH_BYTES = 500_000_000;
/** A buffer that is trimmed in batches grows and shrinks, so one reading says little. */
const READINGS_PER_SPAN = 8;
/**
 * The spans whose readings are compared, as multiples of the window. They are more than a factor of two apart,
 * because a collection may grow only when its size has doubled.
 */
const EARLY_SPAN = { from: 1, to: 1.3 };
const LATE_SPAN = { from: 2.7, to: 3 };
/** Some detectors leak only after a loss or a suspicion, so the input has many of both. */
const LOSS_PROBABILITY = 0.05;
const MAX_LOST_HEARTBEATS = 10;
/**
 * The number of heartbeats per request for a suspicion level, which can cost far more than a heartbeat. A
 * leak of one number per request still shows.
 */
const HEARTBEATS_PER_LEVEL = 10;

/** The most past peers that a detector may remember without a limit on their age. A judgement call. */
const MAX_REMEMBERED_PEERS = 10_000;
const SCREENING_PEERS = { from: 1000, to: 5000 };
/** Peers follow each other at this distance, so that a registry has time to prune however patient it is. */
const PEER_SPACING_MS: Ms = 3 * DAY;
const HEARTBEATS_PER_PEER = 3;
const MAX_FIRST_LOAD_INTERVALS = 4 * MAX_UNDECLARED_WINDOW_HEARTBEATS;

export interface MemoryGrowth {
  readonly bytes: number;
  readonly count: number;
  readonly of: 'heartbeats' | 'peers';
}

interface Load {
  readonly of: MemoryGrowth['of'];
  /** Continues the load up to a total number of heartbeats or peers. */
  readonly feedUntil: (total: number) => void | Promise<void>;
  readonly screening: { readonly from: number; readonly to: number };
  /** The number up to which memory may grow. */
  readonly window: number;
}

/** Returns the last reading of a detector that keeps growing, or undefined if its memory levels off. */
export default function work(request: DetectorMeasurementRequest): Promise<MemoryGrowth | undefined> {
  return containTask(() => findUnboundedGrowth(request));
}

async function findUnboundedGrowth({
  candidate,
  interval,
}: DetectorMeasurementRequest): Promise<MemoryGrowth | undefined> {
  const definition = await loadDetector(candidate);
  const { params } = candidate;
  const declared = definition.memory?.(params) ?? 0;
  const window = Math.max(MAX_UNDECLARED_WINDOW_HEARTBEATS, Number.isFinite(declared) ? declared : 0);
  const subject = { definition, params, interval };
  if (definition.observer || (definition.monitor && (await findReplayability(subject)).kind !== 'exact')) {
    const screening = { ...SCREENING_HEARTBEATS, to: SLOW_SCREENING_END };
    return measureGrowth({ of: 'heartbeats', feedUntil: createRehearser(subject), screening, window });
  }
  const context: DeadlineSearchContext = { interval, skipsDeadlineSearch: true };
  const ofOnePeer = await measureGrowth({
    of: 'heartbeats',
    feedUntil: createFeeder(definition.create(params, context), interval),
    screening: definition.isPolled
      ? { ...SCREENING_HEARTBEATS, to: SLOW_SCREENING_END }
      : SCREENING_HEARTBEATS,
    window,
  });
  if (ofOnePeer) return ofOnePeer;
  return measureGrowth({
    of: 'peers',
    feedUntil: createPeerReplacer(definition, params, context),
    screening: SCREENING_PEERS,
    window: MAX_REMEMBERED_PEERS,
  });
}

async function measureGrowth({ of, feedUntil, screening, window }: Load): Promise<MemoryGrowth | undefined> {
  await feedUntil(screening.from);
  const bytesAtStart = await readSettledMemory();
  const readAt = async (count: number): Promise<MemoryGrowth> => {
    await feedUntil(count);
    return { bytes: (await readSettledMemory()) - bytesAtStart, count, of };
  };
  if ((await readAt(screening.to)).bytes <= MAX_NOISE_BYTES) return undefined;

  let earlyPeakBytes = 0;
  for (const count of drawReadingPoints(EARLY_SPAN, window)) {
    const reading = await readAt(count);
    if (reading.bytes > MAX_GROWTH_BYTES) return reading;
    earlyPeakBytes = Math.max(earlyPeakBytes, reading.bytes);
  }
  let last: MemoryGrowth | undefined;
  for (const count of drawReadingPoints(LATE_SPAN, window)) {
    last = await readAt(count);
    if (last.bytes <= earlyPeakBytes + MAX_NOISE_BYTES) return undefined;
  }
  return last;
}

/** Returns a function that lets peers appear, each with an instance of its own, and fall silent for good. */
function createPeerReplacer(
  definition: DetectorDefinition,
  params: Candidate['params'],
  context: DeadlineSearchContext,
): Load['feedUntil'] {
  // The heartbeats of the first load must lie in the past.
  const start = MAX_FIRST_LOAD_INTERVALS * context.interval;
  let peers = 0;
  return (total) => {
    for (; peers < total; peers++) {
      const first = start + peers * PEER_SPACING_MS;
      const arrivals = Array.from(
        { length: HEARTBEATS_PER_PEER },
        (_, seq) => first + seq * context.interval,
      );
      if (definition.monitor) {
        runUntilForgotten(buildMonitorSource(definition, params, context), arrivals);
        continue;
      }
      const detector = definition.create(params, context);
      for (const [seq, at] of arrivals.entries()) detector.heartbeat(at, seq, at);
      detector.suspicion?.(first + DAY);
    }
  };
}

/** The points are irregular, so that they cannot keep step with a detector that trims in batches. */
function drawReadingPoints({ from, to }: typeof EARLY_SPAN, window: number): number[] {
  const random = new Rng(1, `readings from ${from}`);
  const within = Array.from({ length: READINGS_PER_SPAN - 1 }, () => from + (to - from) * random.float());
  return [...within.sort((a, b) => a - b), to].map((multiple) => Math.round(multiple * window));
}

/** Returns a function that feeds heartbeats, with jitter that never repeats, up to a total number. */
function createFeeder(detector: Detector, interval: Ms): (total: number) => void {
  const random = new Rng(1, 'memory growth');
  let fed = 0;
  let seq = 0;
  return (total) => {
    for (; fed < total; fed++) {
      const sentAt = seq * interval;
      const at = sentAt + (random.float() * interval) / 10;
      detector.heartbeat(at, seq, sentAt);
      if (fed % HEARTBEATS_PER_LEVEL === 0) detector.suspicion?.(at + interval / 2);
      const lost = random.float() < LOSS_PROBABILITY ? Math.ceil(random.float() * MAX_LOST_HEARTBEATS) : 0;
      seq += 1 + lost;
    }
  };
}

/** Like `createFeeder`, for a detector that runs as an observer. An interval counts as one heartbeat. */
function createRehearser(subject: ObserverSubject): Load['feedUntil'] {
  const { interval } = subject;
  const random = new Rng(1, 'memory growth');
  let dueLosses = 0;
  let rehearsal: Rehearsal | undefined;
  const network: ScriptedNetwork = () => {
    // The record of opinions is not the detector's memory.
    rehearsal!.changes.length = 0;
    if (dueLosses-- > 0) return undefined;
    if (random.float() < LOSS_PROBABILITY) dueLosses = Math.ceil(random.float() * MAX_LOST_HEARTBEATS);
    return (random.float() * interval) / 10;
  };
  return (total) =>
    hostTurns(() => {
      rehearsal ??= new Rehearsal(subject, { peers: listRehearsedPeers(1), seed: 1 });
      rehearsal.network = network;
      rehearsal.run(total * interval - rehearsal.now);
      if (rehearsal.failure) throw rehearsal.failure.error;
    });
}
