/** Says which parts of the old side a comparison left out, and how to accept that. */
import { formatTruncatedList } from '../../harness/base/util/text.ts';
import type { CompareResult } from '../../harness/judge/compare/result.ts';
import { listUncomparedParts, type UncomparedPart } from '../../harness/judge/compare/uncompared.ts';
import { createTextBlock, type ReportSection } from '../model.ts';

/** Whether the flags of `compare` make it fail for a part that it left out. */
export type UncomparedPolicy = (part: UncomparedPart) => boolean;

export function buildUncomparedSections(result: CompareResult, isFailure: UncomparedPolicy): ReportSection[] {
  const parts = listUncomparedParts(result);
  if (parts.length === 0) return [];
  const items = parts.map((part) => ({
    text: describeUncomparedPart(part, result),
    tone: isFailure(part) ? ('fail' as const) : ('warning' as const),
  }));
  const advice = parts.some(isFailure) ? [createTextBlock(adviseOnUncomparedParts(parts, result))] : [];
  return [{ heading: 'Left out of the comparison', blocks: [{ kind: 'list', items }, ...advice] }];
}

export function describeUncomparedPart(part: UncomparedPart, { b }: CompareResult): string {
  switch (part.kind) {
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

/**
 * Says what to do about the parts that were not compared. If a scenario is missing, the baseline must be
 * deleted first, because `--update-baseline` keeps the scenarios that a run lacks.
 */
export function adviseOnUncomparedParts(parts: readonly UncomparedPart[], { a }: CompareResult): string {
  const has = (kind: UncomparedPart['kind']): boolean => parts.some((part) => part.kind === kind);
  const save = has('scenario') ? 'delete the baseline and save it again' : 'save the baseline again';
  const remedy = a.what.startsWith('baseline')
    ? `To accept the change, ${save} with --update-baseline.`
    : 'Run both sides with the same scenarios and version of flatline.';
  return has('configurations') ? `Compare a renamed configuration with --pair "old=new". ${remedy}` : remedy;
}
