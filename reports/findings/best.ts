/** Builds the sentences that describe the best configuration of a run. */

import { formatHeartbeatRhythm } from '../../harness/base/model/exchange.ts';
import { getReportedOrigin } from '../../harness/base/model/scenario-identity.ts';
import type { Finding } from '../../harness/base/result/findings.ts';
import { formatMeasuredSeconds } from '../../harness/base/util/format-time.ts';
import { formatRateUnitName } from '../../harness/base/util/rate.ts';
import { pluralize } from '../../harness/base/util/text.ts';
import { meetsBudget, reliesOnThresholds } from '../../harness/judge/scoring/conclusions/choice.ts';
import { resolveFalsePositiveBudget } from '../../harness/judge/scoring/totals/budget.ts';
import { chooseDetectionStatistic } from '../../harness/judge/scoring/totals/detection-statistic.ts';
import { haveRowsOwnHeartbeats } from '../../harness/judge/scoring/totals/row-pattern.ts';
import { type ConfigurationSummary, passesChecks } from '../../harness/judge/scoring/totals/summary.ts';
import {
  formatFalsePositiveBudget,
  formatHeartbeatInterval,
  formatObservedLinkTime,
  formatRateValue,
} from '../wording/quantities.ts';
import { formatAbbreviatedList } from '../wording/text.ts';
import { CRASH_NOUN, type FailureNoun, nameTimedFailure } from '../wording/timed-failure.ts';
import { describeAdvantage } from './advantage.ts';
import { formatTried } from './ranking.ts';
import { findConfigurationName } from './ruled-out.ts';
import type { FindingGroup } from './statement.ts';
import { formatWhere } from './statement.ts';

export type WinnerFinding = Extract<
  Finding,
  { readonly kind: 'fastest without false positives' | 'fastest with few false positives' | 'unranked' }
>;

/**
 * Formats the headline that names the best configuration.
 * @param names the display names of the best configuration and of those that tie with it
 */
export function formatWinnerHeadline(
  finding: WinnerFinding,
  group: FindingGroup,
  names: readonly string[],
): string {
  const { settings: configurationCount, blind, observedTime } = finding;
  const who = nameWithFittedSetting(finding.candidate, names[0]!, group);
  const where = formatWhere(group);
  const conditions = formatRunConditions(group);
  const count = `${formatFalsePositiveCount(finding)} in ${formatObservedLinkTime(observedTime, group.rateUnit)}`;
  if (configurationCount === 1)
    return blind > 0
      ? `Only ${who} detected ${nameTimedFailure(group).many}${where}. It had ${count}${conditions}.`
      : `${who}${where} had ${count}${conditions}.`;
  const winners = `${where}: ${formatWinnerNames(names)}${conditions}.`;
  if (finding.undecided) return `Fastest proven${winners} ${describeUndecided(finding.undecided, group)}`;
  const title = formatWinnerTitle(group.configurations.find(({ label }) => label === finding.candidate));
  return [`${title}${winners}`, describeAdvantage(finding.candidates, group) ?? []].flat().join(' ');
}

/** Formats the headline for a screen, which has named the conditions. It names the budget in their place. */
export function formatBriefWinnerHeadline(
  finding: WinnerFinding,
  group: FindingGroup,
  names: readonly string[],
): string | undefined {
  const winner = group.configurations.find(({ label }) => label === finding.candidate);
  if (!winner) return undefined;
  const where = formatWhere(group);
  // The sentence that follows says how an unproven winner stands to the budget.
  const limit = `${meetsBudget(winner) || reliesOnThresholds(winner) ? 'within' : 'for a budget of'} ${nameBudget(winner, group)}`;
  return `${finding.undecided ? 'Fastest proven' : formatWinnerTitle(winner)}${where} ${limit}: ${formatWinnerNames(names)}.`;
}

/** A winner may only be the one that is left, in a run too short to show that it is within the budget. */
export function formatWinnerTitle(winner: ConfigurationSummary | undefined): string {
  return winner && meetsBudget(winner) === undefined ? 'Best so far' : 'Best';
}

/** Continues a brief headline with the faster configurations that are undecided, or else with the winner's gain. */
export function describeRivals(
  { candidates, undecided }: WinnerFinding,
  group: FindingGroup,
): string | undefined {
  return undecided ? describeUndecided(undecided, group) : describeAdvantage(candidates, group, 'brief');
}

/** Names the limit by which a configuration was judged: the budget, or the thresholds that replace it. */
export function nameBudget(configuration: ConfigurationSummary, group: FindingGroup): string {
  return reliesOnThresholds(configuration)
    ? FALSE_POSITIVE_THRESHOLDS_PHRASE
    : formatFalsePositiveBudget(resolveFalsePositiveBudget(group), group.rateUnit);
}

function describeUndecided(labels: readonly string[], group: FindingGroup): string {
  const faster = labels.map((label) => findConfigurationName(group, label));
  return `${formatAbbreviatedList(faster)} ${faster.length > 1 ? 'are' : 'is'} faster, but undecided.`;
}

export function formatWinnerNames(names: readonly string[]): string {
  return names.length > 1 ? `${formatAbbreviatedList(names)}, which tie` : names[0]!;
}

/**
 * Says why a winner was chosen among several configurations.
 * @param whyOthersLost the reason, if the winner won only because all other configurations were ruled out
 */
export function explainChoice(finding: WinnerFinding, group: FindingGroup, whyOthersLost?: string): string {
  const among = `Among ${formatTried(group)}`;
  const name = findConfigurationName(group, finding.candidate);
  if (isUnprovenSoleWinner(finding, group))
    return `${among}, only ${name} had no false positives in ${formatObservedLinkTime(finding.observedTime, group.rateUnit)}.`;
  if (finding.undecided) return '';
  if (whyOthersLost !== undefined) return `Only ${name} is left, because ${whyOthersLost}.`;
  return `${among}, ${name} is ${describeCriterion(finding, group)}.`;
}

/**
 * The phrase that replaces the false-positive budget in headlines when scenarios set their own thresholds.
 */
export const FALSE_POSITIVE_THRESHOLDS_PHRASE = 'the thresholds on false positives';

/** Says by which criterion the winner is the best, without claiming more than the run has shown. */
function describeCriterion({ candidate, passedChecks }: WinnerFinding, group: FindingGroup): string {
  const best = group.configurations.find(({ label }) => label === candidate);
  const budget = formatFalsePositiveBudget(resolveFalsePositiveBudget(group), group.rateUnit);
  const fasterOnePassed = group.configurations.some(
    (other) => best && other.mean !== null && other.mean < best.mean! && passesChecks(other),
  );
  if (passedChecks && !fasterOnePassed) return 'the fastest that passed all checks';
  if (best && reliesOnThresholds(best)) return `the fastest that meets ${FALSE_POSITIVE_THRESHOLDS_PHRASE}`;
  const isWithin = !best || meetsBudget(best);
  if (isWithin === false) return `the closest, though it has more than ${budget}`;
  return isWithin
    ? `the fastest with at most ${budget}`
    : `the fastest that may still meet the budget of ${budget}`;
}

/**
 * Whether the winner is the only configuration without false positives, although the run is too short to show
 * that the winner meets the false-positive budget.
 */
function isUnprovenSoleWinner({ isOnlyQuiet, atMost = 0 }: WinnerFinding, group: FindingGroup): boolean {
  return isOnlyQuiet === true && atMost > resolveFalsePositiveBudget(group);
}

/**
 * Formats the conditions of a run, as in ` (simulated, heartbeat every 100 ms)`. Omits the interval for
 * protocols, real systems and models that set their own.
 */
export function formatRunConditions({ scenarios, titleParts }: FindingGroup): string {
  const [first] = scenarios;
  if (!first) return '';
  // The headline of a run in virtual time says that it is simulated.
  if (first.cluster === 'real' && (!first.virtualTime || !titleParts)) return '';
  const cluster = getReportedOrigin(first);
  const hasOwnInterval =
    first.nodes !== undefined || scenarios.some(haveRowsOwnHeartbeats) || titleParts?.interval !== undefined;
  const parts = [
    ...(titleParts?.name === cluster ? [] : [cluster]),
    ...(hasOwnInterval ? [] : [formatHeartbeatRhythm([first], formatHeartbeatInterval(first.interval))]),
  ];
  return parts.length > 0 ? ` (${parts.join(', ')})` : '';
}

/**
 * Formats the winner's measurements, as in `detected all 1,251 crashes (p50 0.55 s, p99 0.60 s), with 2 false
 * positives in 8 link-hours`.
 */
export function formatWinnerEvidence(finding: WinnerFinding, group: FindingGroup): string {
  const { candidate, typical, slowest, crashes, observedTime, settings: configurationCount } = finding;
  const { p99 } = group.configurations.find(({ label }) => label === candidate) ?? {};
  const tail =
    chooseDetectionStatistic(group) === 'p99' && p99
      ? `p99 ${formatMeasuredSeconds(p99)}`
      : `max ${formatMeasuredSeconds(slowest)}`;
  const times = `(p50 ${formatMeasuredSeconds(typical)}, ${tail})`;
  const detection =
    crashes > 0 && !finding.hasCompletedTimes
      ? `detected ${formatAllCrashesPhrase(crashes, nameTimedFailure(group))} ${times}`
      : `would detect every crash ${times}`;
  const isCountStated = configurationCount === 1 || isUnprovenSoleWinner(finding, group);
  if (isCountStated) return detection;
  return `${detection}, with ${formatFalsePositiveCount(finding)} in ${formatObservedLinkTime(observedTime, group.rateUnit)}`;
}

function formatFalsePositiveCount({ falsePositives }: WinnerFinding): string {
  return falsePositives > 0 ? pluralize(falsePositives, 'false positive') : 'no false positives';
}

/**
 * Returns a sentence with the upper confidence bound of the winner's false-positive rate. Returns an empty
 * string if that bound is within the false-positive budget.
 */
export function describeRateUpperBound({ atMost = 0 }: WinnerFinding, group: FindingGroup): string {
  return atMost > resolveFalsePositiveBudget(group)
    ? ` The true false-positive rate may be up to ${formatRateValue(atMost, group.rateUnit)} per ${formatRateUnitName(group.rateUnit)} (95% confidence).`
    : '';
}

/** Returns `the crash`, `both crashes` or `all 12 crashes`. */
export function formatAllCrashesPhrase(count: number, { one, many }: FailureNoun = CRASH_NOUN): string {
  if (count === 1) return `the ${one}`;
  return count === 2 ? `both ${many}` : `all ${count.toLocaleString('en')} ${many}`;
}

/**
 * Returns the label of a fitted configuration, which includes its values, and otherwise `name`. The name of a
 * fitted configuration is only that of its detector.
 */
export function nameWithFittedSetting(label: string, name: string, { scenarios }: FindingGroup): string {
  return scenarios[0]?.fit ? label : name;
}
