/** The part of the command that `launcher.ts` has started on the pinned Node.js. */
import { onceOrphaned } from '../orphaned.ts';

export const LAUNCHER_PID = 'FLATLINE_LAUNCHER_PID';

let isFollowing = false;

/** Makes `kill -9` of the launcher, whose process id the user knows, end this process too. */
export function followLauncher(): void {
  const launcher = process.env[LAUNCHER_PID];
  if (!launcher) return;
  // a flatline that this one starts has no launcher
  delete process.env[LAUNCHER_PID];
  isFollowing = true;
  onceOrphaned(() => process.kill(process.pid, 'SIGKILL'), Number(launcher));
}

/** If so, a signal to the process group arrives twice: directly, and forwarded by the launcher. */
export function hasLauncher(): boolean {
  return isFollowing;
}
