/** Whether anything keeps the event loop of a process alive. */
import { hasPausedLoop } from './immediate-loops.ts';
import type { VirtualProcess } from './process.ts';
import { hasReferencedTimer } from './timers.ts';

export function isAboutToExit(owner: VirtualProcess): boolean {
  if (!owner.canRun || owner.hasWork || hasReferencedTimer(owner)) return false;
  for (const handle of owner.handles) if (handle.hasRef()) return false;
  return !hasPausedLoop(owner);
}
