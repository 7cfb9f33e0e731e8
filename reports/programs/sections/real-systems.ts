/** Builds a labelled block of results for each real system in a scenario. */

import type { Row } from '../../../harness/base/result/row.ts';
import type { Result } from '../../../harness/base/result.ts';
import { formatMeasuredSeconds } from '../../../harness/base/util/format-time.ts';
import type { RateUnit } from '../../../harness/base/util/rate.ts';
import type { FindingStatement } from '../../findings/statement.ts';
import { createTextBlock, type ReportBlock } from '../../model.ts';
import { getRowWarmup } from '../../wording/row-warmup.ts';
import { buildLossBlocks } from '../lost-writes.ts';
import {
  buildDetectionFacts,
  buildWriteDowntimeFacts,
  explainSampleSizeDifference,
  type LabelledSystemValue,
} from '../system-facts.ts';
import { describeTrialLoss } from '../system-losses.ts';

/**
 * Builds the measurements that support a finding about real systems. Returns no blocks for any other finding.
 */
export function buildRealSystemBlocks(
  { findings, scenarios }: Result,
  { kind, about }: FindingStatement,
): ReportBlock[] {
  const scenario = scenarios.find(({ title }) => about === undefined || title === about);
  const rateUnit = scenario?.rateUnit ?? 'hour';
  const findRow = (label: string): Row | undefined => scenario?.rows.find((row) => row.label === label);
  return findings.flatMap((finding): ReportBlock[] => {
    if (finding.kind !== kind) return [];
    if (finding.kind === 'writes failed' && finding.scenario === about)
      return finding.systems.flatMap((writes) => {
        const row = findRow(writes.candidate);
        const block = buildSystemBlock(
          writes.candidate,
          buildWriteDowntimeFacts(writes),
          row,
          rateUnit,
          row && explainSampleSizeDifference(writes, row),
        );
        const losses = (writes.losses ?? []).map((loss) =>
          describeTrialLoss({ loss, warmup: scenario && getRowWarmup(scenario, writes.candidate) }),
        );
        return [block, ...buildLossBlocks(losses)];
      });
    if (finding.kind === 'known to all' && finding.scenario === about)
      return finding.systems.map(({ candidate, typical }) =>
        buildSystemBlock(
          candidate,
          [['Detected by all', `p50 ${formatMeasuredSeconds(typical)}`]],
          findRow(candidate),
          rateUnit,
        ),
      );
    return [];
  });
}

/**
 * Returns true if the sentence about the best configuration can be omitted. With one real system in one
 * scenario, the list of that system's results already has the same information.
 */
export function isRedundantWithSystemBlock(
  { findings, scenarios }: Result,
  { kind }: FindingStatement,
): boolean {
  const isClean = kind === 'fastest without false positives' || kind === 'unranked';
  if (!isClean || scenarios.length > 1) return false;
  const hasBlock = findings.some(
    (finding) => finding.kind === 'writes failed' || finding.kind === 'known to all',
  );
  const systems = scenarios[0]!.rows.filter(({ modelOf }) => modelOf === undefined);
  return hasBlock && systems.length === 1 && systems[0]!.figures.typical !== 0;
}

function buildSystemBlock(
  label: string,
  systemFacts: readonly LabelledSystemValue[],
  row: Row | undefined,
  rateUnit: RateUnit,
  note?: string,
): ReportBlock {
  const facts = [...systemFacts, ...(row ? buildDetectionFacts(row.figures, rateUnit) : [])];
  return {
    kind: 'details',
    summary: label,
    open: true,
    blocks: [{ kind: 'facts', facts }, ...(note === undefined ? [] : [createTextBlock(note)])],
  };
}
