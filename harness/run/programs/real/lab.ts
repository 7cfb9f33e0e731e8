/**
 * The entry point of a sandbox's main process, which the code calls the lab. It runs one trial of a real
 * system, and all other processes in the sandbox die with it.
 */
import { asFlatlineError } from '../../../base/util/errors.ts';
import type { MessageFromSandbox, MessageToSandbox } from './messages.ts';
import { runTrialInSandbox } from './trial.ts';

const stop = new AbortController();
const sendToHarness = (message: MessageFromSandbox): void => void process.send?.(message);

process.on('message', (message: MessageToSandbox) => {
  if (message.kind === 'stop') {
    stop.abort();
    return;
  }
  const { plan, folder, programs } = message;
  const started = (): void => sendToHarness({ kind: 'started' });
  const say = (line: string): void => sendToHarness({ kind: 'log', line });
  runTrialInSandbox({ plan, folder, programs, stop: stop.signal, started, say }).then(
    (how) => sendToHarness({ kind: 'ended', how }),
    (error: unknown) => sendToHarness({ kind: 'failed', error: asFlatlineError(error, folder).details }),
  );
});
process.on('disconnect', () => process.exit(0));
sendToHarness({ kind: 'ready' });
