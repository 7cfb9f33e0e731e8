/** Builds the sentences for a run in which no configuration meets the false-positive budget. */

import type { Finding } from '../../harness/base/result/findings.ts';
import { countUntimedCrashes } from '../../harness/base/result/row.ts';
import { findMin } from '../../harness/base/stats/arrays.ts';
import { formatMeasuredSeconds } from '../../harness/base/util/format-time.ts';
import { nounForCount, pluralize } from '../../harness/base/util/text.ts';
import { exceedsBudget } from '../../harness/judge/scoring/conclusions/choice.ts';
import { findSelectable } from '../../harness/judge/scoring/conclusions/decision.ts';
import { resolveFalsePositiveBudget } from '../../harness/judge/scoring/totals/budget.ts';
import { formatFalsePositiveBudget, formatObservedLinkTime } from '../wording/quantities.ts';
import { formatAbbreviatedList } from '../wording/text.ts';
import { type FailureNoun, nameTimedFailure } from '../wording/timed-failure.ts';
import { formatRunConditions, nameWithFittedSetting } from './best.ts';
import { formatCalculatedFalsePositives } from './calculation.ts';
import { isRuledOut } from './ranking.ts';
import type { FindingGroup } from './statement.ts';
import { formatWhere } from './statement.ts';

export type NoWinnerFinding = Extract<Finding, { readonly kind: 'nobody without false positives' }>;

/**
 * Formats the headline for a run without a winner.
 * @param names the display names of the configurations with the fewest false positives
 */
export function formatNoWinnerHeadline(
  finding: NoWinnerFinding,
  group: FindingGroup,
  names: readonly string[],
): string {
  const { settings: configurationCount, falsePositives, unnoticed, observedTime, leastWrong = 1 } = finding;
  const noun = nameTimedFailure(group);
  const who = formatAbbreviatedList(names);
  const where = formatWhere(group);
  const count = falsePositives.toLocaleString('en');
  const best = group.configurations.find(({ label }) => label === finding.candidate);
  if (best?.perHour.isCalculated && exceedsBudget(best)) {
    const rate = `${formatCalculatedFalsePositives(best)} by calculation`;
    return configurationCount === 1
      ? `${best.name}${where} exceeds the budget, with ${rate}${formatRunConditions(group)}.`
      : `${explainNoWinner(group)}${where}; ${best.name} is the closest, with ${rate}.`;
  }
  const isLastOverBudget = findSelectable(group).length > 1 && best !== undefined && exceedsBudget(best);
  if (configurationCount === 1 && !isLastOverBudget) {
    const missed = unnoticed > 0 ? `${describeMissedCrashes(finding, noun)}, and ` : '';
    const had = `had ${count} ${nounForCount(falsePositives, 'false positive')} in ${formatObservedLinkTime(observedTime, group.rateUnit)}`;
    const name = nameWithFittedSetting(finding.candidate, who, group);
    return `${name}${where} ${missed}${had}${formatRunConditions(group)}.`;
  }
  if (falsePositives === 0 && unnoticed > 0)
    return `Every configuration without false positives missed ${noun.many}${where}; ${who} ${describeMissedCrashes(finding, noun)}.`;
  const counts = group.configurations
    .filter(({ label }) => finding.candidates.includes(label))
    .map((configuration) => configuration.falsePositives);
  const fewest = findMin([falsePositives, ...counts]);
  const hasRuledOutFewer = findSelectable(group).some(
    (other) => isRuledOut(other) && other.falsePositives < fewest,
  );
  const superlative = `the fewest false positives${hasRuledOutFewer ? ' of the rest' : ''}`;
  const closest =
    leastWrong > names.length
      ? `${who} ${names.length > 1 ? 'are' : 'is'} the fastest of the ${leastWrong} with ${superlative} (${count})`
      : `${who} had ${superlative} (${names.length > 1 ? 'as few as ' : ''}${fewest.toLocaleString('en')})${unnoticed > 0 ? `, but missed ${noun.many}` : ''}`;
  return `${explainNoWinner(group)}${where}; ${closest}.`;
}

function explainNoWinner(group: FindingGroup): string {
  const { one, many } = nameTimedFailure(group);
  const eligible = findSelectable(group);
  const complete = eligible.filter(
    (setting) => countUntimedCrashes(setting) === 0 && setting.slowest !== null,
  );
  if (eligible.length > 0 && complete.length === 0) return `No configuration detected every ${one}`;
  const which = complete.length < eligible.length ? ` that detected all ${many}` : '';
  const hasOtherFlaws = complete.some(
    (setting) => (setting.flaw !== undefined || !setting.isComparable) && !exceedsBudget(setting),
  );
  return `Every configuration${which} ${hasOtherFlaws ? 'was ruled out or ' : ''}exceeds ${formatFalsePositiveBudget(resolveFalsePositiveBudget(group), group.rateUnit)}`;
}

/**
 * Describes the measurements of the configuration that came closest to winning.
 * @param name the display name of that configuration
 */
export function formatNoWinnerEvidence(finding: NoWinnerFinding, name: string, noun: FailureNoun): string {
  const { candidates, settings: configurationCount, falsePositives, unnoticed } = finding;
  const subject = candidates.length === 1 ? 'It' : name;
  const isMissedInHeadline = configurationCount === 1 || falsePositives === 0;
  const missed =
    unnoticed > 0 && !isMissedInHeadline ? `${subject} ${describeMissedCrashes(finding, noun)}. ` : '';
  const detection = describeDetectionTime(finding, missed === '' ? subject : 'It', noun);
  return missed + detection + describePartitionCause(finding);
}

/** Returns the sentences on false positives that partitions caused, after a space, or an empty string. */
export function describePartitionCause({ falsePositives, suspectedWhileCut = 0 }: NoWinnerFinding): string {
  if (suspectedWhileCut === 0) return '';
  return suspectedWhileCut < falsePositives
    ? ` ${suspectedWhileCut.toLocaleString('en')} of the false positives came from partitions.`
    : ' Partitions caused every false positive. If suspecting a peer while it is unreachable is correct for you, set truth: { partitioned: suspect } in the scenario.';
}

function describeMissedCrashes({ unnoticed, crashes }: NoWinnerFinding, { one, many }: FailureNoun): string {
  return `missed ${unnoticed} of ${pluralize(crashes, one, many)}`;
}

function describeDetectionTime(
  { typical, slowest, unnoticed, crashes, hasCompletedTimes }: NoWinnerFinding,
  subject: string,
  noun: FailureNoun,
): string {
  if (typical === 0 && crashes > 0) return `${subject} already suspected most nodes that crashed.`;
  if (typical === null) return `The longest detection time was ${formatMeasuredSeconds(slowest)}.`;
  // Without real crashes, as in a replayed trace, there is no maximum detection time, and `slowest` holds the
  // p99.
  if (crashes === 0)
    return `${subject} would detect a crash in ${formatMeasuredSeconds(typical)} (p50), or ${formatMeasuredSeconds(slowest)} (p99).`;
  const detected = unnoticed > 0 ? 'the others' : `every ${noun.one}`;
  return `${subject} ${hasCompletedTimes ? 'would detect' : 'detected'} ${detected} (p50 ${formatMeasuredSeconds(typical)}, max ${formatMeasuredSeconds(slowest)}).`;
}
