/** Runs replay tasks in threads or on remote workers, and caches their results on disk. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { extname, join } from 'node:path';
import { setImmediate as turn } from 'node:timers/promises';
import { Piscina } from 'piscina';
import { sumBy } from '../../base/stats/arrays.ts';
import { FlatlineError, getErrorMessage } from '../../base/util/errors.ts';
import { writeFilesAtomically } from '../../base/util/files.ts';
import { hashFlatlineSource } from '../../base/util/hash.ts';
import { collectFilesForWorkers } from '../../base/workers/user-files.ts';
import type { RemoteWorkers } from '../../base/workers/work.ts';
import { isObjectDetector } from '../candidates/kinds.ts';
import { Replay } from '../candidates/replay.ts';
import { TradeoffCurveAccumulator } from './curve.ts';
import { hashReplayInput, type ReplayInput, type ReplayTask } from './replay-input.ts';
import type { ConfigurationReplayResult } from './result.ts';
import { runReplayTask } from './task.ts';

export interface ReplayPoolOptions {
  readonly jobs: number;
  /** Remote workers, which run replay tasks in place of local threads. */
  readonly workers?: RemoteWorkers | undefined;
  /** The cache directory, or undefined to disable caching. */
  readonly cache: string | undefined;
  readonly stop: AbortSignal;
  /** Called after each task. `cached` is the number of tasks whose results came from the cache. */
  readonly progress: (step: string, done: number, all: number, cached: number) => void;
  /**
   * Called if a detector throws, in which case its task has no result. If omitted, `runReplayTasks` rejects
   * instead.
   */
  readonly threw?: (task: ReplayTask, error: unknown) => void;
}

/**
 * Runs replay tasks and returns the results of each. Rejects with an AbortError when stopped.
 * @param step the name of this step in progress reports
 */
export async function runReplayTasks(
  step: string,
  tasks: readonly ReplayTask[],
  input: ReplayInput,
  { jobs, workers, cache: folder, stop, progress, threw }: ReplayPoolOptions,
): Promise<Map<ReplayTask, ConfigurationReplayResult[]>> {
  const cache = folder === undefined ? undefined : openCache(folder, hashReplayInput(input));
  const cached = tasks.flatMap((task): [ReplayTask, ConfigurationReplayResult[]][] => {
    const points = cache?.get(task);
    return points ? [[task, points]] : [];
  });
  const results = new Map(cached);
  if (cached.length > 0) progress(step, cached.length, tasks.length, cached.length);
  const missing = tasks.filter((task) => !results.has(task));
  if (missing.length === 0) return results;
  const complete = (task: ReplayTask, points: ConfigurationReplayResult[]): void => {
    cache?.put(task, points);
    results.set(task, points);
    progress(step, results.size, tasks.length, cached.length);
  };
  const fail = (task: ReplayTask, error: unknown): void => {
    if (threw && !stop.aborted) threw(task, error);
    else throw stop.aborted || task.file === undefined ? error : detectorFailedError(task, error);
  };
  const runLocally = async (localTasks: readonly ReplayTask[]): Promise<void> => {
    for (const task of localTasks) {
      // Yield to the event loop, so that a signal can be handled.
      await turn();
      stop.throwIfAborted();
      try {
        complete(task, await runReplayTask(task, input, { TradeoffCurveAccumulator, Replay }));
      } catch (error) {
        fail(task, error);
      }
    }
  };
  const canOffload = !isSmall(missing, input);
  const here = canOffload ? missing.filter(({ file }) => isObjectDetector(file)) : missing;
  const elsewhere = canOffload ? missing.filter(({ file }) => !isObjectDetector(file)) : [];
  if (elsewhere.length === 0) {
    await runLocally(here);
    return results;
  }
  if (workers) {
    const shippedFiles = collectFilesForWorkers(
      workers,
      elsewhere.flatMap(({ file }) => file ?? []),
    );
    const remote = shippedFiles ? elsewhere : elsewhere.filter(({ file }) => file === undefined);
    const work = await workers.begin<ReplayInput, ReplayTask, ConfigurationReplayResult[]>(
      'replay',
      input,
      shippedFiles,
    );
    const offloaded = remote.map(async (task) => {
      const points = await work.run(task).catch((error: unknown) => fail(task, error));
      if (points) complete(task, points);
    });
    const localTasks = missing.filter((task) => !remote.includes(task));
    await Promise.all([...offloaded, runLocally(localTasks)]);
    return results;
  }
  const threads = Math.max(1, Math.min(jobs, elsewhere.length));
  const pool = new Piscina<ReplayTask, ConfigurationReplayResult[]>({
    filename: new URL(`./thread${extname(import.meta.url)}`, import.meta.url).href,
    workerData: { input },
    minThreads: threads,
    maxThreads: threads,
  });
  try {
    const offloaded = Promise.all(
      elsewhere.map(async (task) => {
        const points = await pool.run(task, { signal: stop }).catch((error: unknown) => fail(task, error));
        if (points) complete(task, points);
      }),
    );
    await Promise.all([offloaded, runLocally(here)]);
  } finally {
    await pool.destroy();
  }
  return results;
}

/** Below this many replayed heartbeats in total, starting a thread takes longer than the replay itself. */
const MIN_HEARTBEATS_FOR_THREADS = 3_000_000;

function isSmall(tasks: readonly ReplayTask[], { lives }: ReplayInput): boolean {
  const heartbeats = sumBy(lives, (life) => life.heartbeats.count);
  // A whole curve costs about as much as three single replays.
  const replays = sumBy(tasks, ({ together, settings }) => (together ? 3 : settings.length));
  return heartbeats * replays < MIN_HEARTBEATS_FOR_THREADS;
}

function detectorFailedError({ detector, file }: ReplayTask, error: unknown): Error {
  return new FlatlineError('detector-failed', `the detector ${detector} threw: ${getErrorMessage(error)}`, {
    where: isObjectDetector(file) ? undefined : file,
    fix: 'run flatline detectors check to find the cause',
  });
}

// The result cache. A key covers the heartbeats, the task and flatline's own code.

/**
 * Opens the result cache for one replay input.
 * @param input the fingerprint of the replay input
 */
function openCache(folder: string, input: string) {
  const code = hashFlatlineSource();
  const getFileName = (task: ReplayTask): string =>
    `${createHash('sha256')
      .update(JSON.stringify([code, input, task]))
      .digest('hex')}.json`;
  // Custom detectors are never cached, because they can import files that the key does not cover.
  const isCustom = ({ file }: ReplayTask): boolean => file !== undefined;
  let failed = false;
  return {
    get(task: ReplayTask): ConfigurationReplayResult[] | undefined {
      if (isCustom(task)) return undefined;
      try {
        const points = JSON.parse(
          readFileSync(join(folder, getFileName(task)), 'utf8'),
        ) as ConfigurationReplayResult[];
        return points.length === task.settings.length ? points : undefined;
      } catch {
        return undefined;
      }
    },
    put(task: ReplayTask, points: readonly ConfigurationReplayResult[]): void {
      if (isCustom(task) || failed) return;
      try {
        writeFilesAtomically(folder, { [getFileName(task)]: JSON.stringify(points) });
      } catch {
        // A failed write only makes the next run slower, so carry on without writing to the cache.
        failed = true;
      }
    },
  };
}
