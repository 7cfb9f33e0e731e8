/**
 * Chooses the best configuration: the fastest one within the false-positive budget, which is one false
 * positive per link-hour unless the user sets another (see `budget.ts`).
 *
 * The choice is made among *eligible* configurations, which detected every crash and have no flaw (see
 * `summary.ts`). Rates and detection times are estimates, so a question about them has three answers: `true`
 * or `false` with 95% confidence, or `undefined` if the run is too short to tell.
 *
 * 1. Drop the configurations that have too many false positives. In a scenario where all of them exceed the
 *    budget, as in a long partition, keep those with the fewest.
 * 2. The leader is the configuration with the lowest mean detection time among those known to be acceptable.
 * 3. Drop the configurations that are significantly slower than the leader.
 * 4. If a question is still open and a longer run would settle it, choose nothing. Otherwise choose the leader
 *    and its equals in speed, as a tie. A faster configuration that is not proven is reported as undecided.
 */

import type { Ms } from '../../../base/model/cluster.ts';
import type { Figures } from '../../../base/result/row.ts';
import { countUntimedCrashes } from '../../../base/result/row.ts';
import { findMax, unique } from '../../../base/stats/arrays.ts';
import { CI_TAIL_PROBABILITY, type Estimate } from '../../../base/stats/intervals.ts';
import { memoizeWeak } from '../../../base/stats/memoize.ts';
import { fiellerRatioTest } from '../../../base/stats/paired-tests.ts';
import { assertHeapAvailable } from '../../../base/util/memory.ts';
import { poolFalsePositiveRates } from '../aggregation/pooled-rate.ts';
import { DECISIVE_FALSE_POSITIVES, estimateTimeToDecide } from '../length/scored.ts';
import {
  findConfigurationBudget,
  isFalsePositiveBudgetCheck,
  isFalsePositiveCheck,
} from '../totals/budget.ts';
import {
  decodeObservedCrashes,
  pairAssumedDetectionTimes,
  pairDetectionTimes,
} from '../totals/paired-crashes.ts';
import { type ConfigurationSummary, getRowChecks, type RowInScenario } from '../totals/summary.ts';

/**
 * Detection times or false-positive rates within 5% of each other are a tie. A judgement call: smaller
 * differences do not matter in practice.
 */
export const TIE_RATIO = 1.05;

export type Choice =
  | {
      readonly kind: 'chosen';
      /** The best configurations, fastest first. There are several if the run cannot tell them apart. */
      readonly configurations: readonly ConfigurationSummary[];
      /**
       * Set if some scenario made every configuration exceed the budget. The value is the number of
       * configurations that had about the fewest false positives.
       */
      readonly leastWrong?: number;
      /** The clearly faster configurations that may also be acceptable, fastest first. */
      readonly undecided?: readonly ConfigurationSummary[];
    }
  /**
   * Only one configuration is not ruled out, but the run is too short to show that it is within the
   * false-positive budget.
   */
  | { readonly kind: 'only one left'; readonly configurations: readonly ConfigurationSummary[] }
  | {
      readonly kind: 'too short';
      /** The configurations that could still be the best. None is known to exceed the budget. */
      readonly configurations: readonly ConfigurationSummary[];
      /**
       * The configurations that are already known to be slower than a configuration with an acceptable
       * false-positive rate.
       */
      readonly slower: readonly ConfigurationSummary[];
      /** How much scored time each scenario needs before a configuration can be chosen, or 0 if unknown. */
      readonly observe: Ms;
    }
  /**
   * No configuration can be chosen: each one missed crashes, was ruled out, or has too many false positives.
   */
  | { readonly kind: 'nobody' };

/** A configuration that has not been ruled out for its false positives. */
interface Contender {
  readonly configuration: ConfigurationSummary;
  /**
   * True if the configuration's false-positive rate is known to be acceptable, and undefined if the run is
   * too short to tell.
   */
  readonly isAcceptable: boolean | undefined;
}

/**
 * Chooses the fastest configuration within the false-positive budget.
 * @param eligible the configurations that detected every crash and are not ruled out, for example by a failed
 * check
 */
export function chooseBestConfiguration(eligible: readonly ConfigurationSummary[]): Choice {
  if (eligible.length === 0) return { kind: 'nobody' };
  const budget = findConfigurationBudget(eligible[0]!);

  const contenders = findContenders(eligible, budget);
  if (contenders.length === 0) return { kind: 'nobody' };

  const compared = compareWithLeader(contenders);
  const remaining = compared.filter(({ isSlower }) => isSlower !== true);
  const finalists = remaining.map(({ configuration }) => configuration);
  const isOverBudget = finalists.some((finalist) => meetsBudget(finalist) === false);

  const isDecided = remaining.every(({ isAcceptable, isSlower }) => isAcceptable && isSlower === false);
  const proven = remaining
    .filter(({ isAcceptable }) => isAcceptable)
    .map(({ configuration }) => configuration);
  if (!isDecided) {
    const undecided = finalists.length > 1 ? finalists : withPossibleEquals(finalists[0]!, eligible);
    if (undecided.length === 1) {
      if (isOverBudget) return { kind: 'chosen', configurations: finalists, leastWrong: contenders.length };
      // The last configuration left is not named under a budget per cluster. The rate that a count can prove
      // may be many orders of magnitude above such a budget.
      if (finalists[0]!.rows.every((row) => !row.scenario.clusterLinks && passesAllChecks(row)))
        return { kind: 'only one left', configurations: finalists };
    }
    const observe = findMax(undecided.map(estimateTimeToDecide));
    const slower = compared.filter(({ isSlower }) => isSlower).map(({ configuration }) => configuration);
    if (observe > 0 || (proven.length === 0 && !isOverBudget)) {
      const open = undecided.filter((configuration) => meetsBudget(configuration) !== false);
      return open.length > 0
        ? { kind: 'too short', configurations: open, slower, observe }
        : { kind: 'nobody' };
    }
  }

  const best = proven.length > 0 ? proven : finalists;
  const undecided = finalists.filter(({ mean }) => TIE_RATIO * mean! < best[0]!.mean!);
  return {
    kind: 'chosen',
    configurations: preferFixedTimeout(best),
    ...(isOverBudget && { leastWrong: contenders.length }),
    ...(undecided.length > 0 && { undecided }),
  };
}

/** In a tie, a fixed timeout comes first, because its margin does not shrink when the network changes. */
function preferFixedTimeout(tied: readonly ConfigurationSummary[]): ConfigurationSummary[] {
  if (tied[0]!.detector === 'fixed') return [...tied];
  const fixed = tied.find(
    (configuration) => configuration.detector === 'fixed' && meetsBudget(configuration),
  );
  return unique([fixed ?? tied[0]!, ...tied]);
}

/**
 * Returns the configurations that are not ruled out by their false positives, fastest first. This is step 1
 * of the choice.
 */
function findContenders(eligible: readonly ConfigurationSummary[], budget: number): Contender[] {
  const contenders = eligible
    .map((configuration) => ({
      configuration,
      isAcceptable: hasAcceptableRate(configuration, eligible, budget),
    }))
    .sort((a, b) => a.configuration.mean! - b.configuration.mean!)
    .filter(({ isAcceptable }) => isAcceptable !== false);
  return contenders.filter(
    ({ configuration, isAcceptable }) =>
      isAcceptable || !contenders.some((rival) => losesOnPooledRate(configuration, rival.configuration)),
  );
}

/**
 * Marks each configuration as slower or not than the leader, which is the fastest configuration known to have
 * an acceptable false-positive rate. If there is no leader, `isSlower` is undefined for all. These are steps
 * 2 and 3 of the choice.
 */
function compareWithLeader(
  contenders: readonly Contender[],
): (Contender & { readonly isSlower: boolean | undefined })[] {
  const leader = contenders.find(({ isAcceptable }) => isAcceptable)?.configuration;
  if (!leader) return contenders.map((contender) => ({ ...contender, isSlower: undefined }));
  const isSlowerThanLeader = createSlownessTest(leader);
  return contenders.map((contender) => ({
    ...contender,
    isSlower: contender.configuration !== leader && isSlowerThanLeader(contender.configuration),
  }));
}

/**
 * Returns the only remaining configuration, followed by all others whose false-positive rate is not
 * significantly higher. Those others stay in the running, because chance alone can put equally good
 * configurations on opposite sides of the budget.
 */
function withPossibleEquals(
  finalist: ConfigurationSummary,
  eligible: readonly ConfigurationSummary[],
): ConfigurationSummary[] {
  return [finalist, ...eligible.filter((other) => other !== finalist && !hasHigherRate(other, finalist))];
}

/**
 * Returns the configurations with the fewest false positives, fastest first. Reports use them if
 * `chooseBestConfiguration` chooses nothing. A configuration ties for the fewest if it does not have
 * significantly more false positives, and missed the same number of crashes.
 */
export function selectFewestFalsePositives(
  configurations: readonly ConfigurationSummary[],
): readonly ConfigurationSummary[] {
  const [best, ...others] = configurations.toSorted(
    (a, b) =>
      a.falsePositives - b.falsePositives ||
      countUntimedCrashes(a) - countUntimedCrashes(b) ||
      a.mean! - b.mean!,
  ) as [ConfigurationSummary, ...ConfigurationSummary[]];
  const ties = others.filter(
    (other) =>
      countUntimedCrashes(other) === countUntimedCrashes(best) && !hasMoreFalsePositives(other, best),
  );
  return [best, ...ties].sort((a, b) => a.mean! - b.mean!);
}

// The functions below compare a configuration's false-positive rate with the budget.

/**
 * Returns whether a configuration is within the false-positive budget, or undefined if the run is too short
 * to tell. Two conditions must hold. The upper confidence bound of its rate over all scenarios must be within
 * the budget, and no single scenario may significantly exceed the budget.
 */
export function meetsBudget(configuration: ConfigurationSummary): boolean | undefined {
  const { rows } = configuration;
  const budget = findConfigurationBudget(configuration);
  if (!rows.every((row) => mayBeWithinBudget(row, budget))) return false;
  if (isPooledRateWithinBudget(rows, budget)) return rows.every(passesAllChecks) ? true : undefined;
  return exceedsBudget(configuration) && !rows.some(isJudgedByThreshold) ? false : undefined;
}

/** Whether a configuration's pooled false-positive rate exceeds the budget, with 95% confidence. */
export function exceedsBudget(configuration: ConfigurationSummary): boolean {
  return (configuration.perHour.low ?? 0) > findConfigurationBudget(configuration);
}

/**
 * Returns whether a configuration has few enough false positives to be chosen, or undefined if the run is too
 * short to tell. Normally it must be within the budget. In a scenario where every configuration exceeds the
 * budget, it only needs to have the lowest rate.
 */
function hasAcceptableRate(
  { rows }: ConfigurationSummary,
  eligible: readonly ConfigurationSummary[],
  budget: number,
): boolean | undefined {
  const byScenario = rows.map((row, i) => {
    if (mayBeWithinBudget(row, budget)) return true;
    const rivals = eligible.map((rival) => rival.rows[i]!);
    return isLowestOverBudget(row, rivals, budget);
  });
  if (byScenario.includes(false)) return false;
  if (byScenario.includes(undefined)) return undefined;
  const attainable = rows.filter((row) => mayBeWithinBudget(row, budget));
  return isPooledRateWithinBudget(attainable, budget) && rows.every(passesAllChecks) ? true : undefined;
}

/**
 * Returns whether every configuration exceeds the budget in a scenario, and the row `scored` has the lowest
 * false-positive rate or ties for it. Returns undefined if the run is too short to tell.
 */
function isLowestOverBudget(
  scored: RowInScenario,
  rivals: readonly RowInScenario[],
  budget: number,
): boolean | undefined {
  if (rivals.some((rival) => mayBeWithinBudget(rival, budget))) return false;
  const rate = ({ row }: RowInScenario): number => row.figures.perHour.value ?? 0;
  const lowest = rivals.reduce((a, b) => (rate(b) < rate(a) ? b : a));
  const isHigher = ({ row }: RowInScenario): boolean => hasHigherRate(row.figures, lowest.row.figures);
  if (isHigher(scored)) return false;
  const { falsePositives, perHour } = lowest.row.figures;
  // With fewer false positives, similar counts may be a coincidence.
  const canTie = perHour.isCalculated === true || falsePositives >= DECISIVE_FALSE_POSITIVES;
  const isTied = (rival: RowInScenario): boolean => canTie && rate(rival) <= TIE_RATIO * rate(lowest);
  return rivals.every((rival) => rival === lowest || isHigher(rival) || isTied(rival)) ? true : undefined;
}

/**
 * Returns whether a configuration is ruled out by its false-positive rate over all scenarios. Many short
 * scenarios can show together that it exceeds the budget, although none shows that alone. The rival must have
 * a significantly lower rate. A configuration with its own threshold on false positives is never ruled out
 * here.
 */
function losesOnPooledRate(configuration: ConfigurationSummary, rival: ConfigurationSummary): boolean {
  return (
    exceedsBudget(configuration) &&
    hasHigherRate(configuration, rival) &&
    !configuration.rows.some(isJudgedByThreshold)
  );
}

/**
 * Returns whether a configuration's rows are within the false-positive budget, either each on its own or all
 * added up. A row with its own threshold on false positives is judged by that threshold, and is left out of
 * the sum.
 */
function isPooledRateWithinBudget(rows: readonly RowInScenario[], budget: number): boolean {
  if (rows.every((row) => isRowWithinBudget(row, budget))) return true;
  const pooled = rows.filter((row) => !isJudgedByThreshold(row));
  return isUpperBoundWithin(poolFalsePositiveRates(pooled.map(({ row }) => row.figures)), budget);
}

/**
 * Whether a configuration is within the budget in one scenario; undefined if the run is too short to tell.
 */
function isRowWithinBudget(scored: RowInScenario, budget: number): boolean | undefined {
  // A threshold on false positives replaces the budget. This row has not failed its threshold, or its
  // configuration would have been ruled out earlier.
  if (isJudgedByThreshold(scored)) return true;
  const rate = scored.row.figures.perHour;
  if (isUpperBoundWithin(rate, budget)) return true;
  return rate.low && rate.low > budget ? false : undefined;
}

export function mayBeWithinBudget(scored: RowInScenario, budget: number): boolean {
  return isRowWithinBudget(scored, budget) !== false;
}

function isUpperBoundWithin({ high }: Estimate, budget: number): boolean {
  return typeof high === 'number' && high <= budget;
}

// A threshold on false positives or query accuracy can replace the false-positive budget.

/**
 * Returns whether a row is judged by a threshold on false positives or query accuracy instead of the
 * false-positive budget. That is never the case if the user set a budget explicitly.
 */
function isJudgedByThreshold(scored: RowInScenario): boolean {
  if (scored.scenario.budget !== undefined) return false;
  return getRowChecks(scored).some(isFalsePositiveCheck);
}

function passesAllChecks(scored: RowInScenario): boolean {
  return getRowChecks(scored).every(({ verdict }) => verdict === 'pass');
}

/**
 * Returns whether a configuration is acceptable only because a threshold replaced the false-positive budget.
 * For example, `false_positives < 100` can admit a rate far above the budget. Reports must then name the
 * thresholds instead of the budget.
 */
export function reliesOnThresholds(configuration: ConfigurationSummary): boolean {
  const budget = findConfigurationBudget(configuration);
  const isPooledWithin = isUpperBoundWithin(configuration.perHour, budget);
  const hasBudgetCheck = (scored: RowInScenario): boolean =>
    getRowChecks(scored).some(
      (check) => isFalsePositiveBudgetCheck(check) && check.measured!.limit <= budget,
    );
  return configuration.rows
    .filter((scored) => isJudgedByThreshold(scored) && !hasBudgetCheck(scored))
    .map(({ row }) => row.figures.perHour)
    .some((rate) => !isUpperBoundWithin(rate, budget) && (!isPooledWithin || (rate.low ?? 0) > budget));
}

// The functions below test whether one configuration is significantly worse than another.

/** Whether the 95% interval of `a`'s false-positive rate lies entirely above that of `b`. */
export function hasHigherRate(a: Figures, b: Figures): boolean {
  return (a.perHour.low ?? 0) > (b.perHour.high ?? Number.POSITIVE_INFINITY);
}

/**
 * Returns whether `a` has a significantly higher false-positive rate than `b` in some scenario. If `b` has no
 * false positives, a single false positive of `a` is enough.
 */
function hasMoreFalsePositives(a: ConfigurationSummary, b: ConfigurationSummary): boolean {
  if (b.falsePositives === 0) return a.falsePositives > 0;
  return a.rows.some(({ row }, i) => hasHigherRate(row.figures, b.rows[i]!.row.figures));
}

/**
 * Returns a function that tests whether a rival's detection times are more than 5% (`TIE_RATIO`) longer than
 * those of `leader`. Both configurations faced the same crashes, so the test is paired. The function returns
 * undefined if there are too few crashes to tell.
 */
function createSlownessTest(
  leader: ConfigurationSummary,
): (rival: ConfigurationSummary) => boolean | undefined {
  const decodeLeaderCrashes = memoizeWeak(({ row, scenario }: RowInScenario) =>
    decodeObservedCrashes(scenario, row),
  );
  const leaderAtWorst = leader.slowest! + leader.rows[0]!.scenario.interval;
  return (rival) => {
    // A configuration detects no crash before the pause that it tolerates, so this needs no more crashes.
    if ((rival.toleratedPause?.time ?? 0) > TIE_RATIO * leaderAtWorst) return true;
    // After a long run, each comparison leaves megabytes of garbage in the old generation.
    assertHeapAvailable();
    const amounts = rival.rows.map(({ row, scenario }, i) => {
      const ofLeader = leader.rows[i]!;
      if (!row.trials || !ofLeader.row.trials) return undefined;
      // A fit on a recording stores no blocks, and its means are compared directly too.
      if (row.figures.assumesCrashes || ofLeader.row.figures.assumesCrashes)
        return pairAssumedDetectionTimes(ofLeader.row, row);
      const crashes = decodeObservedCrashes(scenario, row);
      return pairDetectionTimes(decodeLeaderCrashes(ofLeader), crashes, row.trials.detection.length).amounts;
    });
    // A replayed trace has no individual crashes to compare. Its mean detection time assumes a crash at every
    // instant and has no sampling error, so the means are compared directly.
    if (!amounts.every((pairing) => pairing !== undefined)) return rival.mean! > TIE_RATIO * leader.mean!;
    const test = fiellerRatioTest([
      { a: amounts.flatMap(({ a }) => a), b: amounts.flatMap(({ b }) => b), paired: true },
    ]);
    if (test.large(TIE_RATIO) <= CI_TAIL_PROBABILITY) return true;
    return test.small(TIE_RATIO) <= CI_TAIL_PROBABILITY ? false : undefined;
  };
}
