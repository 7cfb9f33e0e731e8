/** Words how far a run can rank its configurations. */

import type { Ms } from '../../harness/base/model/cluster.ts';
import { countUntimedCrashes } from '../../harness/base/result/row.ts';
import { findMax } from '../../harness/base/stats/arrays.ts';
import { pluralize } from '../../harness/base/util/text.ts';
import { meetsBudget } from '../../harness/judge/scoring/conclusions/choice.ts';
import {
  isTooBriefToRank,
  MIN_RANKED_LINK_TIME_MS,
} from '../../harness/judge/scoring/conclusions/decision.ts';
import { decideInterval } from '../../harness/judge/scoring/conclusions/frontier.ts';
import type { ConfigurationSummary, ScenarioGroup } from '../../harness/judge/scoring/totals/summary.ts';
import { formatObservedLinkTime } from '../wording/quantities.ts';

export const RANKING_REQUIREMENT: string = `A ranking needs at least ${formatObservedLinkTime(MIN_RANKED_LINK_TIME_MS, 'hour')}.`;

export const ABSENT_FAULT_PHRASE = 'a recurring fault never occurred, so its effect was not measured';

type RankedGroup = Pick<ScenarioGroup, 'configurations'>;

/** Marks a tie where there is room for the values of only one configuration, as in `fixed 1s (tied)`. */
export function markIfTied(name: string, group: ScenarioGroup): string {
  return decideInterval(group).winners.length > 1 ? `${name} (tied)` : name;
}

/**
 * Formats the sentence that replaces a ranking.
 * @param where names the group, as in ` in nightly`, or is empty
 */
export function formatTooBriefToRank(group: RankedGroup, where: string): string {
  const observed = formatObservedLinkTime(getLongestObservedTime(group), 'hour');
  return `Too little data to rank the configurations${where} (${observed}).`;
}

export function isRuledOut({ isComparable, flaw, modelOf }: ConfigurationSummary): boolean {
  return !isComparable || flaw !== undefined || modelOf !== undefined;
}

/** Whether the run has shown nothing against a configuration but its speed. */
export function isAcceptable(configuration: ConfigurationSummary): boolean {
  return (
    !isRuledOut(configuration) &&
    configuration.mean !== null &&
    countUntimedCrashes(configuration) === 0 &&
    meetsBudget(configuration) !== false
  );
}

/**
 * Limits a claim to what the run tried, as in `these 21 configurations`. Models of real systems are not
 * counted, because they cannot win.
 */
export function formatTried({ configurations }: RankedGroup): string {
  const count = configurations.filter(({ modelOf }) => modelOf === undefined).length;
  return count > 1 ? `these ${pluralize(count, 'configuration')}` : 'the configurations tried';
}

/**
 * Names the configuration that leads a run which is too short for a final choice.
 * @param merit why it leads, as in `the fastest with no false positives`
 */
export function formatProvisionalBest(
  group: RankedGroup,
  where: string,
  name: string,
  merit: string,
): string {
  return isTooBriefToRank(group)
    ? `${formatTooBriefToRank(group, where)} So far, ${name} is ${merit}.`
    : `Best so far${where}: ${name}, ${merit}, among ${formatTried(group)}.`;
}

function getLongestObservedTime({ configurations }: RankedGroup): Ms {
  return findMax(configurations.map(({ observedTime }) => observedTime));
}
