/** A user may want to stop a run that differs from a live one, so the warnings of a trial come before the report. */
import type { Ms } from '../../../base/model/cluster.ts';
import { cleanProgramOutput } from '../../../base/secrets/clean-text.ts';
import { escapeToSingleLine } from '../../../base/util/escape.ts';
import { formatDurationSpaced } from '../../../base/util/format-time.ts';
import { findLoadingScope } from '../../../base/util/loading/loading-scope.ts';

/** Many nodes often do the same. A judgement call. */
const MAX_EARLY_WARNINGS = 10;
const RESTART_WARNING_KEY = 'restart-cost';

/** Says once in a run why trials cannot share a child process, and what that costs. */
export function logRestartCost(lastingChange: string, startTime: Ms): void {
  const scope = findLoadingScope();
  if (!scope || scope.loggedWarnings.has(RESTART_WARNING_KEY)) return;
  scope.loggedWarnings.add(RESTART_WARNING_KEY);
  const change = escapeToSingleLine(cleanProgramOutput(lastingChange));
  scope.logProgress(
    `warning: ${change} cannot be undone, so each trial that uses it needs a new process, ` +
      `which takes ${formatDurationSpaced(startTime)} to start. To save that time, replace its module through ` +
      '`alias` of the export `bundler`, or turn it off',
  );
}

/** Logs each warning once in a run. */
export function logEarlyWarnings(warnings: readonly string[], log: (line: string) => void): void {
  const logged = findLoadingScope()?.loggedWarnings ?? new Set();
  for (const warning of warnings) {
    if (logged.has(warning) || logged.size >= MAX_EARLY_WARNINGS) continue;
    logged.add(warning);
    log(`warning: ${escapeToSingleLine(warning)}`);
  }
}
