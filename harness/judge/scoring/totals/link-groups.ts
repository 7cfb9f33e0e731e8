/** Groups the links that meet the same faults, so that an average over healthy links cannot hide a bad one. */

import { findOtherBudget, findWrittenLabel } from '../../../base/fit.ts';
import type { Link, Ms, NodeId } from '../../../base/model/cluster.ts';
import { linkName } from '../../../base/model/cluster.ts';
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import type { CheckResult } from '../../../base/result/checks.ts';
import type { WorstLinkGroup } from '../../../base/result/curves.ts';
import type { ResultWarning, ScenarioResult } from '../../../base/result.ts';
import { CI_TAIL_PROBABILITY, poissonBounds } from '../../../base/stats/intervals.ts';
import { memoizeWeak } from '../../../base/stats/memoize.ts';
import { computeHourlyRate } from '../../../base/stats/mistakes.ts';
import { formatRate, type RateUnit } from '../../../base/util/rate.ts';
import { formatTruncatedList } from '../../../base/util/text.ts';
import { HOUR } from '../../../base/util/units.ts';
import type { FaultDefinition } from '../../../catalogue/faults/define.ts';
import { faults as builtInFaults } from '../../../catalogue/faults/index.ts';
import { buildTopology, resolveNodeSelector } from '../../../catalogue/patterns/topology.ts';
import type { Evidence } from '../aggregation/evidence.ts';
import { CRASH_FAULTS } from '../trial/random-faults.ts';
import { isFalsePositiveBudgetCheck } from './budget.ts';
import { estimateRatePerMs } from './estimates.ts';

const BUILT_IN_FAULTS: Readonly<Record<string, Pick<FaultDefinition, 'together'>>> = builtInFaults;

/** Returns the names of the links of each group. Crashes are ignored, because they cause no false positives. */
export function groupLinksByFaults({ scenario, links }: TrialPlan): string[][] {
  const { topology } = buildTopology(scenario);
  const select = (selector: unknown = 'all'): Set<NodeId> =>
    new Set(resolveNodeSelector(selector as string | string[], topology, [], []));
  const specs = [...scenario.background, ...scenario.phases.flatMap(({ faults }) => faults)];
  const faults = specs
    .filter(({ fault }) => !CRASH_FAULTS.includes(fault))
    .map(({ node, from, to, ways, at: _, ...settings }) => ({
      settings: JSON.stringify(settings),
      senders: select(node ?? from),
      observers: select(to),
      isBothWays:
        node !== undefined ||
        scenario.heartbeat.roundTrip ||
        (ways ? ways === 'both' : BUILT_IN_FAULTS[settings.fault]?.together),
    }));
  const describeFaults = ({ from, to }: Link): string =>
    faults
      .filter(
        ({ senders, observers, isBothWays }) =>
          (senders.has(from) && observers.has(to)) || (isBothWays && senders.has(to) && observers.has(from)),
      )
      .map(({ settings }) => settings)
      .sort()
      .join();
  return [...Map.groupBy(links, describeFaults).values()].map((group) => group.map(linkName));
}

/** Returns the index of each link's group, by the name of the link. */
export const indexLinkGroups: (groups: readonly (readonly string[])[]) => ReadonlyMap<string, number> =
  memoizeWeak(
    (groups) => new Map(groups.flatMap((names, index) => names.map((name) => [name, index] as const))),
  );

export interface LinkGroupCounts {
  falsePositives: number;
  /** In whole milliseconds, which add up exactly in any order. */
  observedTime: Ms;
}

export class LinkGroupTally {
  readonly parts: LinkGroupCounts[] = [];

  add(group: number, falsePositives: number, observedTime: Ms): void {
    while (this.parts.length <= group) this.parts.push({ falsePositives: 0, observedTime: 0 });
    this.parts[group]!.falsePositives += falsePositives;
    this.parts[group]!.observedTime += Math.round(observedTime);
  }

  join(parts: readonly LinkGroupCounts[]): void {
    for (const [group, { falsePositives, observedTime }] of parts.entries())
      this.add(group, falsePositives, observedTime);
  }
}

/** The false positives of one configuration in one period: on all links, and in each group. */
export interface CountsByLinkGroup {
  readonly evidence: Evidence;
  readonly groups: readonly LinkGroupCounts[];
}

/**
 * Returns the group with the highest lower bound on its rate, unless no group has a false positive.
 * @param clustering that of the false positives on all links, or null if it is unknown
 * @param confidence by default that of the lower end of a 95% CI, by which budgets are judged
 */
export function findWorstLinkGroup(
  names: readonly (readonly string[])[],
  groups: readonly LinkGroupCounts[],
  clustering: number | null,
  confidence = 1 - CI_TAIL_PROBABILITY,
): WorstLinkGroup | undefined {
  if (clustering === null) return undefined;
  // Each group is a test of its own (Bonferroni).
  const confidencePerGroup = 1 - (1 - confidence) / names.length;
  const rates = groups.flatMap(({ falsePositives, observedTime }, group): WorstLinkGroup | [] => {
    if (falsePositives === 0 || observedTime === 0) return [];
    const fewest = clustering * poissonBounds(falsePositives / clustering, confidencePerGroup).low;
    const rate = computeHourlyRate(falsePositives, observedTime);
    return { links: formatTruncatedList(names[group]!), rate, low: computeHourlyRate(fewest, observedTime) };
  });
  return rates.sort((a, b) => b.low - a.low)[0];
}

export function findWorstLinkGroupOfRow(
  names: readonly (readonly string[])[],
  { evidence, groups }: CountsByLinkGroup,
  confidence?: number,
): WorstLinkGroup | undefined {
  if (groups.length === 0) return undefined;
  return findWorstLinkGroup(names, groups, estimateRatePerMs(evidence).clustering, confidence);
}

/** Whether a group provably exceeds a limit per link-hour. */
export function isLinkGroupOverLimit({ low }: WorstLinkGroup, limit: number): boolean {
  return low > limit;
}

export function describeGroup({ links, rate, low }: WorstLinkGroup, unit: RateUnit = 'hour'): string {
  return `${formatRate(rate, unit)} on ${links} (at least ${formatRate(low, unit)})`;
}

/**
 * A group is held to its upper bound if it would have this many false positives at the limit. With 20, links at a
 * third of the limit were often inconclusive.
 */
const MIN_FALSE_POSITIVES_TO_PROVE = 40;

/** A pass needs the upper bound of each group. All must hold, so they need no correction for their number. */
function requireEachGroup(
  check: CheckResult,
  names: readonly (readonly string[])[],
  { evidence, groups }: CountsByLinkGroup,
): CheckResult {
  const { metric: _, ...measured } = check.measured!;
  const clustering = estimateRatePerMs(evidence).clustering ?? 1;
  const unproven = groups
    .flatMap(({ falsePositives, observedTime }, group) => {
      if (observedTime === 0) return [];
      const { low, high } = poissonBounds(falsePositives / clustering, measured.confidence);
      const toRate = (count: number): number => computeHourlyRate(count, observedTime);
      const bounds = { low: toRate(clustering * low), high: toRate(clustering * high) };
      return {
        links: formatTruncatedList(names[group]!),
        rate: toRate(falsePositives),
        observedTime,
        ...bounds,
      };
    })
    .filter(({ high }) => high > measured.limit)
    .sort((a, b) => b.high - a.high);
  if (unproven.length === 0) return check;
  // A correct group that was observed only briefly is often unproven by chance, and one of many nearly always.
  const worst = unproven.find(
    ({ low, observedTime }) =>
      low > measured.limit || (measured.limit * observedTime) / HOUR >= MIN_FALSE_POSITIVES_TO_PROVE,
  );
  if (!worst) {
    const provenPerLink = unproven[0]!.high;
    const bound = formatRate(provenPerLink, measured.rateUnit ?? 'hour');
    return { ...check, provenPerLink, why: `${check.why}. Single links are proven only below ${bound}` };
  }
  const { rate, low, high } = worst;
  return {
    ...check,
    verdict: 'inconclusive',
    why: `${describeGroup(worst, measured.rateUnit)}, which could be up to ${formatRate(high, measured.rateUnit ?? 'hour')}`,
    measured: { ...measured, value: rate, low, high },
    moreObservedTime: Math.ceil(Math.min(100, ((high - rate) / Math.abs(measured.limit - rate)) ** 2)),
  };
}

/** Holds each group of links to a threshold on the rate per link, whatever the average. */
export function judgeLinkGroups(
  check: CheckResult,
  names: readonly (readonly string[])[],
  getCounts: (phase: string | undefined) => CountsByLinkGroup,
): CheckResult {
  const { measured, metric, verdict, phase } = check;
  if (metric !== 'false_positive_rate' || !measured || measured.clusterLinks || verdict === 'fail')
    return check;
  const counts = getCounts(phase ?? undefined);
  const group = findWorstLinkGroupOfRow(names, counts, measured.confidence);
  if (!group || !isLinkGroupOverLimit(group, measured.limit))
    return verdict === 'pass' && !measured.isCalculated ? requireEachGroup(check, names, counts) : check;
  const { moreObservedTime: _, ...unhinted } = check;
  // Drop the link to the row's metric, which holds the average over all links.
  const { metric: _metric, ...limit } = measured;
  const average = formatRate(measured.value ?? 0, measured.rateUnit ?? 'hour');
  return {
    ...unhinted,
    verdict: 'fail',
    why: `${describeGroup(group, measured.rateUnit)}, although all links average ${average}`,
    measured: { ...limit, value: group.rate, low: group.low, high: null },
  };
}

/** A configuration with this warning cannot be chosen as the best. */
export const LINKS_OVER_BUDGET_WARNING = 'links-over-budget';

/**
 * Reports each row that is provably over a budget per link on a group of links, but not on average.
 * @param budget that of the scenario, per link-hour
 */
export function warnOfLinkGroupsOverBudget(
  scenario: Pick<ScenarioResult, 'rows' | 'checks' | 'fit' | 'rateUnit'>,
  budget: number,
): ResultWarning[] {
  // A failed threshold on the rate already names the links, so its row needs no warning.
  const failed = scenario.checks.filter(
    (check) => check.verdict === 'fail' && isFalsePositiveBudgetCheck(check),
  );
  return scenario.rows.flatMap(({ label, figures, worstLinks }): ResultWarning | [] => {
    const limit = findOtherBudget(scenario, label)?.budget ?? budget;
    if (!worstLinks || !isLinkGroupOverLimit(worstLinks, limit)) return [];
    if ((figures.perHour.low ?? 0) > limit || failed.some(({ row }) => row === label)) return [];
    return {
      id: LINKS_OVER_BUDGET_WARNING,
      candidate: label,
      message: `${findWrittenLabel(scenario, label)} exceeds the budget with ${describeGroup(worstLinks, scenario.rateUnit)}`,
      advice: 'lengthen the timeout, or give these links a setting of their own',
    };
  });
}

/** Returns the warnings of a scenario, with those about groups of links as they are at another budget. */
export function restateLinkGroupWarnings(scenario: ScenarioResult, budget: number): ResultWarning[] {
  const restated = scenario.rows.filter(({ worstLinks }) => worstLinks).map(({ label }) => label);
  const kept = scenario.warnings.filter(
    ({ id, candidate = '' }) => id !== LINKS_OVER_BUDGET_WARNING || !restated.includes(candidate),
  );
  return [...kept, ...warnOfLinkGroupsOverBudget(scenario, budget)];
}
