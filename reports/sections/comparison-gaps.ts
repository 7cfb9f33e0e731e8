/** Says what a comparison left out or could not judge, and how to accept that. */
import type { PersistentSuspicions } from '../../harness/base/result/row.ts';
import { formatDurationSpaced } from '../../harness/base/util/format-time.ts';
import { formatTruncatedList, pluralize } from '../../harness/base/util/text.ts';
import type {
  ComparedRow,
  ComparedScenario,
  CompareResult,
  UncomparedPart,
} from '../../harness/judge/compare/result.ts';
import { createTextBlock, type ReportBlock } from '../model.ts';
import { formatComparedRowName, listComparisonLines } from './comparison-tables.ts';

/** What `compare` does about the parts that it left out, and the metrics that it could not decide. */
export interface ComparisonPolicy {
  /** Whether every inconclusive metric counts, and not only one that looks worse. */
  readonly isStrict?: boolean;
  isFailure(part: UncomparedPart): boolean;
  /** The command that saves the baseline again. Absent if the old side is no baseline. */
  readonly saveCommand?: string;
  /** Set if this comparison saves the baseline again, and so needs no advice. */
  readonly isAccepted?: true;
}

export function buildUncomparedBlocks(result: CompareResult, policy: ComparisonPolicy): ReportBlock[] {
  const parts = result.uncompared;
  const missingTwins = warnOfMissingTwins(result, policy);
  if (parts.length === 0) return missingTwins;
  const items = parts.map((part) => ({
    text: describeUncomparedPart(part, result),
    tone: policy.isFailure(part) ? ('fail' as const) : ('warning' as const),
  }));
  const advice = hasUncomparedAdvice(result, policy) ? buildAdvice(result, policy) : [];
  return [{ kind: 'list', items }, ...advice, ...missingTwins];
}

function warnOfMissingTwins(
  { scenarios }: CompareResult,
  { saveCommand, isAccepted }: ComparisonPolicy,
): ReportBlock[] {
  const names = scenarios.filter(({ lacksOldTwin }) => lacksOldTwin).map(({ name }) => name);
  if (names.length === 0 || isAccepted) return [];
  const remedy = saveCommand === undefined ? 'Repeat its run' : `Save it again with ${saveCommand}`;
  const text = `${formatTruncatedList(names)}: the old live run was not also simulated, so only large changes show. ${remedy}`;
  return [{ kind: 'list', items: [{ text, tone: 'warning' }] }];
}

export function hasUncomparedAdvice({ uncompared }: CompareResult, policy: ComparisonPolicy): boolean {
  const isRevision = ({ kind }: UncomparedPart): boolean => kind === 'revision' || kind === 'row revision';
  return !policy.isAccepted && uncompared.some((part) => isRevision(part) || policy.isFailure(part));
}

export function buildSaveBlock(command: string): ReportBlock {
  return { kind: 'facts', facts: [['save the baseline again', { text: command, code: true }]] };
}

export function describeUncomparedPart(part: UncomparedPart, { a, b }: CompareResult): string {
  switch (part.kind) {
    case 'revision':
      return `${part.scenario}: measured differently by flatline ${a.flatline} and ${b.flatline}`;
    case 'row revision':
      return `${part.scenario}: flatline ${a.flatline} and ${b.flatline} measure ${formatTruncatedList(part.labels)} differently`;
    case 'scenario':
      return `${part.scenario}: ${b.name} did not run this scenario`;
    case 'configurations':
    case 'passed over':
      return `${part.scenario}: ${b.name} lacks ${formatTruncatedList(part.labels)}`;
    case 'lost metrics':
      return `${part.scenario}: ${b.name} has no comparable result for ${part.labels.join('; ')}`;
    case 'corrected metrics':
      return `${part.scenario}: the sides differ in how they compute ${part.labels.join('; ')}`;
  }
}

function buildAdvice(
  { uncompared, scenarios }: CompareResult,
  { saveCommand }: ComparisonPolicy,
): ReportBlock[] {
  const remedy: ReportBlock =
    saveCommand === undefined
      ? createTextBlock('Run both sides with the same scenarios and version of flatline.')
      : buildSaveBlock(saveCommand);
  if (!uncompared.some(({ kind }) => kind === 'configurations')) return [remedy];
  const hasScaledLabels = scenarios.some(
    ({ changes, onlyA, onlyB }) => changes?.interval !== undefined && onlyA.length > 0 && onlyB.length > 0,
  );
  const cause = hasScaledLabels ? 'The default detectors scale with the heartbeat interval. ' : '';
  return [createTextBlock(`${cause}Compare a renamed configuration with --pair "old=new".`), remedy];
}

/** States how long live peers stayed suspected on each side. */
export function summarizePersistence(row: ComparedRow): string | undefined {
  if (!row.persistent) return undefined;
  const { a, b } = row.persistent;
  return `${formatComparedRowName(row)}: ${describeSuspicions('the new side', b)}; ${describeSuspicions('the old side', a)}.`;
}

/** Also says how persistent suspicions distort the configuration's other metrics. */
export function describePersistence(row: ComparedRow): string | undefined {
  if (!row.persistent) return undefined;
  const { a, b } = row.persistent;
  const sentences = [
    summarizePersistence(row),
    'A peer that stays suspected causes no further false positives, and its crash is detected in 0 s.',
    ...(row.comparisons.some(({ unjudged }) => unjudged?.includes('persistent'))
      ? ['Metrics in which the new side looks better therefore get no verdict.']
      : []),
    ...(a.count > 0 && b.count === 0
      ? ['The old side’s metrics may therefore look better than they are.']
      : []),
  ];
  return sentences.join(' ');
}

function describeSuspicions(side: string, suspicions: PersistentSuspicions): string {
  const { count, endless, longest } = suspicions;
  if (count === 0) return `${side} had no persistent suspicions`;
  return `${side} kept a live peer suspected for up to ${formatDurationSpaced(longest)} (${pluralize(count, 'persistent suspicion')}, ${endless} never ended)`;
}

/** Returns a sentence for each reason why two sides of one revision compute a metric differently. */
export function describeCorrections({ scenarios }: CompareResult): string[] {
  const corrected = scenarios
    .filter(({ revisions }) => !revisions)
    .map((scenario) => ({ ...scenario, rows: scenario.rows.filter(({ isRevised }) => !isRevised) }))
    .flatMap((scenario) => listComparisonLines(scenario).map(({ comparison }) => ({ scenario, comparison })))
    .filter(({ comparison: { corrected } }) => corrected);
  const groups = Map.groupBy(corrected, ({ comparison }) => {
    const { why } = comparison.corrected!;
    return `Computed differently, because ${why}`;
  });
  return [...groups].map(([since, lines]) => {
    const labels = new Set(lines.map(({ comparison }) => comparison.label));
    const names = [...new Set(lines.map(({ scenario }) => scenario.name))];
    const where = names.length < scenarios.length ? ` This applies only to ${names.join('; ')}.` : '';
    return `${since}: ${[...labels].join('; ')}.${where} To compare these metrics, run the same scenario on both sides.`;
  });
}

/**
 * Returns a sentence for each reason why metrics have no verdict. Persistent suspicions are skipped, because
 * they have their own note.
 */
export function describeWithheldVerdicts(scenarios: readonly ComparedScenario[]): string[] {
  const withheld = scenarios
    .flatMap(listComparisonLines)
    .map(({ comparison }) => comparison)
    .filter(({ metric, unjudged }) => unjudged && !`${metric} ${unjudged}`.includes('persistent'));
  return [...Map.groupBy(withheld, ({ unjudged }) => unjudged)].map(([why, comparisons]) => {
    const labels = new Set(comparisons.map(({ label }) => label));
    return `No verdict on ${[...labels].join('; ')}, because ${why}.`;
  });
}
