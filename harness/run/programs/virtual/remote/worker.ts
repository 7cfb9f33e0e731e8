/** The worker's side of a trial of programs. It uses the worker's own copy of the user's project. */
import { mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { hostname, tmpdir } from 'node:os';
import { join, relative, resolve } from 'node:path';
import { ensureFolder } from '../../../../base/util/files.ts';
import { PLAN_FILE, writeTrialPlan } from '../../../../trace/live-trial.ts';
import { type OrphanProcessReaper, startOrphanReaper } from '../../../cluster/live/reaper.ts';
import type { TrialOrder } from '../channel.ts';
import { LocalExecutor } from '../local-executor.ts';
import type { ProgramJob, ProgramJobInput, ProgramJobResult } from './messages.ts';
import {
  createDifferentSourcesError,
  describeSources,
  listDifferencesFromRun,
  matchFolders,
  type ProgramSources,
} from './sources.ts';
import { createPathTranslator, readTrialFiles, translateTrialFiles } from './trial-files.ts';

const WORKER_NAME = `${hostname()}:${process.pid}`;

/** Runs the trials of one system for one run, one at a time. */
export class ProgramWorker {
  readonly #run: ProgramSources;
  readonly #reaper: OrphanProcessReaper;
  readonly #executor: LocalExecutor;
  readonly #scratchFolder = realpathSync(mkdtempSync(join(tmpdir(), 'flatline-virtual-')));
  /** The directory of the current trial. */
  readonly #folder = join(this.#scratchFolder, 'trial');
  #own = describeSources([]);
  #comparedFiles = new Set<string>();

  /**
   * The caller must `close` the worker.
   * @throws if this machine has other files, packages or another Node.js than the run's
   */
  static async open({ sources, sample }: ProgramJobInput): Promise<ProgramWorker> {
    const worker = new ProgramWorker(sources, await startOrphanReaper());
    try {
      await worker.#compareSources(sample);
      return worker;
    } catch (error) {
      await worker.close();
      throw error;
    }
  }

  private constructor(run: ProgramSources, reaper: OrphanProcessReaper) {
    this.#run = run;
    this.#reaper = reaper;
    this.#executor = new LocalExecutor({ jobs: 1, bundleFolder: this.#scratchFolder }, reaper);
    reaper.remove(this.#scratchFolder);
  }

  async run(job: ProgramJob): Promise<ProgramJobResult> {
    const outcome = await this.#executor.run(this.#unpack(job), () => undefined);
    const toRun = createPathTranslator(matchFolders(this.#own, this.#run).set(this.#folder, job.folder), [
      ...this.#executor.loadedFiles,
      this.#folder,
    ]);
    const { [PLAN_FILE]: _, ...recorded } = readTrialFiles(this.#folder);
    const uncompared = [...this.#executor.loadedFiles].filter((file) => !this.#comparedFiles.has(file));
    return {
      outcome,
      files: translateTrialFiles(recorded, toRun),
      // Each result repeats them, because the run ignores a result that another worker delivered first.
      ...(uncompared.length > 0 && { loaded: { worker: WORKER_NAME, sources: describeSources(uncompared) } }),
    };
  }

  async close(): Promise<void> {
    await this.#executor.close();
    rmSync(this.#scratchFolder, { recursive: true, force: true });
    await this.#reaper.close();
  }

  async #compareSources(sample: ProgramJob): Promise<void> {
    const loaded = await this.#executor.listLoadedFiles(this.#unpack(sample));
    this.#comparedFiles = new Set(loaded);
    this.#own = describeSources(loaded);
    const differences = listDifferencesFromRun(this.#run, this.#own);
    if (differences.length > 0) throw createDifferentSourcesError(WORKER_NAME, differences);
  }

  #unpack({ folder, plan, eventLog }: ProgramJob): TrialOrder {
    const pattern = plan.pattern!;
    const file = pattern.file && resolve(relative(this.#run.directory, pattern.file));
    rmSync(this.#folder, { recursive: true, force: true });
    ensureFolder(this.#folder);
    writeTrialPlan(this.#folder, file ? { ...plan, pattern: { ...pattern, file } } : plan);
    if (!eventLog) return { folder: this.#folder };
    const path = join(this.#folder, relative(folder, eventLog.path));
    return { folder: this.#folder, eventLog: { ...eventLog, path } };
  }
}
