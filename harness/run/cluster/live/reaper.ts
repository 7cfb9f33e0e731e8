import { execaNode } from 'execa';
import { INDEPENDENT_CHILD_OPTIONS } from '../../../base/platform/signals.ts';
import { childProcessScriptPath } from '../../../base/util/host.ts';
import { findLoadingScope } from '../../../base/util/loading/loading-scope.ts';
import { isTerminalSignal } from '../terminal-signals.ts';
import type { ReaperCommand } from './reaper-process.ts';

/**
 * A handle to a small watchdog process that kills a run's child processes if the harness dies, even by
 * SIGKILL.
 */
export interface OrphanProcessReaper {
  watch(pid: number): void;
  forget(pid: number): void;
  /** Registers a directory to remove if the harness dies. Normally, the run removes the directory itself. */
  remove(folder: string): void;
  close(): Promise<void>;
}

/** The part of a reaper that a trial needs. */
export type ProcessWatcher = Pick<OrphanProcessReaper, 'watch' | 'forget'>;

export async function startOrphanReaper(): Promise<OrphanProcessReaper> {
  const child = execaNode(childProcessScriptPath('reaper-process', import.meta.url), {
    ipc: true,
    ...INDEPENDENT_CHILD_OPTIONS,
    stdin: 'ignore',
    stdout: 'ignore',
    stderr: 'ignore',
    reject: false,
  });
  try {
    await child.getOneMessage();
  } catch (error) {
    // A terminal signal killed the reaper before it had installed its signal handlers, so try again.
    if (isTerminalSignal((await child).signal)) return startOrphanReaper();
    throw error;
  }
  const sendOrReject = async (command: ReaperCommand): Promise<void> => child.sendMessage(command);
  // Send errors are ignored, because the run can continue without a reaper.
  const send = (command: ReaperCommand): void => void sendOrReject(command).catch(() => undefined);
  const bundleFolder = findLoadingScope()?.folder;
  if (bundleFolder !== undefined) send({ remove: bundleFolder });
  return {
    watch: (pid) => send({ watch: pid }),
    forget: (pid) => send({ forget: pid }),
    remove: (folder) => send({ remove: folder }),
    async close() {
      send('end');
      await child;
    },
  };
}
