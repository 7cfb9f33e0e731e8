/** Writes the decision about a group of comparable scenarios as the finding that a run stores. */

import type { Finding, RuledOutConfigurations } from '../../../base/result/findings.ts';
import type { Figures } from '../../../base/result/row.ts';
import { countUntimedCrashes } from '../../../base/result/row.ts';
import { findMax, findMin } from '../../../base/stats/arrays.ts';
import { poissonInterval } from '../../../base/stats/intervals.ts';
import { memoizeWeak } from '../../../base/stats/memoize.ts';
import { computeHourlyRate } from '../../../base/stats/mistakes.ts';
import { type ConfigurationSummary, passesChecks, type ScenarioGroup } from '../totals/summary.ts';
import { chooseBestConfiguration, exceedsBudget, selectFewestFalsePositives } from './choice.ts';
import { decide, findSelectable } from './decision.ts';
import { hasScoredCrash } from './no-comparison.ts';

/**
 * Returns the finding that names the group's best configuration, or that explains why there is none. Returns
 * undefined if the group has no selectable configurations.
 */
export const findHeadlineAnswer: (group: ScenarioGroup) => Finding | undefined = memoizeWeak(computeAnswer);

/**
 * Groups the configurations that are not in `remaining` by the reason that they were ruled out. The most
 * frequent reason comes first.
 */
function groupByExclusionReason(
  group: ScenarioGroup,
  remaining: readonly ConfigurationSummary[],
  slower: readonly ConfigurationSummary[] = [],
): RuledOutConfigurations[] {
  const others = findSelectable(group).filter((configuration) => !remaining.includes(configuration));
  const reasons = Map.groupBy(others, (configuration): RuledOutConfigurations['why'] => {
    if (!configuration.isComparable) return 'live peers suspected';
    // A configuration that is very sensitive to its timeout ("on a cliff") usually exceeds the false-positive
    // budget too. In that case, report its false positives as the reason.
    if (configuration.flaw && !(configuration.flaw === 'on a cliff' && exceedsBudget(configuration)))
      return configuration.flaw;
    if (!hasScoredCrash(configuration)) return 'not measured';
    if (configuration.slowest === null || countUntimedCrashes(configuration) > 0) return 'missed crashes';
    return slower.includes(configuration) ? 'slower' : 'false positives';
  });
  return [...reasons]
    .map(([why, configurations]) => ({ why, candidates: configurations.map(({ label }) => label) }))
    .sort((a, b) => b.candidates.length - a.candidates.length);
}

function computeAnswer(group: ScenarioGroup): Finding | undefined {
  const { title } = group;
  const configurations = findSelectable(group);
  if (configurations.length === 0) return undefined;
  const groupField = title === undefined ? {} : { group: title };
  const { contenders, eligible, comparedCount, obstacle: reason, winners, ...decision } = decide(group);
  if (reason) {
    const crashes = findMax(configurations.map((configuration) => configuration.crashes));
    const clean = configurations.filter(({ falsePositives }) => falsePositives === 0).length;
    return {
      kind: 'nothing to compare',
      ...groupField,
      ...reason,
      crashes,
      settings: configurations.length,
      clean,
    };
  }
  const measured = contenders.filter(({ slowest }) => slowest !== null);
  // A choice needs at least two configurations.
  const choice = comparedCount > 1 || winners.length > 0 ? decision.choice : undefined;
  if (choice?.kind === 'too short') {
    const observedTime = findMin(choice.configurations.map((configuration) => configuration.observedTime));
    return {
      kind: 'too short to choose',
      ...groupField,
      open: choice.configurations.length,
      settings: configurations.length,
      candidates: choice.configurations.map(({ label }) => label),
      ruledOut: groupByExclusionReason(group, choice.configurations, choice.slower),
      observedTime,
      observe: choice.observe,
    };
  }
  const chosen = choice?.kind === 'nobody' ? undefined : choice;
  const isOnlyOneLeft = chosen?.kind === 'only one left' && comparedCount > 1;
  const best = chosen?.configurations ?? selectFewestFalsePositives(measured);
  const [first] = best as [ConfigurationSummary];
  const { label, typical, slowest, crashes, observedTime, perHour } = first;
  // If no configuration was chosen, `best` lists those with about the fewest false positives. Their counts
  // differ only by chance, so report the lowest count.
  const { falsePositives, suspectedWhileCut } = chosen
    ? first
    : best.reduce((a, b) => (b.falsePositives < a.falsePositives ? b : a));
  // The budget is checked too, because a calculated rate can exceed it without any counted false positive.
  const isClean = best.every(
    (configuration) =>
      configuration.falsePositives + countUntimedCrashes(configuration) === 0 &&
      !exceedsBudget(configuration),
  );
  const others = configurations.filter((configuration) => !best.includes(configuration));
  const isOnlyQuiet =
    isClean &&
    best.length === 1 &&
    others.length > 0 &&
    others.every((configuration) => configuration.falsePositives > 0);
  const { leastWrong, undecided } = chosen?.kind === 'chosen' ? chosen : {};
  const missing = leastWrong === undefined ? 0 : measured.length - eligible.length;
  const isAcceptable = chosen ? leastWrong === undefined : isClean && comparedCount === 1;
  const kindOfWinner = isClean ? 'fastest without false positives' : 'fastest with few false positives';
  const kindWithoutWinner = isAcceptable ? 'unranked' : 'nobody without false positives';
  return {
    kind: winners.length > 0 ? kindOfWinner : kindWithoutWinner,
    ...groupField,
    candidate: label,
    candidates: best.map((configuration) => configuration.label),
    typical,
    slowest: slowest!,
    crashes,
    unnoticed: countUntimedCrashes(first),
    falsePositives,
    ...(first.completed && { hasCompletedTimes: true as const }),
    suspectedWhileCut,
    settings: comparedCount,
    blind: contenders.filter(({ slowest, crashes }) => slowest === null && crashes > 0).length,
    ...(leastWrong !== undefined && { leastWrong: leastWrong }),
    ...(undecided && { undecided: undecided.map((configuration) => configuration.label) }),
    ...(missing > 0 && { missing }),
    ...(isOnlyQuiet && { isOnlyQuiet }),
    ...(passesChecks(first) && { passedChecks: true }),
    observedTime,
    ...((isClean || isOnlyOneLeft) && !perHour.isCalculated && perHour.high && { atMost: perHour.high }),
    ...(chosen && findWinnersCountingExcused(group, eligible, best)),
    ...(isOnlyOneLeft && { ruledOut: groupByExclusionReason(group, best) }),
  };
}

/**
 * A scenario's `truth` key can allow suspicions of paused or partitioned peers. Returns the configurations
 * that would win if those suspicions counted as false positives, or an empty object if the winner would not
 * change.
 */
function findWinnersCountingExcused(
  { scenarios }: ScenarioGroup,
  contenders: readonly ConfigurationSummary[],
  best: readonly ConfigurationSummary[],
): Pick<Extract<Finding, { readonly kind: 'unranked' }>, 'ifCounted'> {
  if (best.every(({ excused }) => excused === 0)) return {};
  const choice = chooseBestConfiguration(contenders.map(withExcusedCounted));
  if (choice.kind !== 'chosen' && choice.kind !== 'only one left') return {};
  const candidates = choice.configurations.map(({ label }) => label);
  if (best.some(({ label }) => candidates.includes(label))) return {};
  const states = ['partitioned', 'paused'] as const;
  const allowed = states.filter((state) => scenarios.some(({ truth }) => truth[state] === 'suspect'));
  return { ifCounted: { allowed, candidates } };
}

/**
 * Returns a copy of a configuration's results in which the suspicions that the scenario's `truth` key allows
 * count as false positives.
 */
function withExcusedCounted(configuration: ConfigurationSummary): ConfigurationSummary {
  const rows = configuration.rows.map(({ row, scenario }) => {
    return { row: { ...row, figures: { ...row.figures, ...addExcusedSuspicions(row.figures) } }, scenario };
  });
  return { ...configuration, ...addExcusedSuspicions(configuration), rows };
}

function addExcusedSuspicions({
  falsePositives,
  excused,
  perHour,
  observedTime,
}: Figures): Pick<Figures, 'falsePositives' | 'perHour'> {
  const { low, high } = poissonInterval(excused);
  const plus = (rate: number | null | undefined, count: number): number =>
    (rate ?? 0) + computeHourlyRate(count, observedTime);
  return {
    falsePositives: falsePositives + excused,
    perHour: {
      value: plus(perHour.value, excused),
      low: plus(perHour.low, low),
      high: plus(perHour.high, high),
    },
  };
}
