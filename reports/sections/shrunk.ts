/** Reports the failures of a chaos search, each reduced to a few faults, with the commands that replay it. */
import type { ShrunkFailure } from '../../harness/base/result/shrunk.ts';
import type { Result } from '../../harness/base/result.ts';
import { describeReduction, listLiveReplay, listShrunkFaults } from '../findings/shrunk.ts';
import type { LabelledValue, ReportBlock, ReportSection } from '../model.ts';

/** Returns one section, or none. A shrunk failure that has a timeline is shown with that timeline instead. */
export function buildShrunkFailureSections({ shrunk = [], failures = [] }: Result): ReportSection[] {
  const rest = shrunk.filter((_, index) => !failures.some((failure) => failure.shrunk === index));
  return rest.length === 0 ? [] : [{ heading: 'Shrunk failures', blocks: rest.map(buildShrunkBlock) }];
}

function buildShrunkBlock(failure: ShrunkFailure): ReportBlock {
  const { scenario, row, rule, why, replay } = failure;
  const facts: LabelledValue[] = [...listShrunkFaults(failure), ['result', why]];
  if (replay !== undefined) facts.push(['replay', { text: replay, code: true }]);
  facts.push(...listLiveReplay(failure));
  return {
    kind: 'details',
    summary: `${scenario} › ${row}: ${rule} (${describeReduction(failure)})`,
    open: true,
    blocks: [{ kind: 'facts', verdict: 'fail', facts }],
  };
}
