/** States what the best configuration gains over the alternative, and at what price. */

import { getReportedOrigin } from '../../harness/base/model/scenario-identity.ts';
import { countUntimedCrashes } from '../../harness/base/result/row.ts';
import type { ScenarioResult } from '../../harness/base/result.ts';
import { formatMeasuredSeconds } from '../../harness/base/util/format-time.ts';
import { formatList, pluralize } from '../../harness/base/util/text.ts';
import { splitLabelIntoNameAndParams } from '../../harness/judge/candidates/label.ts';
import { isFalsePositiveCheck, resolveFalsePositiveBudget } from '../../harness/judge/scoring/budget.ts';
import { hasHigherRate, mayBeWithinBudget, TIE_RATIO } from '../../harness/judge/scoring/choice.ts';
import { chooseDetectionStatistic } from '../../harness/judge/scoring/detection-statistic.ts';
import type { ConfigurationSummary } from '../../harness/judge/scoring/summary.ts';
import { getRowChecks, type RowInScenario } from '../../harness/judge/scoring/summary.ts';
import { formatFalsePositiveRate, formatRoundedNumber } from '../quantities.ts';
import { isAcceptable } from '../ranking.ts';
import { nameTimedFailure } from '../timed-failure.ts';
import { findConfigurationName, listReasonPhrases } from './ruled-out.ts';
import type { FindingGroup } from './statement.ts';

/**
 * Compares the first winner with a slower rival: a fixed timeout, or else the next detector. If no other
 * detector is such a rival, the sentence prefers to say why the next faster configuration lost.
 */
export function describeAdvantage(winnerLabels: readonly string[], group: FindingGroup): string | undefined {
  const winner = group.configurations.find(({ label }) => label === winnerLabels[0]);
  if (!winner?.mean) return undefined;
  if (nameSubject(winner) === 'fixed' && winnerLabels.some((label) => nameSubject({ label }) !== 'fixed'))
    return `Choose the fixed timeout, which detects ${nameTimedFailure(group).many} in ${formatMeasuredSeconds(winner.mean)} on average, and keeps its margin if the network changes.`;
  const rivals = group.configurations
    .filter(({ label, modelOf }) => !winnerLabels.includes(label) && modelOf === undefined)
    .filter((rival) => rival.mean && rival.isComparable && countUntimedCrashes(rival) === 0)
    .sort((a, b) => a.mean! - b.mean!);
  const slower = rivals.filter((rival) => isAcceptable(rival) && rival.mean! > TIE_RATIO * winner.mean!);
  const winningSubjects = winnerLabels.map((label) => nameSubject({ label }));
  const alternatives = slower.filter((rival) => !winningSubjects.includes(nameSubject(rival)));
  const faster = rivals.findLast((rival) => !isAcceptable(rival) && TIE_RATIO * rival.mean! < winner.mean!);
  const { many } = nameTimedFailure(group);
  if (faster && alternatives.length === 0)
    return `${faster.name} detects ${many} ${formatSaving(faster, winner)} sooner, but ${describeDefect(faster, winner, group)}.`;

  const subject = winnerLabels.length > 1 ? winner.name : 'It';
  const baseline =
    alternatives.find((rival) => nameSubject(rival) === 'fixed') ?? alternatives[0] ?? slower[0];
  if (!baseline) return `${subject} detects ${many} in ${formatMeasuredSeconds(winner.mean)} on average.`;
  const prices = listPrices(winner, baseline, group);
  const name = baseline.name === 'fixed' ? 'a fixed timeout' : baseline.name;
  const gain = `${subject} detects ${many} ${formatSaving(winner, baseline)} sooner than ${name}`;
  return prices.length > 0 ? `${gain}, but ${formatList(prices)}.` : `${gain}.`;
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
  const trafficRatio = (winner.traffic?.wireBytes ?? 0) / (baseline.traffic?.wireBytes || Infinity);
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
        .filter((row) => winnerLabels.includes(row.label) && isProvenOver({ row, scenario }, limit))
        .map(({ label, figures }) => ({ label, rate: figures.perHour, scenario }));
    })
    .sort((a, b) => b.rate.value! - a.rate.value!);
  if (!worst) return undefined;
  const { label, rate, scenario } = worst;
  const { rateUnit } = group;
  const place = scenario.project === undefined ? scenario.name : `${scenario.project} › ${scenario.name}`;
  return `${findConfigurationName(group, label)} exceeds the budget in ${place} (${getReportedOrigin(scenario)}), with ${formatFalsePositiveRate(rate, rateUnit)} false positives per link-${rateUnit}.`;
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
