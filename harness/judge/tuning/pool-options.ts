/** The options that every user of the replay pool passes on to it. */
import type { RemoteWorkers } from '../../base/workers/work.ts';
import type { ReplayTask } from './replay-input.ts';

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
