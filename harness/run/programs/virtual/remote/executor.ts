/** Sends trials of programs to workers, and puts their files where a local child would have written them. */
import { randomUUID } from 'node:crypto';
import { rmSync } from 'node:fs';
import { FlatlineError } from '../../../../base/util/errors.ts';
import { ensureFolder } from '../../../../base/util/files.ts';
import type { RemoteJobRunner, RemoteWorkers } from '../../../../base/workers/work.ts';
import { readTrialPlan, writeTrialPlan } from '../../../../trace/live-trial.ts';
import { Semaphore } from '../../../cluster/semaphore.ts';
import type { TrialOrder, VirtualTrialOutcome } from '../channel.ts';
import type { LocalExecutor, TrialExecutor } from '../local-executor.ts';
import type { ProgramJob, ProgramJobInput, ProgramJobResult } from './messages.ts';
import { createDifferentSourcesError, describeSources, listDifferencesFromWorker } from './sources.ts';
import { writeTrialFiles } from './trial-files.ts';

/** A worker finds its next job waiting, while the run reads the result of the last one. */
const JOBS_PER_THREAD = 3;

type ProgramJobRunner = RemoteJobRunner<ProgramJob, ProgramJobResult>;

export class RemoteExecutor implements TrialExecutor {
  readonly #workers: RemoteWorkers;
  readonly #local: LocalExecutor;
  readonly #localSlot = new Semaphore(1);
  readonly #runners = new Map<string | undefined, Promise<ProgramJobRunner>>();
  readonly #running = new Set<(reason: Error) => void>();

  /** @param local repeats the first trial of each system, to see which files it loads, and each trial that fails */
  constructor(workers: RemoteWorkers, local: LocalExecutor) {
    this.#workers = workers;
    this.#local = local;
  }

  get size(): number {
    return JOBS_PER_THREAD * Math.max(1, this.#workers.threads);
  }

  async start(): Promise<void> {
    if (this.#workers.trust) return this.#local.start();
    throw new FlatlineError('workers-unavailable', 'no worker may run your programs', {
      fix: 'start the workers with --trust, in a copy of this directory, if you trust everyone who can reach the queue',
    });
  }

  async run(order: TrialOrder): Promise<VirtualTrialOutcome> {
    const { folder, eventLog } = order;
    const job = { folder, plan: readTrialPlan(folder), eventLog };
    const runner = await this.#getRunner(job);
    const { outcome, files, loaded } = await this.#unlessHalted(runner.run(job));
    const differences = loaded ? listDifferencesFromWorker(loaded.sources) : [];
    if (differences.length > 0) throw createDifferentSourcesError(loaded!.worker, differences);
    // The worker may be to blame for an error, as when its child was killed.
    if (outcome.how === 'failed')
      return this.#localSlot.use(1, () => this.#local.run(order, () => undefined));
    writeTrialFiles(folder, files);
    return outcome;
  }

  async halt(): Promise<void> {
    for (const reject of this.#running)
      reject(new FlatlineError('interrupted', 'the simulation was stopped'));
    await this.#local.halt();
  }

  close(): Promise<void> {
    return this.#local.close();
  }

  #getRunner(job: ProgramJob): Promise<ProgramJobRunner> {
    const file = job.plan.pattern?.file;
    const runner = this.#runners.getOrInsertComputed(file, () => this.#begin(job));
    return runner;
  }

  async #begin(sample: ProgramJob): Promise<ProgramJobRunner> {
    const { folder, plan } = sample;
    const loaded = await this.#localSlot.use(1, () => this.#local.listLoadedFiles({ folder }));
    rmSync(folder, { recursive: true });
    ensureFolder(folder);
    writeTrialPlan(folder, plan);
    const input: ProgramJobInput = { id: randomUUID(), sample, sources: describeSources(loaded) };
    return this.#workers.begin('program', input);
  }

  #unlessHalted<T>(work: Promise<T>): Promise<T> {
    const { promise, resolve, reject } = Promise.withResolvers<T>();
    this.#running.add(reject);
    work.then(resolve, reject);
    return promise.finally(() => this.#running.delete(reject));
  }
}
