/**
 * Warns before a run that it is too short to prove a limit on the false-positive rate, and says which rate it
 * can prove.
 */
import type { Candidate } from '../../../base/model/candidate.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import type { PlannedScenario } from '../../../base/model/planned-scenario.ts';
import { sumBy, unique } from '../../../base/stats/arrays.ts';
import { computeHourlyRate } from '../../../base/stats/mistakes.ts';
import { formatRate, formatRateScope, type RateScale } from '../../../base/util/rate.ts';
import { formatList, formatTruncatedList } from '../../../base/util/text.ts';
import {
  listCandidatesNeedingCountForBudget,
  prepareRateCalculation,
  type RateCalculationInput,
} from '../calculation/coverage.ts';
import { findExceededReach } from '../calculation/link-model.ts';
import { describeReach } from '../calculation/verdicts.ts';
import { resolvePlannedBudget } from '../totals/budget.ts';
import { formatLinkTime } from '../totals/prose.ts';
import { resolveRateUnit } from '../totals/rate-unit.ts';
import { estimatePlannedSampleSize } from './planned-sample.ts';

const BUDGET_CONFIDENCE = 0.95;
const MAX_NAMED_CONFIGURATIONS = 3;

/** Returns a warning for each group of scenarios that is too short for the budget that was asked for. */
export function findUnprovableBudgets(
  scenarios: readonly PlannedScenario[],
): { readonly where: string; readonly message: string }[] {
  const ranked = scenarios.filter(
    ({ budget, repeats, cluster, trials }) =>
      budget !== undefined && repeats === undefined && cluster !== 'real' && trials.length > 0,
  );
  const groups = Map.groupBy(ranked, ({ project, cluster, scenario }) =>
    JSON.stringify([project, cluster, scenario.heartbeat.interval]),
  );
  return [...groups.values()].flatMap((members) => {
    const counted = members.filter((planned) => listCandidatesNeedingCountForBudget(planned).length > 0);
    const observedTime = sumBy(members, estimateObservedTimePerRow);
    const budget = resolvePlannedBudget(members);
    // A large protocol lists no links, so its observed time is not known in advance.
    if (!counted[0] || observedTime === 0 || findProvableRate(observedTime, BUDGET_CONFIDENCE) <= budget)
      return [];
    const scale = resolveRateUnit({ scenarios: members });
    const limit = {
      name: `the budget of ${formatRate(budget, scale)} ${formatRateScope(scale)}`,
      confidence: BUDGET_CONFIDENCE,
      scale,
    };
    return {
      where: formatTruncatedList(counted.map(({ title }) => title)),
      message: describeUnprovableLimit(
        limit,
        counted[0],
        listCandidatesNeedingCountForBudget(counted[0]),
        observedTime,
      ),
    };
  });
}

/** Whether a budget per cluster must be counted for every configuration. */
export function isUncalculatedFleet(planned: PlannedScenario): boolean {
  const { clusterLinks, candidates } = planned;
  return (
    clusterLinks !== undefined && listCandidatesNeedingCountForBudget(planned).length === candidates.length
  );
}

function estimateObservedTimePerRow(planned: PlannedScenario): Ms {
  // Protocols, and models with an interval of their own, take turns in the trials.
  const turns = new Set(planned.candidates.map(({ pattern, interval }) => pattern?.label ?? interval)).size;
  return estimatePlannedSampleSize(planned).observedTime / turns;
}

/** Returns the rate per link-hour that a time without false positives proves (the rule of three). */
function findProvableRate(observedTime: Ms, confidence: number): number {
  return computeHourlyRate(-Math.log(1 - confidence), observedTime);
}

interface NamedRateLimit {
  readonly name: string;
  readonly confidence: number;
  readonly scale: RateScale;
}

/**
 * Returns the warning that a run is too short to prove a limit on the false-positive rate.
 * @param counted the configurations whose false positives must be counted, because no calculation decides the
 * limit
 */
export function describeUnprovableLimit(
  { name, confidence, scale }: NamedRateLimit,
  planned: RateCalculationInput,
  counted: readonly Candidate[],
  observedTime: Ms,
): string {
  const labels = counted.map(({ label }) => label);
  const who =
    counted.length < planned.candidates.length
      ? ` for ${formatTruncatedList(labels, MAX_NAMED_CONFIGURATIONS)}`
      : '';
  const provable = `${formatRate(findProvableRate(observedTime, confidence), scale)} ${formatRateScope(scale)}`;
  return [
    `this run cannot prove ${name}${who}: ${formatLinkTime(observedTime, scale)} without a false positive prove only ${provable}.`,
    'A count can still rule a configuration out.',
    ...adviseOnCalculation(planned, counted, scale),
  ].join(' ');
}

function adviseOnCalculation(
  planned: RateCalculationInput,
  counted: readonly Candidate[],
  scale: RateScale,
): string[] {
  const coverages = counted.map((candidate) => prepareRateCalculation(planned, candidate));
  const uncovered = coverages.flatMap((coverage) => (coverage.kind === 'uncovered' ? coverage.subject : []));
  // Per link, a longer run is the usual remedy.
  if (typeof scale === 'string' && (uncovered.length > 0 || planned.fitting)) return [];
  if (uncovered.length > 0) return [`The calculation does not cover ${formatList(unique(uncovered), 'or')}.`];
  const [reach] = coverages.flatMap(
    (coverage) => (coverage.kind === 'covered' && findExceededReach(coverage.link, coverage.timeout)) || [],
  );
  return [reach ? `${describeReach(reach)}.` : 'The limit lies between the calculated bounds.'];
}
