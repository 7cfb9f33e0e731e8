/**
 * Decides once which configuration of a group to use. The stored finding, the API, the steps of a sweep, and
 * every table and chart read this decision. For another budget, decide on a copy of the group.
 */
import type { Ms } from '../../../base/model/cluster.ts';
import { type BudgetVerdict, countUntimedCrashes } from '../../../base/result/row.ts';
import { findMax } from '../../../base/stats/arrays.ts';
import { memoizeWeak } from '../../../base/stats/memoize.ts';
import { MINUTE } from '../../../base/util/units.ts';
import { estimateTimeToDecide } from '../length/scored.ts';
import { resolveFalsePositiveBudget } from '../totals/budget.ts';
import { type ConfigurationSummary, type ScenarioGroup, violatesCheck } from '../totals/summary.ts';
import { hasAbsentFault } from './absent-faults.ts';
import { type Choice, chooseBestConfiguration, exceedsBudget, meetsBudget } from './choice.ts';
import { explainNoComparison } from './no-comparison.ts';

/**
 * A loose threshold on false positives can be met within seconds, which says little about a configuration.
 * Less observed time than this therefore ranks nothing. The value is a judgement call.
 */
export const MIN_RANKED_LINK_TIME_MS: Ms = 10 * MINUTE;

type Configurations = readonly ConfigurationSummary[];

/** The configuration that leads, and how it stands to the budget. */
interface Lead {
  readonly verdict: BudgetVerdict;
  /** The best, the best so far, or the closest to the budget. Absent if the verdict is `none eligible`. */
  readonly setting?: ConfigurationSummary;
  /** The others that are about as fast, or faster and possibly within the budget. */
  readonly rivals: Configurations;
  /** The scored time that each scenario needs for a decision. Absent if a longer run would not help. */
  readonly observe?: Ms;
}

export interface Decision extends Lead {
  /** Several if they tie, and none if the run names no winner. */
  readonly winners: Configurations;
  /** What a chart highlights: the winners, or else a leader that may be within the budget. */
  readonly chosen: Configurations;
  /** False if a longer run may choose otherwise. */
  readonly isProven: boolean;
  /** The configurations that no flaw rules out. */
  readonly contenders: Configurations;
  /** The contenders that detected every crash. */
  readonly eligible: Configurations;
  readonly comparedCount: number;
  readonly choice: Choice;
  readonly obstacle: ReturnType<typeof explainNoComparison>;
}

export const decide: (group: ScenarioGroup) => Decision = memoizeWeak((group) => {
  const selectable = findSelectable(group);
  // The only configuration of a run is reported despite a flaw.
  const contenders = selectable.filter(
    ({ isComparable, flaw }) => isComparable && (!flaw || selectable.length === 1),
  );
  const measured = contenders.filter(({ slowest }) => slowest !== null);
  const eligible = measured.filter((configuration) => countUntimedCrashes(configuration) === 0);
  const usable = eligible.filter(({ flaw }) => flaw === undefined || flaw === 'on a cliff');
  const choice = chooseBestConfiguration(usable);
  const lead = hasAbsentFault(group.scenarios) ? NO_LEAD : findLead(choice, usable, selectable);
  const comparedCount = countCompared(measured, selectable);
  const obstacle = explainNoComparison(selectable, contenders, group);
  const isRanked = !isTooBriefToRank(group);
  const winners = isRanked && !obstacle ? listWinners(choice, comparedCount, selectable) : [];
  const chosen = winners.length > 0 ? winners : listViableLeader(lead, group);
  const isProven = isRanked && lead.verdict === 'within budget' && lead.observe === undefined;
  return { ...lead, winners, chosen, isProven, contenders, eligible, comparedCount, choice, obstacle };
});

/** Returns the configurations that a user could choose, which excludes the models of real systems. */
export function findSelectable({ configurations }: Pick<ScenarioGroup, 'configurations'>): Configurations {
  return configurations.filter(({ modelOf }) => modelOf === undefined);
}

/** Whether a group has several configurations, but too little observed time to rank them. */
export function isTooBriefToRank(group: Pick<ScenarioGroup, 'configurations'>): boolean {
  const longest = findMax(group.configurations.map(({ observedTime }) => observedTime));
  return findSelectable(group).length > 1 && longest < MIN_RANKED_LINK_TIME_MS;
}

const NO_LEAD: Lead = { verdict: 'none eligible', rivals: [] };

function findLead(choice: Choice, usable: Configurations, selectable: Configurations): Lead {
  if (choice.kind === 'nobody') {
    // A cliff rules a configuration out. If it also exceeds the budget, that is the reason to report.
    const onCliffs = selectable.filter(
      (other) => other.isComparable && other.flaw === 'on a cliff' && meetsBudget(other) === false,
    );
    const [closest] = (usable.length > 0 ? usable : onCliffs).toSorted(
      (a, b) => a.falsePositives - b.falsePositives,
    );
    return closest ? judgeLeader(closest, []) : NO_LEAD;
  }
  const { configurations } = choice;
  const faster = (choice.kind === 'chosen' && choice.undecided) || [];
  const leader = configurations.find(meetsBudget) ?? configurations[0]!;
  return judgeLeader(
    leader,
    [...faster, ...configurations],
    choice.kind === 'too short' ? choice.observe : undefined,
  );
}

function judgeLeader(setting: ConfigurationSummary, open: Configurations, needed?: Ms): Lead {
  const isWithin = meetsBudget(setting);
  const observe = needed ?? (isWithin === undefined ? estimateTimeToDecide(setting) : 0);
  return {
    verdict: isWithin === undefined ? 'undecided' : isWithin ? 'within budget' : 'over budget',
    setting,
    rivals: open.filter((other) => other !== setting),
    ...(observe > 0 && { observe }),
  };
}

function listWinners(choice: Choice, comparedCount: number, selectable: Configurations): Configurations {
  if (choice.kind === 'chosen') return choice.leastWrong === undefined ? choice.configurations : [];
  if (choice.kind !== 'only one left') return [];
  // An unproven configuration wins only if it beat a rival, or if it ran alone and nothing speaks against it.
  const isFlawless = selectable.length === 1 && choice.configurations[0]!.falsePositives === 0;
  return comparedCount > 1 || isFlawless ? choice.configurations : [];
}

function listViableLeader({ verdict, setting }: Lead, group: ScenarioGroup): Configurations {
  if (!setting || verdict === 'over budget') return [];
  // Runs of real systems are often too short to prove that a measured rate exceeds the budget.
  const looksOver =
    group.cluster === 'real' && (setting.perHour.value ?? 0) > resolveFalsePositiveBudget(group);
  return looksOver ? [] : [setting];
}

/**
 * Counts the configurations among which the best is chosen. If only one contender is left, and it is within
 * the budget, the count includes its rivals over the budget that another flaw had already ruled out. Rivals
 * that violated a check do not count.
 */
function countCompared(contenders: Configurations, all: Configurations): number {
  if (contenders.length !== 1 || meetsBudget(contenders[0]!) !== true) return contenders.length;
  const rivals = all.filter((rival) => rival !== contenders[0] && !violatesCheck(rival));
  return 1 + rivals.filter(exceedsBudget).length;
}
