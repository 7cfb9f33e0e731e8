/** Runs tasks in threads, or on workers elsewhere, and caches their results on disk. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { extname, join } from 'node:path';
import { setImmediate as turn } from 'node:timers/promises';
import { Piscina } from 'piscina';
import { sumBy } from '../../base/stats/arrays.ts';
import { FlatlineError, messageOf } from '../../base/util/errors.ts';
import { writeFiles } from '../../base/util/files.ts';
import { codeHash } from '../../base/util/hash.ts';
import { travelling } from '../../base/workers/user-files.ts';
import type { RemoteWorkers } from '../../base/workers/work.ts';
import { isObject } from '../candidates/kinds.ts';
import { Replay } from '../candidates/replay.ts';
import { Curve } from './curve.ts';
import { fingerprint, type ReplayInput, type ReplayTask } from './replay-input.ts';
import type { SettingResult } from './result.ts';
import { trySettings } from './task.ts';

export interface PoolOptions {
  readonly jobs: number;
  /** They try settings of built-in detectors, instead of threads. */
  readonly workers?: RemoteWorkers | undefined;
  /** Folder of the cache; undefined: no cache. */
  readonly cache: string | undefined;
  readonly stop: AbortSignal;
  /** Called after each task. `cached` counts those that came from the cache. */
  readonly progress: (step: string, done: number, all: number, cached: number) => void;
  /** Called if a detector throws; its task has no result then. Without this, `tryAll` rejects. */
  readonly threw?: (task: ReplayTask, error: unknown) => void;
}

/** Results by task. Rejects with an AbortError when stopped. @param step name of this step in `progress` */
export async function tryAll(
  step: string,
  tasks: readonly ReplayTask[],
  input: ReplayInput,
  { jobs, workers, cache: folder, stop, progress, threw }: PoolOptions,
): Promise<Map<ReplayTask, SettingResult[]>> {
  const cache = folder === undefined ? undefined : cacheIn(folder, fingerprint(input));
  const known = tasks.flatMap((task): [ReplayTask, SettingResult[]][] => {
    const points = cache?.get(task);
    return points ? [[task, points]] : [];
  });
  const found = new Map(known);
  if (known.length > 0) progress(step, known.length, tasks.length, known.length);
  const missing = tasks.filter((task) => !found.has(task));
  if (missing.length === 0) return found;
  const complete = (task: ReplayTask, points: SettingResult[]): void => {
    cache?.put(task, points);
    found.set(task, points);
    progress(step, found.size, tasks.length, known.length);
  };
  const fail = (task: ReplayTask, error: unknown): void => {
    if (threw && !stop.aborted) threw(task, error);
    else throw stop.aborted || task.file === undefined ? error : thrown(task, error);
  };
  const tryHere = async (own: readonly ReplayTask[]): Promise<void> => {
    for (const task of own) {
      // gives a signal the chance to arrive
      await turn();
      stop.throwIfAborted();
      try {
        complete(task, await trySettings(task, input, { Curve, Replay }));
      } catch (error) {
        fail(task, error);
      }
    }
  };
  const [here, elsewhere] = isSmall(missing, input)
    ? [missing, []]
    : [missing.filter(({ file }) => isObject(file)), missing.filter(({ file }) => !isObject(file))];
  if (elsewhere.length === 0) {
    await tryHere(here);
    return found;
  }
  if (workers) {
    const all = travelling(
      workers,
      elsewhere.flatMap(({ file }) => file ?? []),
    );
    const remote = all ? elsewhere : elsewhere.filter(({ file }) => file === undefined);
    const work = await workers.begin<ReplayInput, ReplayTask, SettingResult[]>('replay', input, all);
    const others = remote.map(async (task) => {
      const points = await work.run(task).catch((error: unknown) => fail(task, error));
      if (points) complete(task, points);
    });
    const own = missing.filter((task) => !remote.includes(task));
    await Promise.all([...others, tryHere(own)]);
    return found;
  }
  const threads = Math.max(1, Math.min(jobs, elsewhere.length));
  const pool = new Piscina<ReplayTask, SettingResult[]>({
    filename: new URL(`./thread${extname(import.meta.url)}`, import.meta.url).href,
    workerData: { input },
    minThreads: threads,
    maxThreads: threads,
  });
  try {
    const others = Promise.all(
      elsewhere.map(async (task) => {
        const points = await pool.run(task, { signal: stop }).catch((error: unknown) => fail(task, error));
        if (points) complete(task, points);
      }),
    );
    await Promise.all([others, tryHere(here)]);
  } finally {
    await pool.destroy();
  }
  return found;
}

/** A thread takes longer to start than this many replayed heartbeats. */
const SMALL = 3_000_000;

function isSmall(tasks: readonly ReplayTask[], { lives }: ReplayInput): boolean {
  const heartbeats = sumBy(lives, (life) => life.heartbeats.count);
  // a curve costs about as much as three replays
  const replays = sumBy(tasks, ({ together, settings }) => (together ? 3 : settings.length));
  return heartbeats * replays < SMALL;
}

function thrown({ detector, file }: ReplayTask, error: unknown): Error {
  return new FlatlineError('detector-failed', `the detector ${detector} threw: ${messageOf(error)}`, {
    where: isObject(file) ? undefined : file,
    fix: 'run flatline detectors check to find the cause',
  });
}

// The cache. A key covers the heartbeats, the task, and the code of flatline.

/** @param input fingerprint of the replay input */
function cacheIn(folder: string, input: string) {
  const code = codeHash();
  const nameOf = (task: ReplayTask): string =>
    `${createHash('sha256')
      .update(JSON.stringify([code, input, task]))
      .digest('hex')}.json`;
  // custom detectors can import files that the key does not cover
  const isCustom = ({ file }: ReplayTask): boolean => file !== undefined;
  let failed = false;
  return {
    get(task: ReplayTask): SettingResult[] | undefined {
      if (isCustom(task)) return undefined;
      try {
        const points = JSON.parse(readFileSync(join(folder, nameOf(task)), 'utf8')) as SettingResult[];
        return points.length === task.settings.length ? points : undefined;
      } catch {
        return undefined;
      }
    },
    put(task: ReplayTask, points: readonly SettingResult[]): void {
      if (isCustom(task) || failed) return;
      try {
        writeFiles(folder, { [nameOf(task)]: JSON.stringify(points) });
      } catch {
        // without a cache the next run is slower, but this one need not fail
        failed = true;
      }
    },
  };
}
