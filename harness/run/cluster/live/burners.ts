/** Starts child processes that put CPU load on the host. */
import { execaNode } from 'execa';
import { INDEPENDENT_CHILD_OPTIONS } from '../../../base/platform/signals.ts';
import { childProcessScriptPath } from '../../../base/util/host.ts';

interface Burner {
  /** The process ID, or undefined if the process failed to start. */
  readonly pid: number | undefined;
  end(): Promise<void>;
}

export function startCpuBurner(): Burner {
  const child = execaNode(childProcessScriptPath('burner', import.meta.url), {
    ipc: true,
    stdio: 'ignore',
    reject: false,
    killSignal: 'SIGKILL',
    // Detaching keeps Ctrl-C in a terminal from killing the process before the run has ended.
    ...INDEPENDENT_CHILD_OPTIONS,
  });
  return {
    pid: child.pid,
    async end() {
      child.kill();
      await child;
    },
  };
}
