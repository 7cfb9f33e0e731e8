/** From the results of a run to the points of its trade-off charts. */
import type { Ms } from '../../../harness/base/model.ts';
import type { Figures, ScenarioResult } from '../../../harness/base/result.ts';
import { greatest, least } from '../../../harness/base/stats/arrays.ts';
import { formatMeasuredSeconds } from '../../../harness/base/util/format-time.ts';
import { pluralize } from '../../../harness/base/util/text.ts';
import { partsOfLabel } from '../../../harness/judge/candidates/label.ts';
import { winnersOf } from '../../../harness/judge/scoring/answer.ts';
import { budgetOf } from '../../../harness/judge/scoring/budget.ts';
import { isWrongTooOften } from '../../../harness/judge/scoring/choice.ts';
import {
  type DetectionStatistic,
  detectionStatistic,
} from '../../../harness/judge/scoring/detection-statistic.ts';
import {
  type FrontierPoint,
  frontierOf,
  recommendedPoint,
  type Sweep,
} from '../../../harness/judge/scoring/frontier.ts';
import {
  type Group,
  groupsOf,
  hasPersistentSuspicion,
  type Setting,
} from '../../../harness/judge/scoring/summary.ts';
import { fastestWithin, isTooShort } from '../../../harness/judge/scoring/within-budget.ts';
import {
  showByteRate,
  showExposure,
  showFalsePositiveRate,
  showHeartbeatInterval,
  showRateInterval,
} from '../../quantities.ts';
import type { IntervalPoint } from './frontier.ts';
import type { BudgetView, TradeoffData, TradeoffPoint } from './model.ts';

/** All groups of one chart use the same statistic. Results of earlier versions may lack p99. */
export function statisticOf(...groups: readonly Group[]): DetectionStatistic {
  const hasP99 = (group: Group): boolean =>
    detectionStatistic(group) === 'p99' && group.settings.every(({ p99 }) => p99 !== undefined);
  return groups.every(hasP99) ? 'p99' : 'p50';
}

export function detectionTimeOf(figures: Figures, statistic: DetectionStatistic): Ms | null {
  return statistic === 'p99' ? (figures.p99 ?? null) : figures.typical;
}

/** False if no crash was scored. The replay of a recording has detection times without crashes. */
export function hasDetectionTimes({ settings }: Pick<Group, 'settings'>): boolean {
  return settings.some(({ crashes, slowest }) => crashes > 0 || slowest !== null);
}

/** Without any crash there is no time axis, and the configurations stand side by side. */
export function tradeoffData(group: Group, budgets: readonly number[]): TradeoffData {
  const statistic = statisticOf(group);
  const isTimed = hasDetectionTimes(group);
  const { highlighted } = viewOf(group, budgetOf(group));
  const points = group.settings.map((setting, index) => {
    const point = pointOf(setting, curveOf(setting, group), statistic);
    return isTimed ? point : { ...point, x: { value: 2 ** (index / group.settings.length) } };
  });
  return {
    points,
    // the blue curve stays that of the run's own choice; the ring moves
    views: budgets.map((budget) => ({ ...viewOf(group, budget), highlighted })),
    unobservable: `too rare to rule out in ${showExposure(group.observedTime)}`,
  };
}

/** One scenario of a group, with the choice over all scenarios. Without crashes, it borrows the group's detection times. */
export function scenarioData(scenario: ScenarioResult, group: Group, overall: TradeoffData): TradeoffData {
  const [alone] = groupsOf([scenario]) as [Group];
  const statistic = scenarioStatistic(alone, group);
  const points = alone.settings.flatMap((setting): TradeoffPoint[] => {
    const pooled = overall.points[group.settings.findIndex(({ label }) => label === setting.label)];
    if (!pooled) return [];
    const point = pointOf(setting, pooled.curve, statistic);
    return [{ ...point, name: pooled.name, ...(!hasDetectionTimes(alone) && { x: pooled.x }) }];
  });
  return { points, views: overall.views };
}

/** With fewer crashes, p99 is just the maximum. */
const MIN_CRASHES_FOR_P99 = 100;

/** The panels break down the main chart, so they keep its statistic if they can. p50 would hide the scenario that causes a long tail. */
export function scenarioStatistic(alone: Group, group: Group): DetectionStatistic {
  const hasEnough =
    alone.cluster === 'recorded' || alone.settings.every(({ crashes }) => crashes >= MIN_CRASHES_FOR_P99);
  return hasEnough ? statisticOf(group) : 'p50';
}

function pointOf(setting: Setting, curve: string, statistic: DetectionStatistic): TradeoffPoint {
  const time = detectionTimeOf(setting, statistic);
  const flaw = flawOf(setting);
  const isOffCurve = !setting.isComparable || setting.unnoticed > 0 || hasPersistentSuspicion(setting);
  const interval = showRateInterval(setting.perHour);
  const values = [
    ...(hasDetectionTimes({ settings: [setting] })
      ? [`${statistic} ${time === null ? 'unknown' : formatMeasuredSeconds(time)}`]
      : []),
    `${showFalsePositiveRate(setting.perHour)}/link-hour${interval && ` (${interval})`}`,
    ...(flaw === undefined ? [] : [flaw]),
  ];
  return {
    id: setting.label,
    name: setting.name,
    curve,
    x: { value: time === null ? null : time / 1000 },
    y: setting.perHour,
    ...(flaw !== undefined && { flaw }),
    ...(isOffCurve && { isOffCurve }),
    description: `${setting.name}: ${values.join(', ')}`,
  };
}

/** A sweep of both a pattern and its detector has a curve for each variant of the pattern: `push+fixed interval=50ms`. */
function curveOf(setting: Setting, { settings }: Group): string {
  const { name, params } = partsOfLabel(setting);
  if (setting.traffic?.per !== 'node') return name;
  const kin = settings.filter((other) => partsOfLabel(other).name === name);
  // detectors on the same variant judge the same messages
  const sameTraffic = kin.filter(({ traffic }) => traffic?.wireBytes === setting.traffic?.wireBytes);
  if (sameTraffic.length < 2) return name;
  const isInAll = (param: string, some: readonly Setting[]): boolean =>
    some.every((other) => partsOfLabel(other).params.includes(param));
  return [name, ...params.filter((param) => isInAll(param, sameTraffic) && !isInAll(param, kin))].join(' ');
}

/** `missed crashes, on a cliff`. Empty if no point has a flaw. */
export function flawsIn({ points }: TradeoffData): string {
  const flaws = points.flatMap(({ flaw }) => flaw?.replace(/^missed .*/, 'missed crashes') ?? []);
  return [...new Set(flaws)].join(', ');
}

function flawOf(setting: Setting): string | undefined {
  const { flaw, unnoticed, isComparable, crashes, observedTime } = setting;
  if (flaw === 'failed a check') return flaw;
  if (hasPersistentSuspicion(setting)) return 'kept a peer suspected';
  if (unnoticed > 0) return `missed ${pluralize(unnoticed, 'crash', 'crashes')}`;
  if (!isComparable) return 'not comparable';
  if (crashes > 0 && observedTime === 0) return 'false positives not measured';
  // far above the budget, a cliff is no news
  return flaw === 'on a cliff' && !isWrongTooOften(setting) ? flaw : undefined;
}

/** More rings would hide the points. */
const MAX_RINGS = 3;

function viewOf(group: Group, budget: number): BudgetView {
  const fastest = fastestWithin(group, budget);
  const { verdict, setting } = fastest;
  // under the run's own budget, the chart must agree with the headline
  const winners = budget === budgetOf(group) ? winnersOf(group) : [];
  const isCandidate = setting !== undefined && verdict !== 'over budget';
  const chosen = winners.length > 0 ? winners.slice(0, MAX_RINGS) : isCandidate ? [setting] : [];
  const isUndecided = isTooShort(fastest);
  const statistic = statisticOf(group);
  const choices = chosen.map((choice, index) => {
    const time = `${statistic} ${formatMeasuredSeconds(detectionTimeOf(choice, statistic))}`;
    const note = flawOf(choice) ?? (isUndecided ? `${time}, undecided` : time);
    return { id: choice.label, ...(index === 0 && { note }) };
  });
  return {
    budget,
    choices,
    isUndecided,
    highlighted:
      isUndecided && winners.length === 0 ? [] : chosen.slice(0, 1).map((choice) => curveOf(choice, group)),
  };
}

export interface TrafficAxis {
  /** `bytes/s per link, on the wire` */
  readonly title: string;
  bytesPerSecond(setting: Setting): number | undefined;
}

/** Results of earlier versions have only the payload of patterns. */
export function trafficAxisOf(settings: readonly Setting[]): TrafficAxis {
  const per = settings.find(({ traffic }) => traffic)?.traffic?.per;
  if (per === undefined)
    return {
      title: 'payload per node',
      bytesPerSecond: ({ cluster }) => cluster?.traffic || undefined,
    };
  return {
    title: `traffic per ${per}, on the wire`,
    bytesPerSecond: ({ traffic }) => (traffic?.per === per && traffic.wireBytes) || undefined,
  };
}

/** Smaller differences come from chance, such as the heartbeats that a crashed node did not send. */
const SAME_TRAFFIC_RATIO = 1.05;

/** Traffic against detection time. undefined if all configurations cause the same traffic. */
export function trafficData(group: Group, tradeoff: TradeoffData): TradeoffData | undefined {
  const { bytesPerSecond } = trafficAxisOf(group.settings);
  const points = group.settings.flatMap((setting, index) => {
    const value = bytesPerSecond(setting);
    if (value === undefined) return [];
    return [
      { ...tradeoff.points[index]!, y: { value }, description: `${setting.name}: ${showByteRate(value)}` },
    ];
  });
  const amounts = points.map(({ y }) => y.value);
  if (points.length < 2 || greatest(amounts) <= SAME_TRAFFIC_RATIO * least(amounts)) return undefined;
  const views = tradeoff.views.map(({ budget, choices, ...view }) => ({
    ...view,
    choices: choices.map(({ id }) => {
      const value = points.find((point) => point.id === id)?.y.value;
      return { id, ...(value !== undefined && { note: showByteRate(value) }) };
    }),
    hollow: group.settings.filter(({ perHour }) => (perHour.low ?? 0) > budget!).map(({ label }) => label),
  }));
  return { points, views };
}

/** Leaves out intervals at which no configuration can be within the budget. */
export function intervalPoints(sweep: Sweep, budget: number): IntervalPoint[] {
  const statistic = statisticOf(...sweep.groups);
  const { bytesPerSecond } = trafficAxisOf(sweep.groups.flatMap(({ settings }) => settings));
  const frontier = frontierOf(sweep, budget);
  const hasTrafficLimit = frontier.some(({ exceededLimits }) => exceededLimits !== undefined);
  const chosen = hasTrafficLimit ? recommendedPoint(frontier)?.group : sweep.main;
  return frontier.flatMap((point): IntervalPoint[] => {
    const { setting, verdict, interval, group } = point;
    if (!setting || verdict === 'over budget') return [];
    const time = detectionTimeOf(setting, statistic);
    const traffic = bytesPerSecond(setting);
    if (time === null || traffic === undefined) return [];
    const caveat = caveatOf(point);
    return [
      {
        title: `every ${showHeartbeatInterval(interval)}`,
        details: [`${formatMeasuredSeconds(time)} for ${showByteRate(traffic)}`, setting.name],
        seconds: time / 1000,
        bytesPerSecond: traffic,
        ...(caveat !== undefined && { caveat }),
        isChosen: group === chosen && verdict === 'within budget',
      },
    ];
  });
}

function caveatOf({ verdict, exceededLimits = [], isDominated }: FrontierPoint): string | undefined {
  if (verdict === 'undecided') return 'undecided';
  if (exceededLimits.length > 0) return 'over the traffic limit';
  return isDominated ? 'more traffic, no faster' : undefined;
}
