/** The best configuration of a run in sentences. */
import type { Finding } from '../harness/base/result.ts';
import { formatMeasuredSeconds } from '../harness/base/util/format-time.ts';
import { pluralize } from '../harness/base/util/text.ts';
import { budgetOf } from '../harness/judge/scoring/budget.ts';
import { meetsBudget, reliesOnThresholds } from '../harness/judge/scoring/choice.ts';
import { detectionStatistic } from '../harness/judge/scoring/detection-statistic.ts';
import { type Group, passesChecks } from '../harness/judge/scoring/summary.ts';
import { showBudget, showExposure, showHeartbeatInterval, showNumber } from './quantities.ts';
import { fewOf } from './text.ts';

export type BestFinding = Extract<
  Finding,
  { readonly kind: 'fastest without false positives' | 'fastest with few false positives' }
>;

/** What the sentences need of the finding's group. */
export type BestGroup = Pick<Group, 'cluster' | 'scenarios' | 'settings'>;

/**
 * @param names of the finding's candidates
 * @param whyOthersLost if it is the best only because all others are ruled out
 */
export function bestHeadline(
  finding: BestFinding,
  group: BestGroup,
  names: readonly string[],
  whyOthersLost?: string,
): string {
  const { settings, blind, observedTime } = finding;
  const who = fewOf(names);
  const where = finding.group === undefined ? '' : ` in ${finding.group}`;
  const conditions = conditionsOf(finding, group);
  const none = `no false positives in ${showExposure(observedTime)}`;
  if (settings === 1)
    return blind > 0
      ? `Only ${who} detected crashes${where}. It had ${none}${conditions}.`
      : `${who}${where} had ${none}${conditions}.`;
  if (isOnlyQuietSoFar(finding, group))
    return `Best${where}: ${who}, the only configuration with ${none}${conditions}.`;
  if (whyOthersLost !== undefined) return `Best${where}: ${who}${conditions}, because ${whyOthersLost}.`;
  if (names.length > 1) return `Best${where}: ${who}, which this run cannot tell apart${conditions}.`;
  return `Best${where}: ${who}, ${criterionOf(finding, group)}${conditions}.`;
}

/** What takes the place of the budget where scenarios have thresholds of their own. */
export const OWN_THRESHOLDS = 'the thresholds on false positives';

/** Claims only what the run shows of the winner. */
function criterionOf({ candidate, passedChecks }: BestFinding, group: BestGroup): string {
  const best = group.settings.find(({ label }) => label === candidate);
  const budget = showBudget(budgetOf(group));
  const fasterOnePassed = group.settings.some(
    (other) => best && other.mean !== null && other.mean < best.mean! && passesChecks(other),
  );
  if (passedChecks && !fasterOnePassed) return 'the fastest that passed all checks';
  if (best && reliesOnThresholds(best)) return `the fastest that meets ${OWN_THRESHOLDS}`;
  const isWithin = !best || meetsBudget(best);
  if (isWithin === false) return `though it has more than ${budget}`;
  return isWithin
    ? `the fastest with at most ${budget}`
    : `the fastest that may still meet the budget of ${budget}`;
}

/** All others had false positives, but the run is too short to show that this one is within the budget. */
function isOnlyQuietSoFar({ isOnlyQuiet, atMost = 0 }: BestFinding, group: BestGroup): boolean {
  return isOnlyQuiet === true && atMost > budgetOf(group);
}

/** ` (simulated, heartbeat every 100 ms)`. Heartbeat patterns and real systems have intervals of their own. */
export function conditionsOf(
  { group: title = '' }: Pick<BestFinding, 'group'>,
  { cluster, scenarios: [first] }: BestGroup,
): string {
  if (!first || cluster === 'real') return '';
  const hasOwnInterval = first.nodes !== undefined || title.includes('every ');
  const parts = [
    ...(title.includes(cluster) ? [] : [cluster]),
    ...(hasOwnInterval ? [] : [`heartbeat every ${showHeartbeatInterval(first.interval)}`]),
  ];
  return parts.length > 0 ? ` (${parts.join(', ')})` : '';
}

/** `detected all 1,251 crashes (p50 0.55 s, p99 0.60 s), with 2 false positives in 8 link-hours` */
export function bestEvidence(finding: BestFinding, group: BestGroup): string {
  const { candidate, typical, slowest, crashes, falsePositives, observedTime, settings } = finding;
  const { p99 } = group.settings.find(({ label }) => label === candidate) ?? {};
  const tail =
    detectionStatistic(group) === 'p99' && p99
      ? `p99 ${formatMeasuredSeconds(p99)}`
      : `max ${formatMeasuredSeconds(slowest)}`;
  const times = `(p50 ${formatMeasuredSeconds(typical)}, ${tail})`;
  const detection =
    crashes > 0 ? `detected ${allCrashes(crashes)} ${times}` : `would detect every crash ${times}`;
  const isInHeadline = settings === 1 || isOnlyQuietSoFar(finding, group);
  if (isInHeadline) return detection;
  const count = falsePositives > 0 ? pluralize(falsePositives, 'false positive') : 'no false positives';
  return `${detection}, with ${count} in ${showExposure(observedTime)}`;
}

/** Empty unless the true rate may exceed the budget. */
export function upperBoundText({ atMost = 0 }: BestFinding, group: BestGroup): string {
  return atMost > budgetOf(group)
    ? ` The true false-positive rate may be up to ${showNumber(atMost)} per link-hour (95% confidence).`
    : '';
}

export function allCrashes(count: number): string {
  if (count === 1) return 'the crash';
  return count === 2 ? 'both crashes' : `all ${count.toLocaleString('en')} crashes`;
}
