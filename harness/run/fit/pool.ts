/** Records trials and fits detectors side by side. The results do not depend on the number of threads. */
import { extname } from 'node:path';
import { Piscina } from 'piscina';
import { FlatlineError } from '../../base/util/errors.ts';
import { isObjectDetector } from '../../judge/candidates/kinds.ts';
import {
  type DetectorFit,
  type DetectorFitTask,
  fitDetector,
} from '../../judge/tuning/search/fit-detector.ts';
import { Semaphore } from '../cluster/semaphore.ts';
import { type RecordedTuningTrial, type RecordingTask, recordTrials } from './record-trials.ts';
import type { FitThreadTask, ValueOrFailure } from './thread.ts';

/** Below this many heartbeats, starting a thread takes longer than a fit. */
const MIN_HEARTBEATS_FOR_THREADS = 1_000_000;
/** Without a limit, V8 grows the young generation of each thread to 192 MB. */
const MAX_YOUNG_GENERATION_MB = 48;

export class FitPool {
  readonly #jobs: number;
  /** Limits the recording tasks in progress, and so the number of trial plans in memory. */
  readonly #recordingSlots: Semaphore;
  readonly #stop: AbortSignal;
  #threads: Piscina<FitThreadTask, ValueOrFailure> | undefined;

  /** @param heartbeats the number of heartbeats in all tuning trials */
  constructor(jobs: number, heartbeats: number, stop: AbortSignal) {
    this.#jobs = heartbeats < MIN_HEARTBEATS_FOR_THREADS ? 1 : jobs;
    this.#recordingSlots = new Semaphore(2 * this.#jobs - 1);
    this.#stop = stop;
  }

  record(planTask: () => RecordingTask): Promise<RecordedTuningTrial[]> {
    return this.#recordingSlots.use(1, async () => {
      this.#stop.throwIfAborted();
      if (this.#jobs === 1) return recordTrials(planTask(), this.#stop);
      return this.#runInThread({ kind: 'record', ...planTask() });
    });
  }

  fit(task: DetectorFitTask): Promise<DetectorFit> {
    if (this.#jobs === 1 || isObjectDetector(task.subject.file)) return fitDetector(task, this.#stop);
    return this.#runInThread({ kind: 'fit', ...task });
  }

  async #runInThread<Value>(task: FitThreadTask): Promise<Value> {
    this.#threads ??= new Piscina({
      filename: new URL(`./thread${extname(import.meta.url)}`, import.meta.url).href,
      minThreads: 0,
      maxThreads: this.#jobs,
      idleTimeout: Number.POSITIVE_INFINITY,
      resourceLimits: { maxYoungGenerationSizeMb: MAX_YOUNG_GENERATION_MB },
    });
    // Each task gets a signal of its own, because Node.js warns of many listeners on one.
    const outcome = await this.#threads.run(task, { signal: AbortSignal.any([this.#stop]) });
    if ('failure' in outcome) throw FlatlineError.from(outcome.failure);
    return outcome.value as Value;
  }

  async close(): Promise<void> {
    await this.#threads?.destroy();
  }
}
