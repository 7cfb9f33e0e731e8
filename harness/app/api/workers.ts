/** Workers on other machines, for calls and commands that may use them. */
import type { PlannedScenario } from '../../base/model.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { queueAddress } from '../../base/workers/address.ts';
import type { RemoteWorkers } from '../../base/workers/work.ts';

interface WorkersRequest {
  /** Of the Redis or Valkey server; undefined: this machine works alone, and loads no client. */
  readonly address: string | undefined;
  /** For errors, such as `flag --workers`. */
  readonly where: string;
  /** Of a run. Only simulated ones can use workers. */
  readonly scenarios?: readonly Pick<PlannedScenario, 'cluster'>[];
  readonly stop: AbortSignal;
  say(line: string): void;
}

/** @param work gets the workers while the queue is open */
export async function withWorkers<T>(
  { address, scenarios, ...options }: WorkersRequest,
  work: (workers: RemoteWorkers | undefined) => Promise<T>,
): Promise<T> {
  if (address === undefined) return work(undefined);
  if (scenarios && !scenarios.some(({ cluster }) => cluster === 'simulated'))
    throw new FlatlineError(
      'conflicting-options',
      'workers only run simulations, but none of the selected scenarios is simulated',
      { where: options.where, fix: 'simulate the scenarios, or run without workers' },
    );
  const found = queueAddress(address, process.env, options.where);
  const { WorkQueue } = await import('../../base/workers/queue.ts');
  const workers = await WorkQueue.open({ ...options, address: found });
  try {
    return await work(workers);
  } finally {
    await workers.close();
  }
}
