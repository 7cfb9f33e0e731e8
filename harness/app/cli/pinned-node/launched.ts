/**
 * The child side of `launcher.ts`: code for the flatline process that the launcher starts on the pinned
 * Node.js.
 */
import { onceOrphaned } from '../orphaned.ts';

/** The environment variable in which the launcher passes its process id to the child. */
export const LAUNCHER_PID_ENV_VAR = 'FLATLINE_LAUNCHER_PID';

let isFollowing = false;

/**
 * Makes this process exit when its launcher does. The user knows only the launcher's pid, so `kill -9` on
 * that pid must end this process too.
 */
export function exitWithLauncher(): void {
  const launcher = process.env[LAUNCHER_PID_ENV_VAR];
  if (!launcher) return;
  // The variable is removed so that a flatline process started by this process does not inherit it.
  delete process.env[LAUNCHER_PID_ENV_VAR];
  isFollowing = true;
  onceOrphaned(() => process.kill(process.pid, 'SIGKILL'), Number(launcher));
}

/**
 * Returns whether a launcher started this process. In that case a signal to the process group arrives twice:
 * directly, and forwarded by the launcher.
 */
export function hasLauncher(): boolean {
  return isFollowing;
}
