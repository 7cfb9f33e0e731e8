/** Warns of leaders that overlapped in a system that seems to have a store, but does not name it. */
import type { ScenarioResult } from '../../../harness/base/result.ts';
import { createTextBlock, type ReportBlock } from '../../model.ts';

export function buildMissingStoreBlocks(scenarios: readonly ScenarioResult[]): ReportBlock[] {
  const lines = scenarios.flatMap(({ rows, likelyStores }) =>
    rows.flatMap(({ label, metrics }) => {
      const node = likelyStores?.[label];
      if (node === undefined || !metrics['leader_overlap']?.value) return [];
      return `${label} had several leaders at once, and ${node} runs another program than the other nodes. If ${node} hands out a lease or a lock, add store: '${node}' to run in the definition: two owners at once are then a failure.`;
    }),
  );
  return [...new Set(lines)].map((line) => createTextBlock(line, 'warning'));
}
