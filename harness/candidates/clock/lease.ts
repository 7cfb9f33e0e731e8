/**
 * Counts the imports, calls and replays that use the stand-ins of the global clocks. The last one to end restores
 * the globals. A replay needs only this file, so it also runs in a browser.
 */
let leaseCount = 0;
let restoreGlobals: (() => void) | undefined;

/** @param install puts the stand-ins in place, and returns how to undo that. It runs only if they are absent. */
export function acquireStandIns(install: () => () => void): void {
  leaseCount++;
  restoreGlobals ??= install();
}

export function releaseStandIns(): void {
  if (--leaseCount > 0) return;
  restoreGlobals?.();
  restoreGlobals = undefined;
}

/** Runs a replay. Once one of its calls has needed the stand-ins, they stay, because a swap costs more than a call. */
export function keepStandIns<T>(replay: () => T): T {
  leaseCount++;
  try {
    return replay();
  } finally {
    releaseStandIns();
  }
}
