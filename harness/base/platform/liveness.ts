/** Decides whether the process that owns a run is still alive. */
import { readProcessLockState } from './process-lock.ts';
import { isProcessRunning } from './signals.ts';

export type Liveness = 'alive' | 'dead' | 'unknown';

/** Decides from the owner's lock whether it is alive, or from its process ID if it never held a lock. */
export function checkLiveness(lockPath: string, owner: { readonly pid: number } | undefined): Liveness {
  switch (readProcessLockState(lockPath)) {
    case 'held':
      return 'alive';
    case 'released':
      return 'dead';
    case 'unknown':
      return 'unknown';
    case 'never-held':
      // The ID may belong to another process by now, and every container has a process 1.
      return !owner || isProcessRunning(owner.pid) ? 'unknown' : 'dead';
  }
}
