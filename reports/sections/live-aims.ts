/** Says what the scenarios that aim their faults could not hit in a live run. */
import type { Result } from '../../harness/base/result.ts';
import { createTextBlock, type ReportBlock } from '../model.ts';

export function buildLiveAimBlocks({ scenarios }: Result): ReportBlock[] {
  const titles = scenarios.filter(({ isAimedLive }) => isAimedLive).map(({ title }) => title);
  if (titles.length === 0) return [];
  return [
    createTextBlock(
      `Aimed coarsely: ${titles.join(', ')}. A live fault can strike inside a message, but not between two packets. --simulate tries every step, and silence too.`,
    ),
  ];
}
