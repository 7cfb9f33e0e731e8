/** Opens the text of `flatline explain` with the rules of a chaos search that failed. */
import { wrapText } from '../../harness/base/util/text.ts';
import type { Explanation } from '../../harness/judge/explain/explain.ts';

const WIDTH = 80;

export function renderFailedRules({ failedRules = [], incident }: Explanation): string[] {
  if (failedRules.length === 0) return [];
  const paragraphs = [
    ...failedRules.map(
      ({ scenario, label, condition, why }) =>
        `Failed rule: in ${scenario}, ${label} violated "${condition}": ${why}.`,
    ),
    ...(incident ? ['The run also had the following event, which need not be related.'] : []),
  ];
  return paragraphs.flatMap((text) => [...wrapText(text, WIDTH), '']);
}
