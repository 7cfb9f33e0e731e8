/**
 * Adds the calculated false-positive rate to the rows of a scenario that limits the rate, and checks it
 * against their counted false positives.
 */
import type { Candidate } from '../../../base/model/candidate.ts';
import type { PlannedScenario } from '../../../base/model/planned-scenario.ts';
import type { CalculatedFalsePositiveRate } from '../../../base/result/calculation.ts';
import type { Row } from '../../../base/result/row.ts';
import type { ResultWarning } from '../../../base/result.ts';
import { unique } from '../../../base/stats/arrays.ts';
import type { ConfidenceBounds, Interval } from '../../../base/stats/intervals.ts';
import { pluralize } from '../../../base/util/text.ts';
import { formatThreeDigits, HOUR } from '../../../base/util/units.ts';
import type { Evidence } from '../aggregation/evidence.ts';
import { doesThresholdApplyToRow } from '../checks/checks.ts';
import { hasWrittenBudget, resolvePlannedBudget } from '../totals/budget.ts';
import { estimateFalsePositiveRateForThreshold, estimateRatePerMs } from '../totals/estimates.ts';
import { isBudgetCountedFirst, prepareRateCalculation } from './coverage.ts';
import { calculateFixedRate, calculateToleratedOutage, describeCalculatedPass } from './fixed-rate.ts';
import { findExceededReach } from './link-model.ts';
import { doBoundsDecideLimit } from './verdicts.ts';

/**
 * A count of false positives contradicts the calculated rate if its bound at this confidence misses the rate
 * by more than the tolerance. Chance then voids under one row in a thousand, and the edges of trials void no
 * long run. Judgement calls.
 */
const CONTRADICTION_CONFIDENCE = 0.999;
const CONTRADICTION_TOLERANCE = 1.1;

/**
 * Whether a configuration has a threshold on its rate, a budget per cluster, a budget that its count leaves
 * open, or only a sample of its senders.
 */
function needsCalculation(planned: PlannedScenario, candidate: Candidate, evidence: Evidence): boolean {
  if (planned.clusterLinks || planned.sample || listThresholdLimits(planned, candidate).length > 0)
    return true;
  if (!isBudgetCountedFirst(planned) || planned.fit) return false;
  const { low, high } = estimateRatePerMs(evidence);
  const counted = { low: (low ?? 0) * HOUR, high: (high ?? Infinity) * HOUR };
  return !doBoundsDecideLimit(counted, planned.budget!);
}

/**
 * Calculates a configuration's false-positive rate, and says whether its count agrees. Returns undefined
 * unless the scenario needs the calculation, and it covers the configuration.
 */
export function calculateRowRate(
  planned: PlannedScenario,
  candidate: Candidate,
  evidence: Evidence | undefined,
): CalculatedFalsePositiveRate | undefined {
  if (!evidence?.observedTime || !needsCalculation(planned, candidate, evidence)) return undefined;
  const coverage = prepareRateCalculation(planned, candidate);
  if (coverage.kind === 'uncovered') return undefined;
  const { link, timeout } = coverage;
  const beyond = findExceededReach(link, timeout);
  const rate = { ...calculateFixedRate(link, timeout), ...(beyond && { beyond }) };
  const counted = estimateFalsePositiveRateForThreshold(evidence, { confidence: CONTRADICTION_CONFIDENCE });
  if (!counted.bounds) return undefined;
  if (doesCountContradict(counted.bounds(1), rate)) return { kind: 'contradicted', ...rate };
  const passes = listRateLimits(planned, candidate)
    .filter((limit) => rate.high < limit)
    .map((limit) => describeCalculatedPass(link, timeout, limit));
  return { kind: 'consistent', ...rate, toleratedOutage: calculateToleratedOutage(link, timeout), passes };
}

function doesCountContradict({ low, high }: ConfidenceBounds, calculated: Interval): boolean {
  return (
    (low ?? 0) > CONTRADICTION_TOLERANCE * calculated.high ||
    CONTRADICTION_TOLERANCE * (high ?? Infinity) < calculated.low
  );
}

function listThresholdLimits({ checks }: PlannedScenario, candidate: Candidate): number[] {
  return checks.thresholds
    .filter(({ metric }) => metric === 'false_positive_rate')
    .filter((threshold) => doesThresholdApplyToRow(threshold, candidate))
    .map(({ value }) => value);
}

function listRateLimits(planned: PlannedScenario, candidate: Candidate): number[] {
  const ofBudget = hasWrittenBudget(planned) ? [resolvePlannedBudget([planned])] : [];
  return unique([...ofBudget, ...listThresholdLimits(planned, candidate)]).sort((a, b) => a - b);
}

/** Returns a warning for each row whose counted false positives contradict its calculated rate. */
export function warnOfContradictedRates(rows: readonly Row[]): ResultWarning[] {
  return rows.flatMap(({ label, calculated, figures }): ResultWarning | [] => {
    if (calculated?.kind !== 'contradicted') return [];
    const expected = [calculated.low, calculated.high].map((rate) =>
      formatThreeDigits((rate * figures.observedTime) / HOUR),
    );
    return {
      id: 'contradicted-calculation',
      candidate: label,
      message: `${label} had ${pluralize(figures.falsePositives, 'false positive')} where the calculation expects ${unique(expected).join(' to ')}, so neither decides a limit on the rate`,
      advice: 'run longer with another --seed, and report a bug if they still disagree',
    };
  });
}
