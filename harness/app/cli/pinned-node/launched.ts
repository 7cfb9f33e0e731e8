/**
 * Helpers for a flatline process that was started by `launcher.ts`. If the user's Node.js is too old, that
 * launcher reruns flatline as a child process on a newer Node.js.
 */

import { raiseSignal } from '../../../base/platform/signals.ts';
import { onceOrphaned } from '../orphaned.ts';

/** The environment variable in which the launcher passes its process id to the child. */
export const LAUNCHER_PID_ENV_VAR = 'FLATLINE_LAUNCHER_PID';

let isLaunched = false;

/**
 * Makes this process exit when the launcher that started it exits. The user knows only the launcher's pid, so
 * `kill -9` on that pid must end this process too.
 */
export function exitWithLauncher(): void {
  const launcher = process.env[LAUNCHER_PID_ENV_VAR];
  if (!launcher) return;
  // The variable is removed so that a flatline process started by this process does not inherit it.
  delete process.env[LAUNCHER_PID_ENV_VAR];
  isLaunched = true;
  onceOrphaned(() => raiseSignal('SIGKILL'), Number(launcher));
}

/**
 * Returns whether `launcher.ts` started this process to run it on a newer Node.js. In that case, a signal to
 * the process group arrives twice: directly, and forwarded by the launcher.
 */
export function hasLauncher(): boolean {
  return isLaunched;
}
