/** Fits detectors side by side, each on one thread. The results do not depend on the number of threads. */
import { extname } from 'node:path';
import { Piscina } from 'piscina';
import { FlatlineError } from '../../base/util/errors.ts';
import { isObjectDetector } from '../../judge/candidates/kinds.ts';
import {
  type DetectorFit,
  type DetectorFitTask,
  fitDetector,
} from '../../judge/tuning/search/fit-detector.ts';
import { countTuningHeartbeats } from '../../judge/tuning/search/recording.ts';
import type { FitOrFailure } from './thread.ts';

/** Below this many heartbeats, starting a thread takes longer than a fit. */
const MIN_HEARTBEATS_FOR_THREADS = 200_000;
/** Without a limit, V8 grows the young generation of each thread to 192 MB. */
const MAX_YOUNG_GENERATION_MB = 48;

export class FitPool {
  readonly #jobs: number;
  readonly #stop: AbortSignal;
  #threads: Piscina<DetectorFitTask, FitOrFailure> | undefined;

  constructor(jobs: number, stop: AbortSignal) {
    this.#jobs = jobs;
    this.#stop = stop;
  }

  async fit(task: DetectorFitTask): Promise<DetectorFit> {
    const isSmall = countTuningHeartbeats(task.recording) < MIN_HEARTBEATS_FOR_THREADS;
    if (this.#jobs === 1 || isSmall || isObjectDetector(task.subject.file))
      return fitDetector(task, this.#stop);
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
    return outcome.fit;
  }

  async close(): Promise<void> {
    await this.#threads?.destroy();
  }
}
