/** Words a failure of a chaos search that was reduced to a few faults. */
import type { ShrunkFailure } from '../../harness/base/result/shrunk.ts';
import { pluralize } from '../../harness/base/util/text.ts';
import type { LabelledValue } from '../model.ts';

export function describeReduction({ trial, originalFaultCount, faults, isPartial }: ShrunkFailure): string {
  const counts = `${faults.length} of ${pluralize(originalFaultCount, 'fault')}`;
  return `trial ${trial}, ${counts}${isPartial ? '; fewer may be enough' : ''}`;
}

export function listShrunkFaults({ faults }: ShrunkFailure): LabelledValue[] {
  const lines = faults.length === 0 ? ['none'] : faults.map(formatFault);
  return lines.map((text, i) => [i === 0 ? 'faults' : '', { text, code: true }]);
}

/** Gives the command that replays the failure live, or the reason why there is none. */
export function listLiveReplay({ replayLive, whyNotLive }: ShrunkFailure): LabelledValue[] {
  if (replayLive !== undefined) return [['live', { text: replayLive, code: true }]];
  return whyNotLive === undefined ? [] : [['live', `not possible: ${whyNotLive}`]];
}

/** Formats a fault like its line in the scenario file. */
function formatFault(fault: ShrunkFailure['faults'][number]): string {
  const entries = Object.entries(fault).map(([key, value]) => `${key}: ${String(value)}`);
  return `{ ${entries.join(', ')} }`;
}
