/**
 * Arranges a comparison for a terminal: what was compared, the metrics that changed, what got no verdict, and
 * the verdict. The sample sizes, the unchanged metrics and the method are in the sections of the report.
 */
import { unique } from '../../harness/base/stats/arrays.ts';
import { formatList } from '../../harness/base/util/text.ts';
import { formatPercent } from '../../harness/base/util/units.ts';
import type { CompareResult } from '../../harness/judge/compare/result.ts';
import {
  buildTable,
  type ColumnDefinition,
  createTextBlock,
  defineTextColumn,
  type ReportBlock,
  type ReportEnding,
  type TableBlock,
} from '../model.ts';
import { formatAbbreviatedList } from '../wording/text.ts';
import {
  buildSaveBlock,
  buildUncomparedBlocks,
  type ComparisonPolicy,
  describeCorrections,
  describeWithheldVerdicts,
  hasUncomparedAdvice,
  summarizePersistence,
} from './comparison-gaps.ts';
import {
  type ComparisonTableLine,
  compareByVerdict,
  formatChangeConfidenceInterval,
  listComparisonLines,
  SHARED_TRAFFIC_ROW,
  VALUE_COLUMNS,
  VERDICT_COLUMN,
} from './comparison-tables.ts';
import { listHeartbeatChanges } from './comparison-traffic.ts';
import { decideComparison, formatVerdictCounts } from './comparison-verdict.ts';
import { formatRatioAsChange } from './ratio.ts';

export interface ScreenLine extends ComparisonTableLine {
  readonly scenario: string;
}

export function buildComparisonEnding(result: CompareResult, policy: ComparisonPolicy): ReportEnding {
  const verdict = decideComparison(result, policy);
  const lines = listChangedLines(result);
  return {
    verdict,
    screen: {
      head: [createTextBlock(formatHeading(result, lines)), buildChangeTable(lines, result)],
      aboveTitle: [...buildCaveats(result), ...buildUncomparedBlocks(result, policy)],
      title: `${verdict.toUpperCase()}  ${formatVerdictCounts(result, policy)}`,
      belowTitle: verdict === 'inconclusive' ? adviseLongerRun(result) : adviseOnRegression(result, policy),
    },
  };
}

/** Lists the metrics that did not stay the same, the worst first. */
export function listChangedLines({ scenarios }: CompareResult): ScreenLine[] {
  return scenarios
    .flatMap((scenario) =>
      listComparisonLines(scenario).map((line) => ({ ...line, scenario: scenario.name })),
    )
    .filter(({ comparison }) => comparison.verdict !== 'no difference')
    .sort(compareByVerdict);
}

/** Formats a line such as `main → .: phi in crash and lossy-link, simulated`. */
function formatHeading({ a, b, scenarios, paired }: CompareResult, lines: readonly ScreenLine[]): string {
  const [onlyRow, anotherRow] = listConfigurations(lines);
  const subject = onlyRow !== undefined && anotherRow === undefined ? `${onlyRow} in ` : '';
  const parts = [
    subject + formatAbbreviatedList(scenarios.map(({ name }) => name)),
    formatList(unique(scenarios.map(({ clusters }) => clusters.join(' → ')))),
    ...(paired ? [] : ['unpaired']),
    ...unique(scenarios.flatMap(({ changes }) => (changes ? listHeartbeatChanges(changes) : []))),
  ];
  return `${a.name} → ${b.name}: ${parts.join(', ')}`;
}

export function listConfigurations(lines: readonly ScreenLine[]): string[] {
  return unique(lines.map(({ row }) => row)).filter((row) => row !== SHARED_TRAFFIC_ROW);
}

/** The table names the scenario and the configuration only if the heading cannot. */
function buildChangeTable(
  lines: readonly ScreenLine[],
  { scenarios, confidence }: CompareResult,
): TableBlock {
  const change: ColumnDefinition<ScreenLine> = {
    head: 'change',
    small: `${formatPercent(confidence)} CI`,
    cell: ({ comparison }) => ({
      text: formatRatioAsChange(comparison.ratio),
      small: formatChangeConfidenceInterval(comparison),
    }),
  };
  return buildTable(lines, [
    ...(scenarios.length > 1 ? [defineTextColumn<ScreenLine>('scenario', ({ scenario }) => scenario)] : []),
    ...(listConfigurations(lines).length > 1
      ? [defineTextColumn<ScreenLine>('configuration', ({ row }) => row)]
      : []),
    ...VALUE_COLUMNS,
    change,
    VERDICT_COLUMN,
  ]);
}

/** Says why metrics have no verdict, and what is new and so has nothing to be compared with. */
function buildCaveats(result: CompareResult): ReportBlock[] {
  const { scenarios, onlyB, b } = result;
  const added = unique([...onlyB, ...scenarios.flatMap((scenario) => scenario.onlyB)]);
  const sentences = [
    ...unique(scenarios.flatMap(({ rows }) => rows.flatMap((row) => summarizePersistence(row) ?? []))),
    ...describeCorrections(result),
    ...describeWithheldVerdicts(scenarios),
    ...(added.length > 0 ? [`Only in ${b.name}, so not compared: ${formatAbbreviatedList(added)}.`] : []),
  ];
  return sentences.map((sentence) => createTextBlock(sentence, 'warning'));
}

function adviseOnRegression(result: CompareResult, policy: ComparisonPolicy): ReportBlock[] {
  if (result.verdicts.worse === 0 || policy.isAccepted) return [];
  const { saveCommand } = policy;
  if (saveCommand === undefined)
    return [
      createTextBlock(
        'Unless you accept what got worse, keep the old side, or fix the new one and compare again.',
      ),
    ];
  const advice = createTextBlock('Fix what got worse, or accept it by saving the baseline again.');
  return hasUncomparedAdvice(result, policy) ? [advice] : [advice, buildSaveBlock(saveCommand)];
}

function adviseLongerRun({ scenarios }: CompareResult): ReportBlock[] {
  const couldBeDecided = scenarios
    .flatMap(listComparisonLines)
    .some(
      ({ comparison: { verdict, corrected, unjudged, isTradeOff } }) =>
        verdict === 'inconclusive' && !corrected && !unjudged && !isTradeOff,
    );
  return couldBeDecided ? [createTextBlock('To decide, run both sides for longer.')] : [];
}
