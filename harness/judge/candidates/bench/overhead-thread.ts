/** Measures the CPU time and memory of one detector within milliseconds, with the code of `flatline bench` and `state_bytes`. */
import { Bench } from 'tinybench';
import type * as detectorModule from '../../../base/detector.ts';
import { type Detector, type DetectorDefinition, FamilyDetector } from '../../../base/detector.ts';
import type { DetectorOverhead } from '../../../base/measured.ts';
import type { Ms } from '../../../base/model.ts';
import { greatest, least, median } from '../../../base/stats/arrays.ts';
import type { Estimate } from '../../../base/stats/intervals.ts';
import { Rng } from '../../../base/stats/random.ts';
import { messageOf } from '../../../base/util/errors.ts';
import { importCopy } from '../../../base/util/modules.ts';
import { loadDetector } from '../load.ts';
import { cpuTime } from './cpu-time.ts';
import type * as loops from './hear.ts';
import { BATCH, beats, HEARTBEATS, SEED, timing } from './measure.ts';
import { heartbeatsToFill, measureState, type StateQuestion } from './memory.ts';

export type DetectorCost = Omit<DetectorOverhead, 'label'>;

/** The fastest and the slowest of six rounds are a 97% confidence interval of their median. */
const ROUNDS = 6;
const ROUND_TIME: Ms = 1.5;
const MIN_BATCHES = 9;
/** Far shorter than a time slice of the scheduler, so that a busy machine preempts few batches. */
const BATCH_NANOSECONDS = 50_000;
/** V8 compiles in the background, which takes longer on a busy machine. So rounds go on until they agree. */
const MAX_ROUNDS = 24;
const AGREEING_RATIO = 1.3;
/** CPU time for each of filling the window, timing, and a step of the memory measurement. */
const MAX_FILL_TIME: Ms = 100;
const MAX_TIMING_TIME: Ms = 200;
const MAX_MEMORY_TIME: Ms = 700;
/** Heartbeats between two looks at the CPU time while the window fills. */
const FILL_STEP = 50;

const TOO_SLOW = 'the detector is too slow to measure within a run; use flatline bench';

// What a detector prints here would be mixed into the output of the run.
for (const stream of ['stdout', 'stderr'] as const) process[stream].write = (): boolean => true;

export default async function work(question: StateQuestion): Promise<DetectorCost> {
  try {
    const definition = await loadDetector(question.candidate);
    const cpuPerHeartbeat = await timePerHeartbeat(definition, question);
    if (!cpuPerHeartbeat) return { notMeasured: TOO_SLOW };
    return {
      cpuPerHeartbeat,
      memoryPerPeer: await memoryPerPeer(definition, question, cpuPerHeartbeat.value),
    };
  } catch (error) {
    return { notMeasured: `the detector threw an error while it was measured: ${messageOf(error)}` };
  }
}

/** In nanoseconds; undefined if the detector is too slow. The median batch of a round is one that nothing preempted. */
async function timePerHeartbeat(
  definition: DetectorDefinition,
  { candidate, interval }: StateQuestion,
): Promise<(Estimate & { readonly value: number }) | undefined> {
  // a loop that all detectors shared would become megamorphic, and slow down all but the first
  const name = candidate.file ?? candidate.detector;
  const { hear, hearing } = await importCopy<typeof loops>('./hear', import.meta.url, name);
  const heard = beats(new Rng(SEED, 'bench'), HEARTBEATS, interval);
  const detector = await withOwnCallSites(definition.create(candidate.params, { interval }), name);

  const toFill = heartbeatsToFill(definition, candidate);
  const fillStart = cpuTime();
  let filled = 0;
  for (; filled < toFill; filled += FILL_STEP) {
    hear(detector, heard, filled, FILL_STEP);
    if (cpuTime() - fillStart > MAX_FILL_TIME) return undefined;
  }

  const hearNext = hearing(detector, heard, filled);
  const medians: number[] = [];
  const timingStart = cpuTime();
  while (medians.length < MAX_ROUNDS) {
    const batch = batchFor(medians.at(-1));
    const bench = new Bench({ time: ROUND_TIME, iterations: MIN_BATCHES, warmup: false, throws: true });
    const [task] = bench.add('heartbeat', () => hearNext(batch), { async: false }).runSync();
    medians.push(timing(task!, batch).p50);
    // the first round is the warm-up
    if (medians.length <= ROUNDS) continue;
    const last = medians.slice(-ROUNDS);
    if (greatest(last) <= AGREEING_RATIO * least(last) || cpuTime() - timingStart > MAX_TIMING_TIME) break;
  }
  const rounds = medians.slice(-ROUNDS);
  return { value: median(rounds)!, low: least(rounds), high: greatest(rounds), n: ROUNDS };
}

/** @param nsPerHeartbeat in the previous round, if there was one */
function batchFor(nsPerHeartbeat: number | undefined): number {
  if (nsPerHeartbeat === undefined) return FILL_STEP;
  return Math.min(BATCH, Math.ceil(BATCH_NANOSECONDS / nsPerHeartbeat));
}

/** Most detectors share the class `FamilyDetector`, whose call sites would become megamorphic too. This gives one a copy of the class. */
async function withOwnCallSites(detector: Detector, name: string): Promise<Detector> {
  if (!(detector instanceof FamilyDetector)) return detector;
  const copy = await importCopy<typeof detectorModule>('../../../base/detector', import.meta.url, name);
  return new copy.FamilyDetector(detector.state, detector.margin);
}

class TooSlow extends Error {}

async function memoryPerPeer(
  definition: DetectorDefinition,
  { candidate, interval }: StateQuestion,
  nsPerHeartbeat: number,
): Promise<Estimate> {
  const rejectSlow = (heartbeats: number): void => {
    if ((heartbeats * nsPerHeartbeat) / 1e6 > MAX_MEMORY_TIME) throw new TooSlow();
  };
  try {
    const { bytesPerPeer, peers } = await measureState(definition, candidate, interval, rejectSlow);
    return {
      value: bytesPerPeer,
      n: peers,
      note: 'no confidence interval, because the heap is measured for all instances together',
    };
  } catch (error) {
    if (error instanceof TooSlow) return { value: null, note: TOO_SLOW };
    throw error;
  }
}
