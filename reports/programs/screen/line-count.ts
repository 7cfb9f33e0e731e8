import { sumBy } from '../../../harness/base/stats/arrays.ts';
import type { ReportBlock } from '../../model.ts';
import { renderPlainText } from '../../terminal.ts';

export const SCREEN_COLUMNS = 100;

/** Counts the lines of a block on a terminal, which also wraps the commands that are too long. */
export function countScreenLines(block: ReportBlock): number {
  const lines = renderPlainText(block).split('\n');
  return sumBy(lines, ({ length }) => Math.max(1, Math.ceil(length / SCREEN_COLUMNS)));
}
