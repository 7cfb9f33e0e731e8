/**
 * Measures the CPU time and memory of the detectors of a run. They run in a thread, where they cannot touch the state that was scored,
 * and where one that hangs can be stopped.
 */
import { extname } from 'node:path';
import { Piscina } from 'piscina';
import type { DetectorOverhead, MeasuredOverhead } from '../../../base/measured.ts';
import type { Candidate, Ms } from '../../../base/model.ts';
import { messageOf } from '../../../base/util/errors.ts';
import { isObject, isProgram } from '../kinds.ts';
import { loadDetector } from '../load.ts';
import { cpuTime } from './cpu-time.ts';
import { costKey, type StateQuestion } from './memory.ts';
import type { DetectorCost } from './overhead-thread.ts';

export interface MeasuredConfiguration extends StateQuestion {
  /** Set if the run has a reason not to measure it. */
  readonly notMeasured?: string | undefined;
}

export interface MeasuringLimits {
  /** No further measurement starts after so much CPU time. */
  readonly cpuTime: Ms;
  /** Wall time after which a detector is taken to hang. */
  readonly timeout: Ms;
}

const LIMITS: MeasuringLimits = { cpuTime: 7000, timeout: 10_000 };
const MAX_HEAP_MB = 512;

export const INTERRUPTED = 'the run was interrupted';

type MeasuringThread = Piscina<StateQuestion, DetectorCost>;

function measuringThread(): MeasuringThread {
  return new Piscina({
    filename: new URL(`./overhead-thread${extname(import.meta.url)}`, import.meta.url).href,
    minThreads: 0,
    maxThreads: 1,
    idleTimeout: 5000,
    resourceLimits: { maxOldGenerationSizeMb: MAX_HEAP_MB },
  }).on('error', () => undefined); // a timer of a detector threw after it was measured
}

/** Built-in detectors cannot change, so all runs of a process share their thread and their measurements. */
const builtIn = { thread: measuringThread(), costs: new Map<string, DetectorCost>() };

/** One entry for each label, measured at the first heartbeat interval that it has. Never throws. */
export async function measureDetectors(
  configurations: readonly MeasuredConfiguration[],
  stop: AbortSignal,
  limits: MeasuringLimits = LIMITS,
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

/** @param uses of one label, in all scenarios */
function whyNotMeasured(uses: readonly MeasuredConfiguration[]): string | undefined {
  const sources = new Set(uses.map(({ candidate }) => candidate.file ?? candidate.detector));
  if (sources.size > 1) return 'several different detectors have this name';
  return whyImpossible(uses[0]!.candidate) ?? uses.find((use) => use.notMeasured !== undefined)?.notMeasured;
}

function whyImpossible({ file, pattern, modelOf }: Candidate): string | undefined {
  if (pattern?.isProduct) return 'flatline cannot measure the detector inside a real system';
  if (modelOf !== undefined) return 'a model does not have the overhead of the real system';
  if (pattern?.counts !== undefined) return 'this protocol does not use a detector';
  if (isProgram(file)) return 'the detector is an external program';
  if (isObject(file))
    return 'the detector was passed as an object; pass the path of its file to measure it in isolation';
  return undefined;
}

class DetectorMeter {
  readonly #stop: AbortSignal;
  readonly #limits: MeasuringLimits;
  readonly #startedAt: Ms = cpuTime();
  /** For detectors in files. The thread ends with the run, and so does whatever they have started. */
  readonly #ofFiles = { thread: measuringThread(), costs: new Map<string, DetectorCost>() };
  /** Why measuring a detector failed. Its other configurations are not tried. */
  readonly #failures = new Map<string, string>();

  constructor(stop: AbortSignal, limits: MeasuringLimits) {
    this.#stop = stop;
    this.#limits = limits;
  }

  async costOf({ candidate, interval }: StateQuestion): Promise<DetectorCost> {
    const source = candidate.file ?? candidate.detector;
    const { thread, costs } = candidate.file === undefined ? builtIn : this.#ofFiles;
    const timeout = AbortSignal.timeout(this.#limits.timeout);
    try {
      const key = costKey(await loadDetector(candidate), candidate);
      const known = costs.get(key);
      if (known) return known;
      const notMeasured = this.#failures.get(source) ?? this.#whyNoMore();
      if (notMeasured !== undefined) return { notMeasured };
      const cost = await thread.run(
        { candidate, interval },
        { signal: AbortSignal.any([this.#stop, timeout]) },
      );
      costs.set(key, cost);
      return cost;
    } catch (error) {
      if (this.#stop.aborted) return { notMeasured: INTERRUPTED };
      const notMeasured = timeout.aborted
        ? `the measurement did not finish within ${this.#limits.timeout / 1000} s; use flatline bench`
        : `the measurement failed: ${messageOf(error)}`;
      this.#failures.set(source, notMeasured);
      return { notMeasured };
    }
  }

  close(): Promise<void> {
    return this.#ofFiles.thread.destroy();
  }

  #whyNoMore(): string | undefined {
    if (this.#stop.aborted) return INTERRUPTED;
    if (cpuTime() - this.#startedAt < this.#limits.cpuTime) return undefined;
    return 'the run has too many different detectors to measure them all; use flatline bench';
  }
}
