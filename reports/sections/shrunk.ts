/** Reports the failures of a chaos search, each reduced to a few faults, with the commands that replay it. */
import type { ShrunkFailure } from '../../harness/base/result/shrunk.ts';
import type { Result } from '../../harness/base/result.ts';
import { pluralize } from '../../harness/base/util/text.ts';
import type { LabelledValue, ReportBlock, ReportSection } from '../model.ts';

/** Returns one section, or none if nothing was shrunk. */
export function buildShrunkFailureSections({ shrunk = [] }: Result): ReportSection[] {
  return shrunk.length === 0 ? [] : [{ heading: 'Shrunk failures', blocks: shrunk.map(buildFailureBlock) }];
}

function buildFailureBlock(failure: ShrunkFailure): ReportBlock {
  const { scenario, row, rule, why, faults, replay, replayLive, whyNotLive } = failure;
  const faultLines = faults.length === 0 ? ['none'] : faults.map(formatFault);
  const facts: LabelledValue[] = [
    ...faultLines.map((text, i): LabelledValue => [i === 0 ? 'faults' : '', { text, code: true }]),
    ['result', why],
  ];
  if (replay !== undefined) facts.push(['replay', { text: replay, code: true }]);
  if (replayLive !== undefined) facts.push(['live', { text: replayLive, code: true }]);
  if (whyNotLive !== undefined) facts.push(['live', `not possible: ${whyNotLive}`]);
  return {
    kind: 'details',
    summary: `${scenario} › ${row}: ${rule} (${describeReduction(failure)})`,
    open: true,
    blocks: [{ kind: 'facts', verdict: 'fail', facts }],
  };
}

function describeReduction({ trial, originalFaultCount, faults, isPartial }: ShrunkFailure): string {
  const counts = `${faults.length} of ${pluralize(originalFaultCount, 'fault')}`;
  return `trial ${trial}, ${counts}${isPartial ? '; fewer may be enough' : ''}`;
}

/** Formats a fault like its line in the scenario file. */
function formatFault(fault: ShrunkFailure['faults'][number]): string {
  const entries = Object.entries(fault).map(([key, value]) => `${key}: ${String(value)}`);
  return `{ ${entries.join(', ')} }`;
}
