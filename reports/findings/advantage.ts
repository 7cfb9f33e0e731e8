/** States what the best configuration gains over the alternative, and at what price. */

import { getReportedOrigin } from '../../harness/base/model/scenario-identity.ts';
import { countUntimedCrashes } from '../../harness/base/result/row.ts';
import type { ScenarioResult } from '../../harness/base/result.ts';
import { formatMeasuredSeconds } from '../../harness/base/util/format-time.ts';
import { formatRate, formatRateUnitName } from '../../harness/base/util/rate.ts';
import { formatList, pluralize } from '../../harness/base/util/text.ts';
import { splitLabelIntoNameAndParams } from '../../harness/candidates/loading/label.ts';
import { withBudgetDecidingRate } from '../../harness/judge/scoring/calculation/verdicts.ts';
import {
  hasHigherRate,
  mayBeWithinBudget,
  TIE_RATIO,
} from '../../harness/judge/scoring/conclusions/choice.ts';
import { decide } from '../../harness/judge/scoring/conclusions/decision.ts';
import { priceConfiguration } from '../../harness/judge/scoring/overhead/price.ts';
import {
  isFalsePositiveCheck,
  resolveFalsePositiveBudget,
} from '../../harness/judge/scoring/totals/budget.ts';
import { chooseDetectionStatistic } from '../../harness/judge/scoring/totals/detection-statistic.ts';
import {
  type ConfigurationSummary,
  getRowChecks,
  listCurrentSettings,
  type RowInScenario,
  type ScenarioGroup,
} from '../../harness/judge/scoring/totals/summary.ts';
import type { ReportLength } from '../model.ts';
import { formatFalsePositiveRate, formatRoundedNumber } from '../wording/quantities.ts';
import { formatAbbreviatedList, MAX_LISTED_NAMES } from '../wording/text.ts';
import { nameTimedFailure } from '../wording/timed-failure.ts';
import { formatCalculatedFalsePositives } from './calculation.ts';
import { isAcceptable } from './ranking.ts';
import { findConfigurationName, listReasonPhrases } from './ruled-out.ts';
import type { FindingGroup, ShortStatement } from './statement.ts';

/** How the first winner compares with the other configurations. */
type Advantage =
  | {
      readonly kind: 'gain';
      readonly winner: ConfigurationSummary;
      readonly baseline: ConfigurationSummary;
    }
  | { readonly kind: 'remark'; readonly sentence: string }
  /** No rival compares, so the sentence only gives the winner's detection time. */
  | { readonly kind: 'alone'; readonly sentence: string };

/**
 * Says how the winners compare with their rivals: usually how much faster each is, and at what price. Returns
 * undefined if the winner has no detection time.
 * @param length `brief` leaves the figures to the table
 */
export function describeAdvantage(
  winnerLabels: readonly string[],
  group: FindingGroup,
  length: ReportLength = 'full',
): string | undefined {
  const advantage = findAdvantage(winnerLabels, group);
  if (!advantage) return undefined;
  const winners = findWinners(winnerLabels, group);
  if (advantage.kind !== 'gain') {
    const remarks = advantage.kind === 'alone' && length === 'brief' ? [] : [advantage.sentence];
    return [...remarks, ...describePricesWithinTie(winners, group, length)].join(' ');
  }
  const { baseline } = advantage;
  const sentences = winners.map((winner, i) => {
    const subject = winners.length > 1 ? winner.name : 'It';
    const saving = formatSaving(winner, baseline);
    const rival = i === 0 ? ` than ${nameBaseline(baseline)}` : '';
    const prices = formatPrices(listPrices(winner, baseline, group), length);
    return length === 'brief'
      ? `${subject} is ${saving} faster${rival}${prices && `, at the price of ${prices}`}.`
      : `${subject} detects ${nameTimedFailure(group).many} ${saving} sooner${rival}${prices && `, but ${prices}`}.`;
  });
  return sentences.join(' ');
}

function findWinners(labels: readonly string[], { configurations }: FindingGroup): ConfigurationSummary[] {
  return labels
    .slice(0, MAX_LISTED_NAMES)
    .flatMap((label) => configurations.find((other) => other.label === label && other.mean) ?? []);
}

/** Says what each winner of a tie gives up against another. */
function describePricesWithinTie(
  winners: readonly ConfigurationSummary[],
  group: FindingGroup,
  length: ReportLength,
): string[] {
  return winners.flatMap((winner) => {
    const rival = winners.find((other) => listPrices(winner, other, group).length > 0);
    if (!rival) return [];
    return `The price of ${winner.name} against ${rival.name}: ${formatPrices(listPrices(winner, rival, group), length)}.`;
  });
}

/**
 * Builds a one-line headline with the winners and how much faster they are. The page shows their price in figures.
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
  if (advantage?.kind !== 'gain')
    return { headline: winners, lead: withBreach(describeAdvantage(winnerLabels, group)) };
  const { winner, baseline } = advantage;
  return {
    headline: `${winners}, ${isTie ? 'up to ' : ''}${formatSaving(winner, baseline)} faster than ${nameBaseline(baseline)}`,
    lead: breach ?? '',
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
  return { kind: 'alone', sentence: `${winnerLabels.length > 1 ? winner.name : 'It'} ${average}.` };
}

/** Returns what a winner's price is shown against: the user's current setting, or else the fixed timeout. */
export function findReference(
  winner: ConfigurationSummary,
  group: ScenarioGroup,
): ConfigurationSummary | undefined {
  const current = listCurrentSettings(group).find(({ label }) => label !== winner.label);
  if (current) return current;
  const advantage = findAdvantage(
    decide(group).winners.map(({ label }) => label),
    group,
  );
  if (advantage?.kind === 'gain') return advantage.baseline;
  return group.configurations.find(
    (other) => other !== winner && nameSubject(other) === 'fixed' && isAcceptable(other),
  );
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

/** What a winner gives up, as a clause with figures and as a noun. */
type Price = Readonly<Record<ReportLength, string>>;

function formatPrices(prices: readonly Price[], length: ReportLength): string {
  return prices.length > 0 ? formatList(prices.map((price) => price[length])) : '';
}

function listPrices(
  winner: ConfigurationSummary,
  baseline: ConfigurationSummary,
  group: FindingGroup,
): Price[] {
  const tail = chooseDetectionStatistic(group) === 'p99' ? 'p99' : 'slowest';
  const tailRatio = (winner[tail] ?? 0) / (baseline[tail] || Infinity);
  const trafficRatio =
    (priceConfiguration(winner)?.bytesPerSecond ?? 0) /
    (priceConfiguration(baseline)?.bytesPerSecond || Infinity);
  const prices: Price[] = [];
  const pause = winner.toleratedPause;
  const rivalPause = baseline.toleratedPause;
  if (pause?.isSettled && rivalPause?.isSettled && TIE_RATIO * pause.time < rivalPause.time)
    prices.push({
      full: `it tolerates a pause of ${formatMeasuredSeconds(pause.time)} instead of ${formatMeasuredSeconds(rivalPause.time)}`,
      brief: 'a shorter tolerated pause',
    });
  if (tailRatio > TIE_RATIO)
    prices.push({
      full: `its slowest detections take ${formatExcess(tailRatio, 'longer', 'long')}`,
      brief: `a ${tail === 'p99' ? 'p99' : 'max'} ${formatExcess(tailRatio, 'longer', 'long')}`,
    });
  if (hasHigherRate(winner, baseline))
    prices.push({ full: `it ${compareFalsePositives(winner, baseline)}`, brief: 'more false positives' });
  if (trafficRatio > TIE_RATIO)
    prices.push({
      full: `it sends ${formatExcess(trafficRatio, 'more', 'much')} traffic`,
      brief: 'more traffic',
    });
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
    return `had ${pluralize(worse.falsePositives.toLocaleString('en'), 'false positive')} instead of none`;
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
    .filter(({ invalid, isHarsher, isSituation }) => invalid.length === 0 && !isHarsher && !isSituation)
    .filter(({ interval }) => interval === group.scenarios[0]?.interval)
    .flatMap((scenario) => {
      const limit = Math.max(budget, resolveFalsePositiveBudget({ scenarios: [scenario] }));
      return scenario.rows
        .map((row) => withBudgetDecidingRate(row, scenario, limit))
        .filter((row) => winnerLabels.includes(row.label) && isProvenOver({ row, scenario }, limit))
        .map(({ label, figures }) => ({ label, rate: figures.perHour, scenario }));
    })
    .sort((a, b) => b.rate.value! - a.rate.value!);
  if (!worst) return describeUnprovenBreach(winnerLabels, group);
  const { label, rate, scenario } = worst;
  const { rateUnit } = group;
  const place = scenario.project === undefined ? scenario.name : `${scenario.project} › ${scenario.name}`;
  return `${findConfigurationName(group, label)} exceeds the budget in ${place} (${getReportedOrigin(scenario)}), with ${formatFalsePositiveRate(rate, rateUnit)} false positives per ${formatRateUnitName(rateUnit)}.`;
}

/** Names a winner whose worst links measured over the budget, although too few false positives prove that. */
function describeUnprovenBreach(winnerLabels: readonly string[], group: FindingGroup): string | undefined {
  const { rateUnit } = group;
  if (typeof rateUnit !== 'string') return undefined;
  const [worst] = findWinners(winnerLabels, group)
    .flatMap(({ name, rows }) =>
      rows.flatMap(({ row }) => (row.worstLinks ? { name, ...row.worstLinks } : [])),
    )
    .filter(({ rate }) => rate > resolveFalsePositiveBudget(group))
    .sort((a, b) => b.rate - a.rate);
  if (!worst) return undefined;
  const { name, rate, low } = worst;
  return `On its worst links, ${name} measured ${formatRate(rate, rateUnit)} (at least ${formatRate(low, rateUnit)}), which may be over the budget.`;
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
