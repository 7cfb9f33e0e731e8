/** Judges the rules in another thread, so that a signal can stop even a detector that never returns. */
import { extname } from 'node:path';
import { MessageChannel } from 'node:worker_threads';
import { Piscina } from 'piscina';
import { FlatlineError } from '../../base/util/errors.ts';
import type { RuleVerdict } from './checked-detector.ts';
import type { ContractCheckProgress } from './judge-rules.ts';
import type { ContractThreadOutcome, ContractThreadTask } from './rules-thread.ts';

const thread = new Piscina<ContractThreadTask, ContractThreadOutcome>({
  filename: new URL(`./rules-thread${extname(import.meta.url)}`, import.meta.url).href,
  minThreads: 0,
  maxThreads: 1,
  idleTimeout: 1000,
});

/**
 * Checks a detector's contract in a worker thread. Once `stop` is aborted, returns the verdicts so far.
 * Rejects if the detector had not been loaded by then.
 */
export async function judgeRulesInThread(
  { candidate, interval }: Omit<ContractThreadTask, 'progress'>,
  stop: AbortSignal,
  onProgress: (done: number, total: number) => void,
): Promise<RuleVerdict[]> {
  const { port1: receiver, port2: progress } = new MessageChannel();
  let latest: ContractCheckProgress | undefined;
  receiver.on('message', (state: ContractCheckProgress) => {
    latest = state;
    onProgress(state.done, state.total);
  });
  try {
    const outcome = await thread.run(
      { candidate, interval, progress },
      // @ts-expect-error Piscina infers this type from the wrong overload of `postMessage()`.
      { signal: stop, transferList: [progress] },
    );
    if ('failure' in outcome) throw FlatlineError.from(outcome.failure);
    return outcome.verdicts;
  } catch (error) {
    if (stop.aborted && latest) return [...latest.verdicts];
    throw error;
  } finally {
    receiver.close();
  }
}
