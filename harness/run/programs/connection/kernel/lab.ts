/**
 * The entry point of a sandbox that runs one trial of a connection system. All other processes in the sandbox
 * die with this one.
 */
import { flushCompileCache } from 'node:module';
import { asFlatlineError } from '../../../../base/util/errors.ts';
import { HostInterferenceError } from '../../../cluster/host-interference.ts';
import { runConnectionTrial } from '../trial.ts';
import { KernelBackend } from './backend.ts';
import type { KernelTrialRequest, MessageFromKernelLab, MessageToKernelLab } from './messages.ts';

const stop = new AbortController();

function tell(message: MessageFromKernelLab): void {
  process.send?.(message);
}

async function run({ plan, folder, keepsPayloads, wallClock }: KernelTrialRequest): Promise<void> {
  const resources = {
    backend: new KernelBackend(plan, keepsPayloads),
    // The end of the sandbox ends every process, also a stopped one.
    reaper: { watch: () => undefined, forget: () => undefined },
    wallClock,
    stop: stop.signal,
  };
  try {
    const how = await runConnectionTrial(plan, folder, resources, {
      loaded: () => tell({ kind: 'loaded' }),
      started: () => tell({ kind: 'started' }),
      skip: (reason) => tell({ kind: 'skip', reason }),
    });
    tell({ kind: 'ended', how });
  } catch (error) {
    if (error instanceof HostInterferenceError) tell({ kind: 'disturbed', message: error.message });
    else tell({ kind: 'failed', error: asFlatlineError(error, folder).details });
  }
}

process.on('message', (message: MessageToKernelLab) => {
  if (message.kind === 'run') void run(message);
  else stop.abort();
});
process.on('disconnect', () => process.exit(0));
// Node.js would save the compiled code only at an exit, and this process gets killed.
flushCompileCache();
tell({ kind: 'ready' });
