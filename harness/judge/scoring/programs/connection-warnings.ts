/** Collects the warnings on what the trials of a connection system did not show. */
import type { ResultWarning } from '../../../base/result.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import { warnOfUnfinishedClose } from './call-warnings.ts';
import { warnOfUnjudgedReturn } from './excused-losses.ts';
import { warnOfKernelTimeout } from './kernel-timeouts.ts';
import { warnOfUnfiredTimer } from './unfired-timers.ts';

function getWarningKind({ id, candidate }: ResultWarning): string {
  return `${id} ${candidate}`;
}

/** Leaves out the kinds of warning that the trial's configuration already has. */
export function listNewConnectionWarnings(
  trial: RecordedTrial,
  known: readonly ResultWarning[],
): ResultWarning[] {
  const { pattern } = trial.plan;
  if (pattern?.kind !== 'connection') return [];
  const ofTrial = [
    warnOfKernelTimeout(trial),
    warnOfUnfiredTimer(trial),
    warnOfUnjudgedReturn(trial),
    warnOfUnfinishedClose(trial),
  ];
  const knownKinds = known.map(getWarningKind);
  return [...ofTrial, ...(trial.end.steps?.warnings ?? [])]
    .filter((found) => found !== undefined)
    .map((found) => ({ ...found, message: `${pattern.label}: ${found.message}`, candidate: pattern.label }))
    .filter((warning) => !knownKinds.includes(getWarningKind(warning)));
}

export function keepFirstOfEachKind(warnings: readonly ResultWarning[]): ResultWarning[] {
  return Array.from(Map.groupBy(warnings, getWarningKind).values(), ([first]) => first!);
}
