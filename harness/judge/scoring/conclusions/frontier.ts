/**
 * The interval frontier: for each heartbeat interval of a sweep, the fastest configuration within the
 * false-positive budget, and its traffic.
 */
import type { Ms } from '../../../base/model/cluster.ts';
import type { CheckResult } from '../../../base/result/checks.ts';
import type { ScenarioResult } from '../../../base/result.ts';
import { memoizeWeak } from '../../../base/stats/memoize.ts';
import { resolveFalsePositiveBudget } from '../totals/budget.ts';
import {
  type ConfigurationSummary,
  getRowChecks,
  groupScenarios,
  type ScenarioGroup,
} from '../totals/summary.ts';
import { type Decision, decide } from './decision.ts';

/** The results of running the same scenarios at several heartbeat intervals. */
export interface HeartbeatIntervalSweep {
  /** The name of the sweep's project or cluster. Undefined if the run contains nothing but this sweep. */
  readonly title: string | undefined;
  /** One group of results for each heartbeat interval, shortest interval first. */
  readonly groups: readonly ScenarioGroup[];
  /**
   * The results at the heartbeat interval that the headline describes. This is the recommended interval or,
   * without a scenario file, the fastest one within the budget. If there is none, it is the interval in the
   * scenario files, or the first interval of the sweep.
   */
  readonly main: ScenarioGroup;
}

/** The fastest configuration within the false-positive budget at one heartbeat interval. */
export interface IntervalFrontierPoint extends Decision {
  readonly interval: Ms;
  readonly group: ScenarioGroup;
  /**
   * The names of the scenarios that have valid results at other heartbeat intervals, but not at this
   * interval. If the list is not empty, the verdict is never `within budget`.
   */
  readonly missing: readonly string[];
  /**
   * The names of the scenarios in which the next faster configuration exceeds the budget, highest rate first.
   */
  readonly limitedBy: readonly string[];
  /**
   * Whether a longer interval, which sends less traffic, detects crashes at least as fast within the budget.
   */
  readonly isDominated: boolean;
  /**
   * The conditions of the traffic thresholds that the configuration does not pass. Absent if there are no
   * traffic thresholds.
   */
  readonly exceededLimits?: readonly string[];
}

/**
 * Returns the heartbeat-interval sweeps of a run. The list is empty unless the run compared several
 * intervals.
 */
export const findIntervalSweeps = memoizeWeak(
  (scenarios: readonly ScenarioResult[]): readonly HeartbeatIntervalSweep[] => {
    const allGroups = groupScenarios(scenarios);
    const swept = allGroups.filter((group) => group.scenarios.every(({ sweep }) => sweep !== undefined));
    const byProject = Map.groupBy(swept, ({ scenarios: [first] }) => `${first!.cluster} ${first!.project}`);
    return [...byProject.values()]
      .filter((groups) => groups.length > 1)
      .map((groups) => {
        const { project, cluster, sweep } = groups[0]!.scenarios[0]!;
        const points = computeIntervalFrontier({ groups });
        const fastest = sweep!.hasNoFile ? findFastestPoint(points) : findRecommendedFrontierPoint(points);
        const preferred = [fastest?.interval, sweep!.written, ...sweep!.intervals];
        const [main] = preferred.flatMap((interval) =>
          groups.filter((group) => getInterval(group) === interval),
        );
        return {
          title: allGroups.length > groups.length ? (project ?? cluster) : undefined,
          groups: groups.toSorted((a, b) => getInterval(a) - getInterval(b)),
          main: main ?? groups[0]!,
        };
      });
  },
);

function getInterval({ scenarios }: ScenarioGroup): Ms {
  return scenarios[0]!.interval;
}

/**
 * Returns the fastest configuration within the false-positive budget at each heartbeat interval, in the order
 * of `groups`. A run with a single interval gives a single entry.
 */
export function computeIntervalFrontier({
  groups,
}: Pick<HeartbeatIntervalSweep, 'groups'>): IntervalFrontierPoint[] {
  const everyScenario = new Set(groups.flatMap(listScenarioNames));
  const choices = groups.map((group) => {
    const choice = decideInterval(group);
    const present = new Set(listScenarioNames(group));
    const missing = [...everyScenario].filter((name) => !present.has(name));
    // A missing scenario could have ruled out the configuration, so the verdict stays undecided.
    const isUnproven = missing.length > 0 && choice.verdict === 'within budget';
    const verdict = isUnproven ? 'undecided' : choice.verdict;
    return { ...choice, verdict, missing, group, interval: getInterval(group) };
  });
  return choices.map((choice): IntervalFrontierPoint => {
    const { setting: configuration, group, interval } = choice;
    const cheaper = choices.filter((other) => other.interval > interval && other.verdict === 'within budget');
    const trafficChecks = configuration?.rows.flatMap(getRowChecks).filter(isTrafficCheck) ?? [];
    const exceeded = trafficChecks.filter(({ verdict }) => verdict !== 'pass');
    return {
      ...choice,
      limitedBy: configuration ? findLimitingScenarios(configuration, group) : [],
      isDominated:
        configuration !== undefined && cheaper.some((other) => other.setting!.mean! <= configuration.mean!),
      ...(trafficChecks.length > 0 && {
        exceededLimits: [...new Set(exceeded.map(({ condition }) => condition))],
      }),
    };
  });
}

const TRAFFIC_METRICS = ['messages_sent', 'bytes_sent', 'wire_bytes_sent', 'peak_messages'];

export function isTrafficCheck({ metric }: Pick<CheckResult, 'metric'>): boolean {
  return metric !== undefined && TRAFFIC_METRICS.includes(metric);
}

/**
 * In a sweep, traffic thresholds can rule out every configuration of a short interval. The decision is then
 * made without them, so that the report can show how fast that interval would be.
 */
export const decideInterval: (group: ScenarioGroup) => Decision = memoizeWeak((group) => {
  const decision = decide(group);
  const isExcluded = decision.verdict === 'none eligible' || decision.verdict === 'over budget';
  if (!isExcluded || group.scenarios.every(({ sweep }) => sweep === undefined)) return decision;
  const scenarios = group.scenarios.map((scenario) => ({
    ...scenario,
    checks: scenario.checks.filter((check) => !isTrafficCheck(check)),
  }));
  const relaxed = decide(groupScenarios(scenarios)[0]!);
  const setting = group.configurations.find(({ label }) => label === relaxed.setting?.label);
  return { ...relaxed, ...(setting && { setting }) };
});

function listScenarioNames({ configurations }: ScenarioGroup): string[] {
  return configurations.flatMap(({ rows }) => rows.map(({ scenario }) => scenario.name));
}

/**
 * Returns the heartbeat interval to recommend: the one with the fastest detection that is within the
 * false-positive budget and passes the traffic thresholds. Without a traffic threshold, nothing is
 * recommended, because it is unknown how much traffic the user accepts.
 */
export function findRecommendedFrontierPoint(
  points: readonly IntervalFrontierPoint[],
): IntervalFrontierPoint | undefined {
  return findFastestPoint(points.filter(({ exceededLimits }) => exceededLimits !== undefined));
}

/**
 * Returns the heartbeat interval that reports highlight. With a threshold on traffic, this is the recommended
 * one. Otherwise it is the one that the headline names, if that is within the budget.
 */
export function findChosenFrontierPoint(
  { main }: HeartbeatIntervalSweep,
  points: readonly IntervalFrontierPoint[],
): IntervalFrontierPoint | undefined {
  if (points.some(({ exceededLimits }) => exceededLimits !== undefined))
    return findRecommendedFrontierPoint(points);
  return points.find(({ group, verdict }) => group === main && verdict === 'within budget');
}

export function findFastestPoint(
  points: readonly IntervalFrontierPoint[],
): IntervalFrontierPoint | undefined {
  return points
    .filter(({ verdict, exceededLimits = [] }) => verdict === 'within budget' && exceededLimits.length === 0)
    .toSorted((a, b) => a.setting!.mean! - b.setting!.mean! || b.interval - a.interval)[0];
}

/**
 * Explains what prevents faster detection: returns the scenarios in which the next faster configuration
 * exceeds the false-positive budget, highest rate first. A configuration of the same detector is preferred,
 * because users would try a shorter timeout first.
 */
function findLimitingScenarios(chosen: ConfigurationSummary, group: ScenarioGroup): string[] {
  const budget = resolveFalsePositiveBudget(group);
  const faster = group.configurations
    .filter(({ mean, modelOf }) => modelOf === undefined && mean !== null && mean < chosen.mean!)
    .toSorted((a, b) => b.mean! - a.mean!);
  const next = faster.find(({ detector }) => detector === chosen.detector) ?? faster[0];
  const overBudgetRows = (next?.rows ?? [])
    .filter(({ row }) => (row.figures.perHour.low ?? 0) > budget)
    .toSorted((a, b) => b.row.figures.perHour.value! - a.row.figures.perHour.value!);
  return [...new Set(overBudgetRows.map(({ scenario }) => scenario.name))];
}
