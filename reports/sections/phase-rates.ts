/**
 * Shows the false-positive rate of each phase, where the rate of the whole scenario hides a large difference.
 */
import type { Row } from '../../harness/base/result/row.ts';
import type { Estimate } from '../../harness/base/stats/intervals.ts';
import { formatRateUnitName } from '../../harness/base/util/rate.ts';
import type { ScenarioGroup } from '../../harness/judge/scoring/totals/summary.ts';
import type { ReportBlock } from '../model.ts';
import { formatRateWithConfidenceInterval } from '../wording/quantities.ts';
import { selectConfigurationsForTable } from './table-selection.ts';

/**
 * Phases are listed if one's rate is at least this multiple of another's upper confidence bound, and their
 * CIs do not overlap. A judgement call.
 */
const MIN_RATE_RATIO = 3;
/** A scenario with more phases than this gets only its best and its worst. */
const MAX_LISTED_PHASES = 4;
const MAX_LINES = 3;

interface PhaseRate {
  readonly phase: string;
  readonly rate: Estimate;
}

export function buildPhaseRateBlocks(group: ScenarioGroup): ReportBlock[] {
  const lines = selectConfigurationsForTable(group).flatMap(({ name, rows }) => {
    const [worst] = rows
      .filter(({ row }) => selectDifferingPhases(row).length > 0)
      .sort((a, b) => b.row.figures.falsePositives - a.row.figures.falsePositives);
    if (!worst) return [];
    const rates = selectDifferingPhases(worst.row).map(
      ({ phase, rate }) => `${formatRateWithConfidenceInterval(rate, group.rateUnit)} in ${phase}`,
    );
    return `${name}${group.scenarios.length > 1 ? `, ${worst.scenario.name}` : ''}: ${rates.join(', ')}`;
  });
  if (lines.length === 0) return [];
  const rest = lines.length > MAX_LINES ? ` (${lines.length - MAX_LINES} more in the HTML report)` : '';
  const heading = `False positives per ${formatRateUnitName(group.rateUnit)} differ by phase${rest}:`;
  return [{ kind: 'list', items: [heading, ...lines.slice(0, MAX_LINES)].map((text) => ({ text })) }];
}

function selectDifferingPhases({ phases }: Row): PhaseRate[] {
  const rates = phases.flatMap(({ phase, metrics: { false_positive_rate: rate } }) =>
    typeof rate?.value === 'number' ? { phase, rate } : [],
  );
  const ascending = rates.toSorted((a, b) => a.rate.value! - b.rate.value!);
  const worst = ascending.findLast((phase) => rates.some((other) => isFarAbove(phase.rate, other.rate)));
  if (!worst) return [];
  return rates.length > MAX_LISTED_PHASES
    ? [ascending.find(({ rate }) => isFarAbove(worst.rate, rate))!, worst]
    : rates;
}

/** Compares `rate` with the upper bound of `other`, so that a brief phase does not look calm by chance. */
function isFarAbove(rate: Estimate, other: Estimate): boolean {
  const upperBound = other.high ?? Number.POSITIVE_INFINITY;
  return (rate.low ?? 0) > upperBound && rate.value! >= MIN_RATE_RATIO * upperBound;
}
