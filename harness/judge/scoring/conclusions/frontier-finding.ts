/**
 * For a run that compares several heartbeat intervals, builds the finding that lists the best configuration
 * at each interval.
 */
import type { Finding, IntervalSweepStep } from '../../../base/result/findings.ts';
import type { ScenarioResult } from '../../../base/result.ts';
import { resolveFalsePositiveBudget } from '../totals/budget.ts';
import { chooseDetectionStatistic } from '../totals/detection-statistic.ts';
import type { ScenarioGroup } from '../totals/summary.ts';
import { reliesOnThresholds } from './choice.ts';
import {
  computeIntervalFrontier,
  findIntervalSweeps,
  findRecommendedFrontierPoint,
  type HeartbeatIntervalSweep,
  type IntervalFrontierPoint,
} from './frontier.ts';

/**
 * Returns the finding that lists the best configuration at each heartbeat interval of a sweep. The finding
 * belongs to the interval that the headline describes, so the list is empty for the groups of other
 * intervals. It is also empty if no interval has an eligible configuration.
 */
export function buildIntervalFrontierFindings(
  group: ScenarioGroup,
  scenarios: readonly ScenarioResult[],
): Finding[] {
  const sweep = findIntervalSweeps(scenarios).find(({ main }) => main === group);
  return sweep ? describeFrontier(sweep) : [];
}

/**
 * Orders groups of scenarios for the report. Within a sweep over heartbeat intervals, the interval that the
 * headline describes comes first.
 */
export function sortMainSweepGroupsFirst(
  groups: readonly ScenarioGroup[],
  scenarios: readonly ScenarioResult[],
): ScenarioGroup[] {
  const sweeps = findIntervalSweeps(scenarios);
  const ordered = groups.flatMap((group) => {
    const sweep = sweeps.find((candidate) => candidate.groups.includes(group));
    return sweep ? [sweep.main, ...sweep.groups] : group;
  });
  return [...new Set(ordered)];
}

function describeFrontier(sweep: HeartbeatIntervalSweep): Finding[] {
  const { title, main, groups } = sweep;
  const budget = resolveFalsePositiveBudget(main);
  const points = computeIntervalFrontier(sweep);
  if (points.every(({ setting: configuration }) => configuration === undefined)) return [];
  const recommended = findRecommendedFrontierPoint(points);
  const byThresholds = points.some(
    ({ setting: configuration, verdict }) =>
      verdict !== 'over budget' && configuration && reliesOnThresholds(configuration),
  );
  const hasTails = groups.every((group) => chooseDetectionStatistic(group) === 'p99');
  return [
    {
      kind: 'interval frontier',
      ...(title !== undefined && { group: title }),
      budget,
      ...(byThresholds && { byThresholds }),
      statistic: hasTails ? 'p99' : 'p50',
      mainInterval: main.scenarios[0]!.interval,
      ...(recommended && { recommendedInterval: recommended.interval }),
      steps: points.map(toStep),
    },
  ];
}

function toStep(point: IntervalFrontierPoint): IntervalSweepStep {
  const {
    interval,
    verdict,
    group,
    setting: configuration,
    rivals,
    observe,
    limitedBy,
    isDominated,
    exceededLimits,
  } = point;
  const { missing } = point;
  const step = { interval, group: group.title!, verdict, ...(missing.length > 0 && { missing }) };
  if (!configuration) return step;
  const {
    label,
    typical,
    p99 = null,
    crashes,
    falsePositives,
    observedTime,
    perHour,
    traffic,
  } = configuration;
  return {
    ...step,
    best: {
      candidate: label,
      p50: typical,
      p99,
      crashes,
      falsePositives,
      observedTime,
      perHour,
      ...(traffic && { traffic }),
      rivals: rivals.map((rival) => rival.label),
      limitedBy,
      ...(isDominated && { isDominated }),
      ...(exceededLimits && { exceededLimits }),
    },
    ...(observe !== undefined && { observe }),
  };
}
