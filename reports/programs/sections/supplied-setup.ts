/** Says what flatline has supplied to the file of a connection system. */
import type { Result } from '../../../harness/base/result.ts';
import { buildSetupNotes } from '../../findings/trust.ts';
import { createTextBlock, type ReportBlock, type ReportLength } from '../../model.ts';

export function buildSetupBlocks(result: Result, length: ReportLength = 'full'): ReportBlock[] {
  const items = buildSetupNotes(result, length).map((note) => createTextBlock(note));
  return items.length > 0 ? [{ kind: 'list', items }] : [];
}
