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
import { isObjectDetector } from '../../candidates/loading/kinds.ts';
import { Replay } from '../../candidates/replay/replay.ts';
import { TradeoffCurveAccumulator } from './curve.ts';
import type { ReplayPoolOptions } from './pool-options.ts';
import {
  countResults,
  isSearchTask,
  type ReplayPoolResult,
  type ReplayPoolTask,
  runReplayPoolTask,
} from './pool-task.ts';
import { hashReplayInput, type ReplayInput } from './replay-input.ts';

/**
 * Runs replay tasks and returns the results of each. Rejects with an AbortError when stopped.
 * @param step the name of this step in progress reports
 */
export async function runReplayTasks<Task extends ReplayPoolTask>(
  step: string,
  tasks: readonly Task[],
  input: ReplayInput,
  { jobs, workers, cache: folder, stop, progress, threw }: ReplayPoolOptions,
): Promise<Map<Task, ReplayPoolResult<Task>>> {
  const cache = folder === undefined ? undefined : openCache<Task>(folder, hashReplayInput(input));
  const cached = tasks.flatMap((task): [Task, ReplayPoolResult<Task>][] => {
    const points = cache?.get(task);
    return points ? [[task, points]] : [];
  });
  const results = new Map(cached);
  if (cached.length > 0) progress(step, cached.length, tasks.length, cached.length);
  const missing = tasks.filter((task) => !results.has(task));
  if (missing.length === 0) return results;
  const complete = (task: Task, points: ReplayPoolResult<Task>): void => {
    cache?.put(task, points);
    results.set(task, points);
    progress(step, results.size, tasks.length, cached.length);
  };
  const fail = (task: Task, error: unknown): void => {
    if (threw && !stop.aborted && !isSearchTask(task)) threw(task, error);
    else throw stop.aborted || task.file === undefined ? error : detectorFailedError(task, error);
  };
  const runLocally = async (localTasks: readonly Task[]): Promise<void> => {
    for (const task of localTasks) {
      // Yield to the event loop, so that a signal can be handled.
      await turn();
      stop.throwIfAborted();
      try {
        complete(task, await runReplayPoolTask(task, input, { TradeoffCurveAccumulator, Replay }));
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
    const work = await workers.begin<ReplayInput, Task, ReplayPoolResult<Task>>(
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
  const pool = new Piscina<Task, ReplayPoolResult<Task>>({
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

function isSmall(tasks: readonly ReplayPoolTask[], { lives }: ReplayInput): boolean {
  const heartbeats = sumBy(lives, (life) => life.heartbeats.count);
  return heartbeats * sumBy(tasks, estimateReplayCount) < MIN_HEARTBEATS_FOR_THREADS;
}

/** The rough costs of a whole curve and of a search for one goal, in single replays. */
const REPLAYS_PER_CURVE = 3;
const REPLAYS_PER_SEARCH = 10;

function estimateReplayCount(task: ReplayPoolTask): number {
  if (isSearchTask(task)) return REPLAYS_PER_SEARCH * countResults(task);
  return task.together ? REPLAYS_PER_CURVE : task.settings.length;
}

function detectorFailedError({ detector, file }: ReplayPoolTask, error: unknown): Error {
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
function openCache<Task extends ReplayPoolTask>(folder: string, input: string) {
  const code = hashFlatlineSource();
  const getFileName = (task: Task): string =>
    `${createHash('sha256')
      .update(JSON.stringify([code, input, task]))
      .digest('hex')}.json`;
  // Custom detectors are never cached, because they can import files that the key does not cover.
  const isCustom = ({ file }: Task): boolean => file !== undefined;
  let failed = false;
  return {
    get(task: Task): ReplayPoolResult<Task> | undefined {
      if (isCustom(task)) return undefined;
      try {
        const points = JSON.parse(
          readFileSync(join(folder, getFileName(task)), 'utf8'),
        ) as ReplayPoolResult<Task>;
        return points.length === countResults(task) ? points : undefined;
      } catch {
        return undefined;
      }
    },
    put(task: Task, points: ReplayPoolResult<Task>): void {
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
