/** The measurements that accompany the verdicts on a cluster. */
import type { Result } from '../../../harness/base/result.ts';
import { groupScenarios } from '../../../harness/judge/scoring/totals/summary.ts';
import type { ReportBlock, TableBlock } from '../../model.ts';
import { buildFailoverTables } from '../failovers.ts';
import { buildLossBlocks } from '../lost-writes.ts';
import { collectRunLosses, describeTrialLoss } from '../system-losses.ts';
import { buildSystemOverheadTable } from './system-overhead.ts';

export function buildClusterMeasurementBlocks(result: Result): ReportBlock[] {
  return [...buildFailoverTables(result), ...buildClusterOverheadTable(result)];
}

/** Lost writes are the worst that a run can find, so reports show them before the failures. */
export function buildLostWriteBlocks(result: Result): ReportBlock[] {
  return buildLossBlocks(collectRunLosses(result).map(describeTrialLoss));
}

/** Shows the overhead in a scenario without faults, because faults change the traffic. */
export function buildClusterOverheadTable({ scenarios }: Result): TableBlock[] {
  const healthy = scenarios.find(({ invalid, faults }) => invalid.length === 0 && faults?.length === 0);
  if (!healthy) return [];
  const configurations = groupScenarios([healthy]).flatMap((group) => group.configurations);
  return buildSystemOverheadTable(configurations).map((table) => ({
    ...table,
    notes: [[`Measured in the scenario ${healthy.title}.`, ...(table.notes ?? [])].join(' ')],
  }));
}
