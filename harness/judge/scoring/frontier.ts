/** What a shorter heartbeat interval buys: the fastest configuration within the budget at each interval, and its traffic. */
import type { Ms } from '../../base/model.ts';
import type { ScenarioResult } from '../../base/result.ts';
import { oncePer } from '../../base/stats/once.ts';
import { budgetOf } from './budget.ts';
import { checksOn, type Group, groupsOf, type Setting } from './summary.ts';
import { type BudgetChoice, fastestWithin, isTrafficCheck } from './within-budget.ts';

/** The same scenarios at several heartbeat intervals. */
export interface Sweep {
  /** The project or cluster, if the run has others. */
  readonly title: string | undefined;
  /** One for each interval, the shortest first. */
  readonly groups: readonly Group[];
  /** The group that the headline describes: the recommended interval, or else the scenarios' own, or else the first one listed. */
  readonly main: Group;
}

export interface FrontierPoint extends BudgetChoice {
  readonly interval: Ms;
  readonly group: Group;
  /** Names of the scenarios that only other intervals have valid results of. With any, it is never `within budget`. */
  readonly missing: readonly string[];
  /** Names of the scenarios in which the next faster configuration exceeds the budget, the worst first. */
  readonly limitedBy: readonly string[];
  /** A longer interval, with less traffic, detects crashes at least as fast within the budget. */
  readonly isDominated: boolean;
  /** Conditions of the thresholds on traffic that it does not pass. Absent without such thresholds. */
  readonly exceededLimits?: readonly string[];
}

/** Empty unless the run had several intervals to compare. */
export const sweepsOf = oncePer((scenarios: readonly ScenarioResult[]): readonly Sweep[] => {
  const all = groupsOf(scenarios);
  const swept = all.filter((group) => group.scenarios.every(({ sweep }) => sweep !== undefined));
  const byProject = Map.groupBy(swept, ({ scenarios: [first] }) => `${first!.cluster} ${first!.project}`);
  return [...byProject.values()]
    .filter((groups) => groups.length > 1)
    .map((groups) => {
      const { project, cluster, sweep } = groups[0]!.scenarios[0]!;
      const recommended = recommendedPoint(frontierOf({ groups }, budgetOf(groups[0]!)));
      const preferred = [recommended?.interval, sweep!.written, ...sweep!.intervals];
      const [main] = preferred.flatMap((interval) =>
        groups.filter((group) => intervalOf(group) === interval),
      );
      return {
        title: all.length > groups.length ? (project ?? cluster) : undefined,
        groups: groups.toSorted((a, b) => intervalOf(a) - intervalOf(b)),
        main: main ?? groups[0]!,
      };
    });
});

function intervalOf({ scenarios }: Group): Ms {
  return scenarios[0]!.interval;
}

/** One point for each group, in their order. A run without a sweep has a frontier of one point. */
export function frontierOf({ groups }: Pick<Sweep, 'groups'>, budget: number): FrontierPoint[] {
  const everyScenario = new Set(groups.flatMap(scenariosRunIn));
  const choices = groups.map((group) => {
    const choice = fastestWithin(group, budget);
    const present = new Set(scenariosRunIn(group));
    const missing = [...everyScenario].filter((name) => !present.has(name));
    // the scenario that is missing may be the one that rules it out
    const isUnproven = missing.length > 0 && choice.verdict === 'within budget';
    const verdict = isUnproven ? 'undecided' : choice.verdict;
    return { ...choice, verdict, missing, group, interval: intervalOf(group) };
  });
  return choices.map((choice): FrontierPoint => {
    const { setting, group, interval } = choice;
    const cheaper = choices.filter((other) => other.interval > interval && other.verdict === 'within budget');
    const trafficChecks = setting?.rows.flatMap(checksOn).filter(isTrafficCheck) ?? [];
    const exceeded = trafficChecks.filter(({ verdict }) => verdict !== 'pass');
    return {
      ...choice,
      limitedBy: setting ? limitingScenarios(setting, group, budget) : [],
      isDominated: setting !== undefined && cheaper.some((other) => other.setting!.mean! <= setting.mean!),
      ...(trafficChecks.length > 0 && {
        exceededLimits: [...new Set(exceeded.map(({ condition }) => condition))],
      }),
    };
  });
}

function scenariosRunIn({ settings }: Group): string[] {
  return settings.flatMap(({ rows }) => rows.map(({ scenario }) => scenario.name));
}

/** The fastest point that passes the thresholds on traffic. Without such a threshold, nothing says how much traffic speed is worth. */
export function recommendedPoint(points: readonly FrontierPoint[]): FrontierPoint | undefined {
  return points
    .filter(({ verdict, exceededLimits }) => verdict === 'within budget' && exceededLimits?.length === 0)
    .toSorted((a, b) => a.setting!.mean! - b.setting!.mean! || b.interval - a.interval)[0];
}

/** Looks at the same detector first, because its next shorter timeout is what people would try. */
function limitingScenarios(chosen: Setting, { settings }: Group, budget: number): string[] {
  const faster = settings
    .filter(({ mean, modelOf }) => modelOf === undefined && mean !== null && mean < chosen.mean!)
    .toSorted((a, b) => b.mean! - a.mean!);
  const next = faster.find(({ detector }) => detector === chosen.detector) ?? faster[0];
  const beyond = (next?.rows ?? [])
    .filter(({ row }) => (row.figures.perHour.low ?? 0) > budget)
    .toSorted((a, b) => b.row.figures.perHour.value! - a.row.figures.perHour.value!);
  return [...new Set(beyond.map(({ scenario }) => scenario.name))];
}
