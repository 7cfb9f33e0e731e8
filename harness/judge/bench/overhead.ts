/**
 * Measures the CPU time and memory of a run's detectors. They run in a worker thread, where they cannot
 * change the state that was scored and can be stopped if they hang.
 */
import { extname } from 'node:path';
import { Piscina } from 'piscina';
import type { DetectorDefinition } from '../../base/detector.ts';
import type { DetectorOverhead, MeasuredOverhead } from '../../base/measured.ts';
import type { Candidate } from '../../base/model/candidate.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { hidesHeartbeats, isRealSystem } from '../../base/subject.ts';
import { getErrorMessage } from '../../base/util/errors.ts';
import { isExternalProgram, isObjectDetector, withoutOwnTrials } from '../../candidates/loading/kinds.ts';
import { loadDetector } from '../../candidates/loading/load.ts';
import { getProcessCpuTime } from './cpu-time.ts';
import { buildOverheadCacheKey, type DetectorMeasurementRequest } from './memory.ts';
import type { DetectorCpuAndMemoryCost } from './overhead-thread.ts';
import { readSavedCost, saveCost } from './saved-costs.ts';

export interface ConfigurationToMeasure extends DetectorMeasurementRequest {
  /** The reason why the run skips measuring this configuration, if it does. */
  readonly notMeasured?: string | undefined;
}

export interface MeasurementTimeLimits {
  /** The CPU time budget. No new measurement starts once it is used up. */
  readonly cpuTime: Ms;
  /** The wall time after which a detector is assumed to hang. */
  readonly timeout: Ms;
}

/** On a busy host, a measurement can take ten times its CPU time. */
const DEFAULT_LIMITS: MeasurementTimeLimits = { cpuTime: 7000, timeout: 30_000 };
const MAX_HEAP_MB = 512;

/** The reason shown for detectors that were not measured because the run was interrupted. */
export const RUN_INTERRUPTED_REASON = 'the run was interrupted';

type MeasuringThread = Piscina<DetectorMeasurementRequest, DetectorCpuAndMemoryCost>;

function createMeasuringThread(minThreads = 0): MeasuringThread {
  return new Piscina({
    filename: new URL(`./overhead-thread${extname(import.meta.url)}`, import.meta.url).href,
    minThreads,
    maxThreads: 1,
    idleTimeout: 5000,
    resourceLimits: { maxOldGenerationSizeMb: MAX_HEAP_MB },
  }).on('error', () => undefined); // A detector's timer can throw after the measurement has finished.
}

/** Built-in detectors start nothing, so all runs in a process share one thread for them. */
const builtInThread = createMeasuringThread();

/** A thread that has run no user's code yet. The next measurement takes it. */
let startedThread: MeasuringThread | undefined;

/** Lets a thread load flatline in the background, which takes about as long as a measurement. */
export function startMeasuringThread(): void {
  startedThread ??= createMeasuringThread(1);
}

function takeMeasuringThread(): MeasuringThread {
  const thread = startedThread ?? createMeasuringThread();
  startedThread = undefined;
  return thread;
}

/**
 * The costs that this process has measured, by detector and then by cache key. A test that calls `run()` many
 * times would otherwise spend most of its time measuring the same detector.
 */
const knownCosts = new WeakMap<DetectorDefinition, Map<string, DetectorCpuAndMemoryCost>>();

/**
 * Measures the CPU time and memory of each configuration. A configuration that occurs in several scenarios is
 * measured once, at the first scenario's heartbeat interval. A failed measurement does not throw, but is
 * reported in that configuration's entry.
 */
export async function measureDetectorOverhead(
  configurations: readonly ConfigurationToMeasure[],
  stop: AbortSignal,
  limits: MeasurementTimeLimits = DEFAULT_LIMITS,
): Promise<MeasuredOverhead> {
  const meter = new DetectorMeter(stop, limits);
  const detectors: DetectorOverhead[] = [];
  try {
    for (const [label, uses] of Map.groupBy(configurations, ({ candidate }) => candidate.label)) {
      const notMeasured = whyNotMeasured(uses);
      detectors.push({
        label,
        ...(notMeasured === undefined ? await meter.costOf(uses[0]!) : { notMeasured }),
      });
    }
  } finally {
    await meter.close();
  }
  return { detectors };
}

/**
 * Returns why a configuration is not measured, or undefined if it can be.
 * @param uses All occurrences of one label, across scenarios.
 */
function whyNotMeasured(uses: readonly ConfigurationToMeasure[]): string | undefined {
  const sources = new Set(uses.map(({ candidate }) => candidate.file ?? candidate.detector));
  if (sources.size > 1) return 'several different detectors have this name';
  return whyImpossible(uses[0]!.candidate) ?? uses.find((use) => use.notMeasured !== undefined)?.notMeasured;
}

export function isMeasuredFile(candidate: Candidate): boolean {
  return candidate.file !== undefined && whyImpossible(candidate) === undefined;
}

function whyImpossible({ file, pattern, modelOf }: Candidate): string | undefined {
  if (isRealSystem(pattern)) return 'flatline cannot measure the detector inside a real system';
  if (modelOf !== undefined) return 'a model does not have the overhead of the real system';
  if (hidesHeartbeats(pattern)) return 'this protocol does not use a detector';
  if (isExternalProgram(file)) return 'the detector is an external program';
  if (isObjectDetector(file))
    return 'the detector was passed as an object; pass the path of its file to measure it in isolation';
  return undefined;
}

export class DetectorMeter {
  readonly #stop: AbortSignal;
  readonly #limits: MeasurementTimeLimits;
  readonly #startedAt: Ms = getProcessCpuTime();
  /** The thread for detectors from files. It ends with the run, along with anything that they started. */
  readonly #fileThread = takeMeasuringThread();
  /**
   * The error message for each detector whose measurement failed. The other configurations of such a detector
   * are skipped.
   */
  readonly #failures = new Map<string, string>();

  constructor(stop: AbortSignal, limits: MeasurementTimeLimits) {
    this.#stop = stop;
    this.#limits = limits;
  }

  async costOf(request: DetectorMeasurementRequest): Promise<DetectorCpuAndMemoryCost> {
    const { interval } = request;
    const candidate = withoutOwnTrials(request.candidate);
    const source = candidate.file ?? candidate.detector;
    const isBuiltIn = candidate.file === undefined;
    const thread = isBuiltIn ? builtInThread : this.#fileThread;
    const timeout = AbortSignal.timeout(this.#limits.timeout);
    try {
      const definition = await loadDetector(candidate);
      const costs = knownCosts.getOrInsertComputed(
        definition,
        () => new Map<string, DetectorCpuAndMemoryCost>(),
      );
      const key = buildOverheadCacheKey(definition, candidate);
      const cached = costs.get(key) ?? (isBuiltIn ? readSavedCost(key) : undefined);
      if (cached) return cached;
      const notMeasured = this.#failures.get(source) ?? this.#findStopReason();
      if (notMeasured !== undefined) return { notMeasured };
      const cost = await thread.run(
        { candidate, interval },
        { signal: AbortSignal.any([this.#stop, timeout]) },
      );
      costs.set(key, cost);
      if (isBuiltIn) saveCost(key, cost);
      return cost;
    } catch (error) {
      if (this.#stop.aborted) return { notMeasured: RUN_INTERRUPTED_REASON };
      const notMeasured = timeout.aborted
        ? `the measurement did not finish within ${this.#limits.timeout / 1000} s; use flatline bench`
        : `the measurement failed: ${getErrorMessage(error)}`;
      this.#failures.set(source, notMeasured);
      return { notMeasured };
    }
  }

  close(): Promise<void> {
    return this.#fileThread.destroy();
  }

  #findStopReason(): string | undefined {
    if (this.#stop.aborted) return RUN_INTERRUPTED_REASON;
    if (getProcessCpuTime() - this.#startedAt < this.#limits.cpuTime) return undefined;
    return 'the run has too many different detectors to measure them all; use flatline bench';
  }
}
