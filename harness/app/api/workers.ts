/** Connects API calls and commands to workers on other machines. */
import type { PlannedScenario } from '../../base/model/planned-scenario.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { parseQueueAddress } from '../../base/workers/address.ts';
import type { RemoteWorkers } from '../../base/workers/work.ts';

interface WorkersRequest {
  /**
   * The URL of the Redis or Valkey server. If undefined, all work runs locally and no Redis client is loaded.
   */
  readonly address: string | undefined;
  /** Where the user gave the address, such as `flag --workers`. Error messages show this text. */
  readonly where: string;
  /** The scenarios of the run. Only simulated ones can run on workers. */
  readonly scenarios?: readonly Pick<PlannedScenario, 'cluster' | 'virtualTime'>[];
  readonly stop: AbortSignal;
  say(line: string): void;
}

/**
 * Opens the work queue, calls `work` with the remote workers, and closes the queue afterwards. Without an
 * address, `work` receives undefined.
 */
export async function withRemoteWorkers<T>(
  { address, scenarios, ...options }: WorkersRequest,
  work: (workers: RemoteWorkers | undefined) => Promise<T>,
): Promise<T> {
  if (address === undefined) return work(undefined);
  if (scenarios) rejectIfWorkersWouldIdle(scenarios, options.where);
  const parsedAddress = parseQueueAddress(address, process.env, options.where);
  const { WorkQueue } = await import('../../base/workers/queue.ts');
  const workers = await WorkQueue.open({ ...options, address: parsedAddress });
  try {
    return await work(workers);
  } finally {
    await workers.close();
  }
}

function rejectIfWorkersWouldIdle(scenarios: NonNullable<WorkersRequest['scenarios']>, where: string): void {
  if (scenarios.some(({ cluster, virtualTime }) => cluster === 'simulated' || virtualTime)) return;
  throw new FlatlineError(
    'conflicting-options',
    'workers only run simulations, but none of the selected scenarios is simulated',
    { where, fix: 'simulate the scenarios, or run without workers' },
  );
}
