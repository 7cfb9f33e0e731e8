/** Builds a labelled block of results for each real system in a scenario. */
import type { Result, Row } from '../../harness/base/result.ts';
import { formatMeasuredSeconds } from '../../harness/base/util/format-time.ts';
import type { Statement } from '../findings/statement.ts';
import { type Block, text } from '../model.ts';
import { detectionFacts, type SystemFact, sampleSizeNote, writeFacts } from '../system-facts.ts';

/** Builds the evidence for a statement about real systems. Returns no blocks for any other statement. */
export function buildRealSystemBlocks({ findings, scenarios }: Result, { kind, about }: Statement): Block[] {
  const scenario = scenarios.find(({ title }) => about === undefined || title === about);
  const findRow = (label: string): Row | undefined => scenario?.rows.find((row) => row.label === label);
  return findings.flatMap((finding): Block[] => {
    if (finding.kind !== kind) return [];
    if (finding.kind === 'writes failed' && finding.scenario === about)
      return finding.systems.map((writes) => {
        const row = findRow(writes.candidate);
        return buildSystemBlock(
          writes.candidate,
          writeFacts(writes),
          row,
          row && sampleSizeNote(writes, row),
        );
      });
    if (finding.kind === 'known to all' && finding.scenario === about)
      return finding.systems.map(({ candidate, typical }) =>
        buildSystemBlock(
          candidate,
          [['Detected by all', `p50 ${formatMeasuredSeconds(typical)}`]],
          findRow(candidate),
        ),
      );
    return [];
  });
}

/**
 * Returns true if the statement about the best configuration is redundant. With one system in one scenario,
 * the system's block already has the same information.
 */
export function isRedundantWithSystemBlock({ findings, scenarios }: Result, { kind }: Statement): boolean {
  if (kind !== 'fastest without false positives' || scenarios.length > 1) return false;
  const hasBlock = findings.some(
    (finding) => finding.kind === 'writes failed' || finding.kind === 'known to all',
  );
  const systems = scenarios[0]!.rows.filter(({ modelOf }) => modelOf === undefined);
  return hasBlock && systems.length === 1 && systems[0]!.figures.typical !== 0;
}

function buildSystemBlock(
  label: string,
  systemFacts: readonly SystemFact[],
  row: Row | undefined,
  note?: string,
): Block {
  const facts = [...systemFacts, ...(row ? detectionFacts(row.figures) : [])];
  return {
    kind: 'details',
    summary: label,
    open: true,
    blocks: [{ kind: 'facts', facts }, ...(note === undefined ? [] : [text(note)])],
  };
}
