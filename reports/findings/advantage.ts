/** States what the best configuration gains over the alternative, and at what price. */

import { getReportedOrigin } from '../../harness/base/model/scenario-identity.ts';
import { countUntimedCrashes } from '../../harness/base/result/row.ts';
import type { ScenarioResult } from '../../harness/base/result.ts';
import { formatMeasuredSeconds } from '../../harness/base/util/format-time.ts';
import { formatRateUnitName } from '../../harness/base/util/rate.ts';
import { formatList, pluralize } from '../../harness/base/util/text.ts';
import { splitLabelIntoNameAndParams } from '../../harness/judge/candidates/label.ts';
import { isFalsePositiveCheck, resolveFalsePositiveBudget } from '../../harness/judge/scoring/budget.ts';
import { withBudgetDecidingRate } from '../../harness/judge/scoring/calculation/verdicts.ts';
import { hasHigherRate, mayBeWithinBudget, TIE_RATIO } from '../../harness/judge/scoring/choice.ts';
import { chooseDetectionStatistic } from '../../harness/judge/scoring/detection-statistic.ts';
import { priceConfiguration } from '../../harness/judge/scoring/overhead/price.ts';
import type { ConfigurationSummary } from '../../harness/judge/scoring/summary.ts';
import { getRowChecks, type RowInScenario } from '../../harness/judge/scoring/summary.ts';
import { formatCalculatedFalsePositives } from '../calculation.ts';
import { formatFalsePositiveRate, formatRoundedNumber } from '../quantities.ts';
import { isAcceptable } from '../ranking.ts';
import { formatAbbreviatedList } from '../text.ts';
import { nameTimedFailure } from '../timed-failure.ts';
import { findConfigurationName, listReasonPhrases } from './ruled-out.ts';
import type { FindingGroup, ShortStatement } from './statement.ts';

/** How the first winner compares with the other configurations. */
type Advantage =
  | {
      readonly kind: 'gain';
      readonly winner: ConfigurationSummary;
      readonly baseline: ConfigurationSummary;
    }
  | { readonly kind: 'remark'; readonly sentence: string };

/**
 * Returns one sentence on how the winner compares with its rivals, usually how much faster it is and at what
 * cost. Returns undefined if the winner has no detection time.
 */
export function describeAdvantage(winnerLabels: readonly string[], group: FindingGroup): string | undefined {
  const advantage = findAdvantage(winnerLabels, group);
  if (advantage?.kind !== 'gain') return advantage?.sentence;
  const { winner, baseline } = advantage;
  const subject = winnerLabels.length > 1 ? winner.name : 'It';
  const prices = listPrices(winner, baseline, group);
  const gain = `${subject} detects ${nameTimedFailure(group).many} ${formatSaving(winner, baseline)} sooner than ${nameBaseline(baseline)}`;
  return prices.length > 0 ? `${gain}, but ${formatList(prices)}.` : `${gain}.`;
}

/**
 * Builds a one-line headline with the winners and how much faster they are, and a sentence on what that
 * costs.
 * @param title the start of the headline, such as `Best at 1 s`
 */
export function buildShortWinnerStatement(
  title: string,
  winnerLabels: readonly string[],
  group: FindingGroup,
  breach: string | undefined,
): ShortStatement {
  const isTie = winnerLabels.length > 1;
  const names = formatAbbreviatedList(winnerLabels.map((label) => findConfigurationName(group, label)));
  const winners = `${title}: ${names}${isTie ? ' (tied)' : ''}`;
  const withBreach = (sentence: string | undefined): string => [sentence, breach].filter(Boolean).join(' ');
  const advantage = findAdvantage(winnerLabels, group);
  if (advantage?.kind !== 'gain') return { headline: winners, lead: withBreach(advantage?.sentence) };
  const { winner, baseline } = advantage;
  const prices = listPrices(winner, baseline, group);
  const price =
    prices.length > 0
      ? `The price${isTie ? ` of ${winner.name}` : ''}: ${formatList(prices)}.`
      : 'This run shows no price for that.';
  return {
    headline: `${winners}, ${isTie ? 'up to ' : ''}${formatSaving(winner, baseline)} faster than ${nameBaseline(baseline)}`,
    lead: withBreach(price),
  };
}

/**
 * Compares the first winner with a slower rival: a fixed timeout, or else the next detector. If no other
 * detector is acceptable and slower, prefers a remark on why the next faster configuration lost.
 */
function findAdvantage(winnerLabels: readonly string[], group: FindingGroup): Advantage | undefined {
  const winner = group.configurations.find(({ label }) => label === winnerLabels[0]);
  if (!winner?.mean) return undefined;
  const { many } = nameTimedFailure(group);
  const average = `detects ${many} in ${formatMeasuredSeconds(winner.mean)} on average`;
  if (nameSubject(winner) === 'fixed' && winnerLabels.some((label) => nameSubject({ label }) !== 'fixed'))
    return {
      kind: 'remark',
      sentence: `Choose the fixed timeout, which ${average}, and does not shrink on a calmer network.`,
    };
  const rivals = group.configurations
    .filter(({ label, modelOf }) => !winnerLabels.includes(label) && modelOf === undefined)
    .filter((rival) => rival.mean && rival.isComparable && countUntimedCrashes(rival) === 0)
    .sort((a, b) => a.mean! - b.mean!);
  const slower = rivals.filter((rival) => isAcceptable(rival) && rival.mean! > TIE_RATIO * winner.mean!);
  const winningSubjects = winnerLabels.map((label) => nameSubject({ label }));
  const alternatives = slower.filter((rival) => !winningSubjects.includes(nameSubject(rival)));
  const faster = rivals.findLast((rival) => !isAcceptable(rival) && TIE_RATIO * rival.mean! < winner.mean!);
  if (faster && alternatives.length === 0)
    return {
      kind: 'remark',
      sentence: `${faster.name} detects ${many} ${formatSaving(faster, winner)} sooner, but ${describeDefect(faster, winner, group)}.`,
    };
  const baseline =
    alternatives.find((rival) => nameSubject(rival) === 'fixed') ?? alternatives[0] ?? slower[0];
  if (baseline) return { kind: 'gain', winner, baseline };
  return { kind: 'remark', sentence: `${winnerLabels.length > 1 ? winner.name : 'It'} ${average}.` };
}

function nameBaseline({ name }: ConfigurationSummary): string {
  return name === 'fixed' ? 'a fixed timeout' : name;
}

function nameSubject({ label }: Pick<ConfigurationSummary, 'label'>): string {
  return splitLabelIntoNameAndParams({ label }).name;
}

function formatSaving(faster: ConfigurationSummary, slower: ConfigurationSummary): string {
  return `${Math.min(99, Math.round(100 * (1 - faster.mean! / slower.mean!)))}%`;
}

function listPrices(
  winner: ConfigurationSummary,
  baseline: ConfigurationSummary,
  group: FindingGroup,
): string[] {
  const tail = chooseDetectionStatistic(group) === 'p99' ? 'p99' : 'slowest';
  const tailRatio = (winner[tail] ?? 0) / (baseline[tail] || Infinity);
  const trafficRatio =
    (priceConfiguration(winner)?.bytesPerSecond ?? 0) /
    (priceConfiguration(baseline)?.bytesPerSecond || Infinity);
  const prices: string[] = [];
  const pause = winner.toleratedPause;
  const rivalPause = baseline.toleratedPause;
  if (pause?.isSettled && rivalPause?.isSettled && TIE_RATIO * pause.time < rivalPause.time)
    prices.push(
      `it tolerates a pause of ${formatMeasuredSeconds(pause.time)} instead of ${formatMeasuredSeconds(rivalPause.time)}`,
    );
  if (tailRatio > TIE_RATIO)
    prices.push(`its slowest detections take ${formatExcess(tailRatio, 'longer', 'long')}`);
  if (hasHigherRate(winner, baseline)) prices.push(`it ${compareFalsePositives(winner, baseline)}`);
  if (trafficRatio > TIE_RATIO) prices.push(`it sends ${formatExcess(trafficRatio, 'more', 'much')} traffic`);
  return prices;
}

function describeDefect(
  loser: ConfigurationSummary,
  winner: ConfigurationSummary,
  group: FindingGroup,
): string {
  if (hasHigherRate(loser, winner)) return compareFalsePositives(loser, winner);
  return loser.flaw ? listReasonPhrases(group)[loser.flaw] : 'exceeded the budget';
}

function compareFalsePositives(worse: ConfigurationSummary, better: ConfigurationSummary): string {
  if (worse.perHour.isCalculated) return `has ${formatCalculatedFalsePositives(worse)} by calculation`;
  if (better.falsePositives === 0)
    return `had ${pluralize(worse.falsePositives, 'false positive')} instead of none`;
  return `had ${formatExcess(worse.perHour.value! / better.perHour.value!, 'more', 'many')} false positives`;
}

/** Formats a ratio above 1, as in `59% longer` or `12 times as long`. */
function formatExcess(ratio: number, comparative: string, adjective: string): string {
  return ratio < 2
    ? `${Math.round(100 * (ratio - 1))}% ${comparative}`
    : `${formatRoundedNumber(Number(ratio.toPrecision(2)))} times as ${adjective}`;
}

/**
 * Names the scenario of the whole run in which a winner exceeds the budget most, with 95% confidence. A
 * scenario with a looser budget is judged by that budget. Scenarios that are harsher on purpose are left out.
 */
export function describeBudgetBreach(
  winnerLabels: readonly string[],
  group: FindingGroup,
  allScenarios: readonly ScenarioResult[],
): string | undefined {
  const budget = resolveFalsePositiveBudget(group);
  const [worst] = allScenarios
    .filter(({ invalid, isHarsher }) => invalid.length === 0 && !isHarsher)
    .filter(({ interval }) => interval === group.scenarios[0]?.interval)
    .flatMap((scenario) => {
      const limit = Math.max(budget, resolveFalsePositiveBudget({ scenarios: [scenario] }));
      return scenario.rows
        .map((row) => withBudgetDecidingRate(row, scenario, limit))
        .filter((row) => winnerLabels.includes(row.label) && isProvenOver({ row, scenario }, limit))
        .map(({ label, figures }) => ({ label, rate: figures.perHour, scenario }));
    })
    .sort((a, b) => b.rate.value! - a.rate.value!);
  if (!worst) return undefined;
  const { label, rate, scenario } = worst;
  const { rateUnit } = group;
  const place = scenario.project === undefined ? scenario.name : `${scenario.project} › ${scenario.name}`;
  return `${findConfigurationName(group, label)} exceeds the budget in ${place} (${getReportedOrigin(scenario)}), with ${formatFalsePositiveRate(rate, rateUnit)} false positives per ${formatRateUnitName(rateUnit)}.`;
}

/**
 * Whether a row is proven to exceed the budget. A threshold on false positives replaces the budget, unless
 * that threshold has failed.
 */
function isProvenOver(scored: RowInScenario, budget: number): boolean {
  const hasFailed = getRowChecks(scored).some(
    (check) => isFalsePositiveCheck(check) && check.verdict === 'fail',
  );
  return hasFailed ? (scored.row.figures.perHour.low ?? 0) > budget : !mayBeWithinBudget(scored, budget);
}
