/**
 * The worker thread that measures one detector's CPU time and memory at the end of a run. It reuses the code
 * behind `flatline bench` and the metric `state_bytes`, with much shorter time limits.
 */

import type * as detectorModule from '../../base/detector.ts';
import {
  type Detector,
  type DetectorDefinition,
  FamilyDetector,
  getMeasuringContext,
} from '../../base/detector.ts';
import type { DetectorOverhead } from '../../base/measured.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { containTask } from '../../base/side-effects/contain.ts';
import { Rng } from '../../base/stats/random.ts';
import { getErrorMessage } from '../../base/util/errors.ts';
import { importSeparateInstance } from '../../base/util/modules.ts';
import { loadDetector } from '../../candidates/loading/load.ts';
import { listRehearsedPeers } from '../../candidates/observers/rehearsal.ts';
import { hostTurns } from '../../candidates/observers/virtual-observer.ts';
import { getThreadCpuTime } from './cpu-time.ts';
import type * as loops from './hear.ts';
import { measureMeanCpuTime, measureReferenceTime, TIMING_ROUNDS } from './mean-time.ts';
import { BENCHMARK_SEED, generateSyntheticHeartbeats, SYNTHETIC_HEARTBEAT_COUNT } from './measure.ts';
import {
  countHeartbeatsToFillWindow,
  type DetectorMeasurementRequest,
  measureDetectorMemoryInThisThread,
} from './memory.ts';
import { ObserverLoad } from './observer-load.ts';

export type DetectorCpuAndMemoryCost = Omit<DetectorOverhead, 'label'>;

/**
 * The CPU time that a detector may use to fill its window before timing starts. A slower detector is not
 * measured.
 */
const MAX_FILL_TIME_MS: Ms = 150;
/** A sweep's cost is divided among this many peers. */
const OBSERVED_PEERS = 100;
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
  const { candidate, interval } = request;
  const definition = await loadDetector(candidate);
  const time = await (definition.monitor ? timeObserver : timeDetector)(definition, request);
  if (time === undefined) return { notMeasured: TOO_SLOW_MESSAGE, isTooSlow: true };
  const cpuReference = measureReferenceTime();
  const { bytesPerPeer, peers } = await measureDetectorMemoryInThisThread(definition, candidate, interval);
  return {
    cpuPerHeartbeat: {
      value: time,
      low: null,
      high: null,
      n: TIMING_ROUNDS,
      note: 'no confidence interval, because the rounds share one state of the compiler',
    },
    cpuReference,
    memoryPerPeer: {
      value: bytesPerPeer,
      n: peers,
      note: 'no confidence interval, because the heap is measured for all peers together',
    },
    ...(definition.monitor && !definition.observer && { hasInstancePerPeer: true }),
  };
}

/** Returns the nanoseconds per heartbeat or probe, or undefined if the detector is too slow. */
function timeObserver(
  definition: DetectorDefinition,
  { candidate, interval }: DetectorMeasurementRequest,
): Promise<number | undefined> {
  return hostTurns(() => {
    const subject = { definition, params: candidate.params, interval };
    const load = new ObserverLoad(subject, listRehearsedPeers(OBSERVED_PEERS));
    const feed = (count: number): number => {
      const before = load.messages;
      load.advance(Math.ceil(count / OBSERVED_PEERS));
      return load.messages - before;
    };
    const toFill = countHeartbeatsToFillWindow(definition, candidate);
    const fillStart = getThreadCpuTime();
    // The windows fill as far as the time allows.
    for (let filled = 0; filled < toFill && getThreadCpuTime() - fillStart < MAX_FILL_TIME_MS / 3; filled++)
      load.advance(1);
    const isTooSlow =
      load.messages > 0 && (getThreadCpuTime() - fillStart) * toFill > MAX_FILL_TIME_MS * load.messages;
    return isTooSlow ? undefined : measureMeanCpuTime(feed);
  });
}

/** Returns the nanoseconds per heartbeat, or undefined if the detector is too slow. */
async function timeDetector(
  definition: DetectorDefinition,
  { candidate, interval }: DetectorMeasurementRequest,
): Promise<number | undefined> {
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
  const fillStart = getThreadCpuTime();
  let filled = 0;
  for (; filled < toFill; filled += FILL_STEP_HEARTBEATS) {
    feedHeartbeats(detector, heartbeats, filled, FILL_STEP_HEARTBEATS);
    if (getThreadCpuTime() - fillStart > MAX_FILL_TIME_MS) return undefined;
  }

  const feedNext = createHeartbeatFeeder(detector, heartbeats, filled);
  return measureMeanCpuTime((count) => {
    feedNext(count);
    return count;
  });
}

/**
 * Rebuilds a `FamilyDetector` from a separately imported copy of that class. Most detectors share the class,
 * and V8 would run its shared code more slowly with each further detector that it sees.
 */
async function withOwnCallSites(detector: Detector, name: string): Promise<Detector> {
  if (!(detector instanceof FamilyDetector)) return detector;
  const copy = await importSeparateInstance<typeof detectorModule>(
    '../../base/detector',
    import.meta.url,
    name,
  );
  return new copy.FamilyDetector(detector.state, detector.margin);
}
