/** Runs one trial of a connection system on the kernel network, in a sandbox of its own. */
import { FlatlineError } from '../../../../base/util/errors.ts';
import { childProcessScriptPath } from '../../../../base/util/host.ts';
import { HostInterferenceError } from '../../../cluster/host-interference.ts';
import { isTerminalSignal, waitForPossibleInterrupt } from '../../../cluster/terminal-signals.ts';
import { startInSandbox } from '../../real/sandbox.ts';
import { describeExit } from '../command/supervisor.ts';
import type { ConnectionTrialOutcome, TrialHooks } from '../trial.ts';
import type { KernelTrialRequest, MessageFromKernelLab, MessageToKernelLab } from './messages.ts';

/** Returns and throws what `runConnectionTrial` does in the sandbox. */
export async function runKernelTrial(
  request: KernelTrialRequest,
  stop: AbortSignal,
  { loaded, started, skip }: TrialHooks,
): Promise<ConnectionTrialOutcome> {
  const sandbox = startInSandbox(childProcessScriptPath('lab', import.meta.url), 'pipe');
  const sendOrReject = async (message: MessageToKernelLab): Promise<void> =>
    sandbox.sendMessage(message as never);
  // Sending fails only if the sandbox has exited, which ends the loop below.
  const send = (message: MessageToKernelLab): void => void sendOrReject(message).catch(() => undefined);
  const halt = (): void => send({ kind: 'stop' });
  stop.addEventListener('abort', halt, { once: true });
  try {
    for await (const message of sandbox.getEachMessage() as AsyncIterable<MessageFromKernelLab>) {
      switch (message.kind) {
        case 'ready':
          if (stop.aborted) return 'skipped';
          send({ kind: 'run', ...request });
          break;
        case 'loaded':
          loaded();
          break;
        case 'started':
          started();
          break;
        case 'skip':
          skip(message.reason);
          break;
        case 'ended':
          return message.how;
        case 'disturbed':
          throw new HostInterferenceError(message.message);
        case 'failed':
          throw FlatlineError.from(message.error);
      }
    }
    const { exitCode, signal, stderr } = await sandbox;
    if (isTerminalSignal(signal) && (await waitForPossibleInterrupt(stop))) return 'interrupted';
    const exit = describeExit({ code: exitCode, signal });
    throw new FlatlineError('invalid-run', `the sandbox exited unexpectedly (${exit})\n${stderr}`.trim());
  } finally {
    stop.removeEventListener('abort', halt);
    sandbox.kill('SIGKILL');
    await sandbox;
  }
}
