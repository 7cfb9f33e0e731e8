/** Groups the links that meet the same faults, so that an average over healthy links cannot hide a bad one. */

import { findWrittenLabel } from '../../base/fit.ts';
import type { Link, Ms, NodeId } from '../../base/model/cluster.ts';
import { linkName } from '../../base/model/cluster.ts';
import type { PlannedScenario } from '../../base/model/planned-scenario.ts';
import type { TrialPlan } from '../../base/model/trial-plan.ts';
import type { ResultWarning } from '../../base/result.ts';
import { CI_TAIL_PROBABILITY, poissonBounds } from '../../base/stats/intervals.ts';
import { memoizeWeak } from '../../base/stats/memoize.ts';
import { computeHourlyRate } from '../../base/stats/mistakes.ts';
import { formatRate } from '../../base/util/rate.ts';
import { formatTruncatedList } from '../../base/util/text.ts';
import { HOUR } from '../../base/util/units.ts';
import type { FaultDefinition } from '../../catalogue/faults/define.ts';
import { faults as builtInFaults } from '../../catalogue/faults/index.ts';
import { buildTopology, resolveNodeSelector } from '../../catalogue/patterns/topology.ts';
import type { Evidence } from './aggregation/evidence.ts';
import { resolvePlannedBudget } from './budget.ts';
import { estimateRatePerMs } from './estimates.ts';
import { CRASH_FAULTS } from './random-faults.ts';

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
      isBothWays: node !== undefined || (ways ? ways === 'both' : BUILT_IN_FAULTS[settings.fault]?.together),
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

interface RowByLinkGroup {
  readonly label: string;
  readonly evidence: Evidence;
  readonly groups: readonly LinkGroupCounts[];
}

/** Names each group that is over the budget with 95% confidence, for rows whose average is not. */
export function warnOfLinkGroups(
  planned: PlannedScenario,
  groups: readonly (readonly string[])[],
  rows: readonly RowByLinkGroup[],
): ResultWarning[] {
  const budget = resolvePlannedBudget([planned]);
  // Each group is a test of its own (Bonferroni).
  const confidence = 1 - CI_TAIL_PROBABILITY / groups.length;
  const formatHourly = (perHour: number): string => formatRate(perHour, planned.rateUnit ?? 'hour');
  return groups.flatMap((names, group) => {
    const excesses = rows.flatMap(({ label, evidence, groups: counts }) => {
      const { falsePositives = 0, observedTime = 0 } = counts[group] ?? {};
      if (falsePositives === 0 || observedTime === 0) return [];
      const { clustering, low } = estimateRatePerMs(evidence);
      if (clustering === null || (low ?? 0) * HOUR > budget) return [];
      const fewest = clustering * poissonBounds(falsePositives / clustering, confidence).low;
      const atLeast = computeHourlyRate(fewest, observedTime);
      if (atLeast <= budget) return [];
      const rate = formatHourly(computeHourlyRate(falsePositives, observedTime));
      return `${findWrittenLabel(planned, label)} (${rate}, at least ${formatHourly(atLeast)})`;
    });
    if (excesses.length === 0) return [];
    return {
      id: 'links-over-budget',
      message: `the average hides that ${formatTruncatedList(names)} exceeded the budget with ${formatTruncatedList(excesses)}`,
      advice: 'lengthen the timeout, or give these links a setting of their own',
    };
  });
}
