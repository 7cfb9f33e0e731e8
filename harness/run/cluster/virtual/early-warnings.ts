/** A user may want to stop a program that writes files, so the warnings of a trial cannot wait for the report. */
import { findLoadingScope } from '../../../base/util/loading/loading-scope.ts';

/** Many nodes often do the same. A judgement call. */
const MAX_EARLY_WARNINGS = 10;

/** Logs each warning once in a run. */
export function logEarlyWarnings(warnings: readonly string[], log: (line: string) => void): void {
  const logged = findLoadingScope()?.loggedWarnings ?? new Set();
  for (const warning of warnings) {
    if (logged.has(warning) || logged.size >= MAX_EARLY_WARNINGS) continue;
    logged.add(warning);
    log(`warning: ${warning}`);
  }
}
