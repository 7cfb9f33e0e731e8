/** Says which parts of the old side a comparison left out, and how to accept that. */
import { formatTruncatedList } from '../../harness/base/util/text.ts';
import type { CompareResult, UncomparedPart } from '../../harness/judge/compare/result.ts';
import { createTextBlock, type ReportBlock, type ReportSection } from '../model.ts';

/** What `compare` does about the parts that it left out. */
export interface UncomparedPolicy {
  isFailure(part: UncomparedPart): boolean;
  /** The command that saves the baseline again. Absent if the old side is no baseline. */
  readonly saveCommand?: string;
  /** Set if this comparison saves the baseline again, and so needs no advice. */
  readonly isAccepted?: true;
}

export function buildUncomparedSections(result: CompareResult, policy: UncomparedPolicy): ReportSection[] {
  const parts = result.uncompared;
  if (parts.length === 0) return [];
  const items = parts.map((part) => ({
    text: describeUncomparedPart(part, result),
    tone: policy.isFailure(part) ? ('fail' as const) : ('warning' as const),
  }));
  const needsAdvice = parts.some((part) => part.kind === 'revision' || policy.isFailure(part));
  const advice = needsAdvice && !policy.isAccepted ? buildAdvice(parts, policy) : [];
  return [{ heading: 'Left out of the comparison', blocks: [{ kind: 'list', items }, ...advice] }];
}

export function describeUncomparedPart(part: UncomparedPart, { a, b }: CompareResult): string {
  switch (part.kind) {
    case 'revision':
      return `${part.scenario}: measured differently by flatline ${a.flatline} and ${b.flatline}`;
    case 'scenario':
      return `${part.scenario}: ${b.name} did not run this scenario`;
    case 'configurations':
      return `${part.scenario}: ${b.name} lacks ${formatTruncatedList(part.labels)}`;
    case 'lost metrics':
      return `${part.scenario}: ${b.name} has no comparable result for ${part.labels.join('; ')}`;
    case 'corrected metrics':
      return `${part.scenario}: the sides differ in how they compute ${part.labels.join('; ')}`;
  }
}

function buildAdvice(parts: readonly UncomparedPart[], { saveCommand }: UncomparedPolicy): ReportBlock[] {
  const remedy: ReportBlock =
    saveCommand === undefined
      ? createTextBlock('Run both sides with the same scenarios and version of flatline.')
      : { kind: 'facts', facts: [['save the baseline again', { text: saveCommand, code: true }]] };
  if (!parts.some(({ kind }) => kind === 'configurations')) return [remedy];
  return [createTextBlock('Compare a renamed configuration with --pair "old=new".'), remedy];
}
