/** Decides for which configurations of a planned scenario the false-positive rate is calculated. */

import type { Candidate } from '../../../base/model/candidate.ts';
import type { Threshold } from '../../../base/model/checks.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import { getOwnScenario } from '../../../base/model/parts.ts';
import type { PlannedScenario } from '../../../base/model/planned-scenario.ts';
import { getRandomFaultGap, type Scenario } from '../../../base/model/scenario.ts';
import { memoizeWeak } from '../../../base/stats/memoize.ts';
import { doesThresholdApplyToRow } from '../checks/checks.ts';
import { hasWrittenBudget, resolvePlannedBudget } from '../totals/budget.ts';
import { calculateFixedRate } from './fixed-rate.ts';
import { buildLinkModel, type LinkModel, type UncalculableCase } from './link-model.ts';
import { doBoundsDecideLimit } from './verdicts.ts';

/** A constant timeout whose false-positive rate can be calculated, with the model of its link. */
export interface CalculableTimeout {
  readonly kind: 'covered';
  readonly link: LinkModel;
  readonly timeout: Ms;
}

/** The parts of a planned scenario that decide whether a false-positive rate can be calculated. */
export type RateCalculationInput = Pick<
  PlannedScenario,
  'scenario' | 'cluster' | 'candidates' | 'sweep' | 'isTimedForDetector' | 'fitting'
>;

const getLinksByInterval = memoizeWeak((_: Scenario) => new Map<Ms, LinkModel | UncalculableCase>());

/**
 * Returns the inputs for calculating a configuration's false-positive rate, or why it cannot be calculated.
 */
export function prepareRateCalculation(
  { scenario: shared, cluster, candidates, sweep, isTimedForDetector }: RateCalculationInput,
  candidate: Candidate,
): CalculableTimeout | UncalculableCase {
  // A scenario whose times follow its detector's timeout is not calculated. It describes no network, and its
  // report has no place for the conditions of a pass.
  if (isTimedForDetector) return { kind: 'uncovered', subject: 'a scenario that is timed for its detector' };
  const subject = cluster === 'simulated' ? findUncoveredSetting(candidate) : 'a live run';
  if (subject !== undefined) return { kind: 'uncovered', subject };
  const scenario = getOwnScenario(shared, candidate);
  const { interval } = scenario.heartbeat;
  const sharingFaults = candidates.filter(({ part }) => part === candidate.part);
  const intervals = [
    interval,
    ...(sweep?.intervals ?? []),
    ...sharingFaults.map((other) => other.interval ?? 0),
  ];
  const links = getLinksByInterval(scenario);
  const link =
    links.get(interval) ??
    buildLinkModel(scenario, interval, getRandomFaultGap(Math.max(...intervals), false));
  links.set(interval, link);
  if (link.kind === 'uncovered') return link;
  return { kind: 'covered', link, timeout: candidate.constantTimeout! };
}

function findUncoveredSetting({ constantTimeout, scaledFrom, holder }: Candidate): string | undefined {
  if (constantTimeout === undefined) return 'a detector whose timeout varies';
  if (holder) return 'the holder of a lease, or a transport that gives up first';
  return scaledFrom === undefined ? undefined : 'a model that is scaled to another interval';
}

/**
 * Returns the configurations whose false positives must be counted to decide a threshold on their rate,
 * because no calculation decides it.
 */
export function listCandidatesNeedingCountForThreshold(
  planned: RateCalculationInput,
  threshold: Threshold,
): Candidate[] {
  return planned.candidates
    .filter((candidate) => doesThresholdApplyToRow(threshold, candidate))
    .filter((candidate) => needsCount(planned, candidate, threshold));
}

/**
 * Returns the configurations whose false positives must be counted, because no calculation decides the
 * budget.
 */
export function listCandidatesNeedingCountForBudget(planned: PlannedScenario): Candidate[] {
  if (!hasWrittenBudget(planned)) return [...planned.candidates];
  const budget = { value: resolvePlannedBudget([planned]), clusterLinks: planned.clusterLinks };
  return planned.candidates.filter((candidate) => needsCount(planned, candidate, budget));
}

/** Whether the calculated false-positive rates decide a threshold for all of its configurations. */
export function isThresholdDecidedByCalculation(
  planned: RateCalculationInput,
  threshold: Threshold,
): boolean {
  return (
    threshold.metric === 'false_positive_rate' &&
    listCandidatesNeedingCountForThreshold(planned, threshold).length === 0
  );
}

/**
 * Whether the calculated false-positive rates decide the budget for all configurations, without waiting for
 * their counts.
 */
export function isBudgetDecidedByCalculation(planned: PlannedScenario): boolean {
  return !isBudgetCountedFirst(planned) && listCandidatesNeedingCountForBudget(planned).length === 0;
}

/**
 * A budget per link that is no threshold only ranks detectors, most of which have no formula. All are
 * therefore counted alike, and a calculation decides only what a count leaves open.
 */
export function isBudgetCountedFirst({ budget, clusterLinks }: PlannedScenario): boolean {
  return budget !== undefined && clusterLinks === undefined;
}

function needsCount(
  planned: RateCalculationInput,
  candidate: Candidate,
  { value: limit, clusterLinks }: { readonly value: number; readonly clusterLinks?: number | undefined },
): boolean {
  // A fit tunes every detector on counts, unless its limit is per cluster.
  if (planned.fitting && !clusterLinks) return true;
  const coverage = prepareRateCalculation(planned, candidate);
  if (coverage.kind === 'uncovered') return true;
  return !doBoundsDecideLimit(calculateFixedRate(coverage.link, coverage.timeout), limit);
}
