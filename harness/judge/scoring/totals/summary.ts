/**
 * Summarises each configuration over all scenarios of a run. Findings and reports are all built from these
 * summaries, so that they cannot contradict each other.
 *
 * Only scenarios that ran under the same conditions can be added up, so a run is first divided into groups.
 * Within a group, each configuration gets its totals, any flaw that bars it from being the best, and its
 * place on or off the Pareto front. `choice.ts` then chooses among the configurations without a flaw.
 */
import { findFittedSetting, findWrittenLabel, isDefaultsRow, isRankedRow } from '../../../base/fit.ts';
import type { HeartbeatOrigin, Ms } from '../../../base/model/cluster.ts';
import { getReportedOrigin, type ScenarioIdentity } from '../../../base/model/scenario-identity.ts';
import type { CheckResult } from '../../../base/result/checks.ts';
import type { ConfigurationFlaw } from '../../../base/result/findings.ts';
import type { Figures, Row } from '../../../base/result/row.ts';
import { countUntimedCrashes } from '../../../base/result/row.ts';
import { isConnectionSweep } from '../../../base/result/subject.ts';
import type { ScenarioResult } from '../../../base/result.ts';
import { sumBy } from '../../../base/stats/arrays.ts';
import { memoizeWeak } from '../../../base/stats/memoize.ts';
import type { RateScale } from '../../../base/util/rate.ts';
import { HOUR } from '../../../base/util/units.ts';
import { withBudgetDecidingRate } from '../calculation/verdicts.ts';
import { timeBySilentFailures } from '../programs/silent-failures.ts';
import { resolveFalsePositiveBudget } from './budget.ts';
import { poolFigures, poolTraffic } from './figures.ts';
import { LINKS_OVER_BUDGET_WARNING } from './link-groups.ts';
import { isTimedByPartitions, timeByPartitions } from './partition-detection.ts';
import { resolveRateUnit } from './rate-unit.ts';
import { haveRowsOwnHeartbeats } from './row-pattern.ts';
import { abbreviateLabels } from './short-names.ts';
import { SHORT_TRIAL_WARNING } from './short-trials.ts';

/** Valid scenarios that can be added up, because they share a project, a cluster and a heartbeat interval. */
export interface ScenarioGroup {
  /** The name that tells the group apart from others. Undefined if the run has only one group. */
  readonly title: string | undefined;
  /** What `title` is made of. */
  readonly titleParts?: GroupTitleParts;
  readonly cluster: HeartbeatOrigin;
  readonly scenarios: readonly ScenarioResult[];
  readonly configurations: readonly ConfigurationSummary[];
  /** The time for which live peers were observed, summed over all links and scenarios. */
  readonly observedTime: Ms;
  /** The unit in which reports show the group's false-positive rates. */
  readonly rateUnit: RateScale;
  /**
   * The results of the valid, complete reruns of these scenarios on real processes. Absent if there are none.
   */
  readonly repeated?: Omit<ScenarioGroup, 'title' | 'repeated'>;
}

interface GroupTitleParts {
  /** The project, or else the kind of cluster. */
  readonly name: string;
  /** Set if another group differs only in the interval. A protocol or a model can override the scenario's. */
  readonly interval?: { readonly label: 'every' | 'scenario interval'; readonly value: Ms };
}

/** The results of one configuration in one scenario, together with that scenario. */
export interface RowInScenario {
  readonly row: Row;
  readonly scenario: ScenarioResult;
}

/**
 * The results of one configuration, added up over the scenarios of a group. In a sweep of connection systems,
 * the crashes are silent failures (see `silent-failures.ts`). They can also be partitions (see
 * `partition-detection.ts`).
 */
export interface ConfigurationSummary extends Figures {
  /** The configuration's row in each scenario, in the order of the scenarios. */
  readonly rows: readonly RowInScenario[];
  /** The full label that tables show, as in `fixed timeout=1s`. */
  readonly label: string;
  /** A short name that is unique within the group, as in `fixed 1s`. */
  readonly name: string;
  readonly detector: string;
  readonly params: Row['params'];
  /** The detector's display name. */
  readonly title: string;
  /** The configuration's detection times and false positives in each scenario, by scenario ID. */
  readonly byScenario: ReadonlyMap<string, Figures>;
  /** For the model of a real system: the label of that system's row. A model is never chosen. */
  readonly modelOf?: string;
  /** The `interval` of the configuration's rows, if they have one. */
  readonly interval?: Ms;
  /** True if the configuration ran in every scenario, and trusted live peers most of the time in each. */
  readonly isComparable: boolean;
  readonly flaw?: ConfigurationFlaw;
  /** True if the configuration is on the Pareto front. */
  readonly isParetoOptimal: boolean;
  /** The `rateUnit` of the configuration's group. */
  readonly rateUnit: RateScale;
}

// The functions below divide a run into groups of scenarios whose results can be added up.

/** Divides the valid scenarios of a run into groups, and summarises each. The result is cached per array. */
export const groupScenarios = memoizeWeak(
  (scenarios: readonly ScenarioResult[]): readonly ScenarioGroup[] => {
    // The faults of situations would drown the rates of the user's own network.
    const hasOthers = scenarios.some(({ isSituation }) => !isSituation);
    const valid = scenarios.filter(
      ({ invalid, isSituation }) => invalid.length === 0 && !(isSituation && hasOthers),
    );
    const liveRepeats = valid.filter((scenario) => isLiveRepeat(scenario, scenarios));
    const primary = valid.filter((scenario) => !liveRepeats.includes(scenario));
    const byConditions = Map.groupBy(primary, ({ project, cluster, virtualTime, interval }) =>
      JSON.stringify([project, cluster, virtualTime, interval]),
    );
    return [...byConditions.values()].map((members) => {
      const repeats = liveRepeats.filter(
        (repeat) =>
          !isSimulatedShortForm(repeat) && repeat.state === 'complete' && isLiveRepeat(repeat, members),
      );
      const titleParts = byConditions.size > 1 ? findTitleParts(members, primary) : undefined;
      return {
        title: titleParts && formatGroupTitle(titleParts, (interval) => `${interval} ms`),
        ...(titleParts && { titleParts }),
        ...summarizeScenarios(members),
        ...(repeats.length > 0 && { repeated: summarizeScenarios(repeats) }),
      };
    });
  },
);

/** Returns a title such as `nightly, every 50 ms`. Stored findings refer to a group by its title in ms. */
export function formatGroupTitle(
  { name, interval }: GroupTitleParts,
  formatInterval: (interval: Ms) => string,
): string {
  return interval ? `${name}, ${interval.label} ${formatInterval(interval.value)}` : name;
}

function findTitleParts(
  members: readonly ScenarioResult[],
  primary: readonly ScenarioResult[],
): GroupTitleParts {
  const { project, cluster, interval } = members[0]!;
  const hasOtherIntervals = primary.some(
    (other) => other.project === project && other.cluster === cluster && other.interval !== interval,
  );
  const name = project ?? getReportedOrigin(members[0]!);
  if (!hasOtherIntervals) return { name };
  const isOverridden = members.some(
    (member) => member.pattern.includes('interval=') || haveRowsOwnHeartbeats(member),
  );
  return { name, interval: { label: isOverridden ? 'scenario interval' : 'every', value: interval } };
}

function summarizeScenarios(scenarios: readonly ScenarioResult[]): Omit<ScenarioGroup, 'title' | 'repeated'> {
  return {
    cluster: scenarios[0]!.cluster,
    scenarios,
    configurations: summarizeConfigurations(scenarios, isRankedRow),
    observedTime: sumBy(scenarios, getScenarioObservedTime),
    rateUnit: resolveRateUnit({ scenarios }),
  };
}

/**
 * Returns whether a scenario reruns one of the valid simulated `scenarios` on real processes, as a
 * cross-check.
 */
export function isLiveRepeat({ repeats }: ScenarioResult, scenarios: readonly ScenarioResult[]): boolean {
  return repeats !== undefined && scenarios.some(({ id, invalid }) => id === repeats && invalid.length === 0);
}

/** Whether a scenario is only the simulation with which a shorter live scenario of a suite is compared. */
export function isSimulatedShortForm({ repeats, cluster }: ScenarioIdentity): boolean {
  return repeats !== undefined && cluster === 'simulated';
}

/**
 * Returns whether a scenario only cross-checks a simulation on real processes, and has no thresholds or
 * expectations. The run does not fail if such a scenario is invalid.
 */
export function isOptionalLiveRepeat(
  scenario: ScenarioResult,
  scenarios: readonly ScenarioResult[],
): boolean {
  return scenario.checks.length === 0 && isLiveRepeat(scenario, scenarios);
}

/**
 * Returns the time for which live peers were observed in a scenario. The value is taken from an ordinary row:
 * a row whose detector threw has no observed time, and a row with a persistent suspicion can have extra time.
 */
export function getScenarioObservedTime({ rows }: ScenarioResult): Ms {
  const working = rows.filter(({ error }) => error === undefined);
  return (working.find(({ persistent }) => !persistent) ?? working[0])?.figures.observedTime ?? 0;
}

/**
 * For a run that compares cluster sizes, returns the ID of one scenario for each size, smallest first. The
 * list is empty unless the scenarios run protocols at several sizes, with the same heartbeats and phases.
 */
export function listClusterSizes({
  scenarios,
}: ScenarioGroup): { readonly nodes: number; readonly id: string }[] {
  const variants = new Set(scenarios.map(({ content: { heartbeat, phases } }) => `${heartbeat} ${phases}`));
  if (variants.size > 1) return [];
  const idBySize = new Map(scenarios.flatMap(({ id, nodes }) => (nodes === undefined ? [] : [[nodes, id]])));
  if (idBySize.size < 2) return [];
  return [...idBySize].map(([nodes, id]) => ({ nodes, id })).sort((a, b) => a.nodes - b.nodes);
}

// The functions below add up each configuration's results over the scenarios of a group.

/** Summarises the settings that the user's modules had before a fit. They are not among the `configurations`. */
export function summarizeDefaults({ scenarios }: ScenarioGroup): ConfigurationSummary[] {
  return summarizeConfigurations(scenarios, isDefaultsRow);
}

/** Lists the settings that the user's modules have today, as far as the run tried them. */
export function listCurrentSettings(group: ScenarioGroup): ConfigurationSummary[] {
  const unfitted = summarizeDefaults(group).map((before) => ({
    ...before,
    name: `${before.detector} defaults`,
  }));
  return [...group.configurations.filter(({ rows }) => rows[0]!.row.hasDefaults), ...unfitted];
}

/** In a sweep, the user's setting is the current one only at the interval that the scenario was written for. */
export function isAtWrittenInterval({ rows }: ConfigurationSummary): boolean {
  const { sweep, interval } = rows[0]!.scenario;
  return !sweep || sweep.written === interval;
}

function summarizeConfigurations(
  scenarios: readonly ScenarioResult[],
  isIncluded: (scenario: ScenarioResult, label: string) => boolean,
): ConfigurationSummary[] {
  const isSweep = isConnectionSweep({ scenarios });
  const timeRow = isSweep
    ? timeBySilentFailures
    : isTimedByPartitions({ scenarios })
      ? timeByPartitions
      : (row: Row) => row;
  const budget = resolveFalsePositiveBudget({ scenarios });
  const scoredRows = scenarios.flatMap((scenario) =>
    scenario.rows
      .filter(({ label }) => isIncluded(scenario, label))
      .filter((row) => row.error === undefined && (hasData(row) || hasFailedCheck({ row, scenario })))
      .map(
        (row): RowInScenario => ({
          row: withBudgetDecidingRate(timeRow(row, scenario), scenario, budget),
          scenario,
        }),
      ),
  );
  // A scenario that had not begun when the run was stopped has no data, and does not count.
  const scenarioCount = new Set(selectComparedRows(scoredRows).map(({ scenario }) => scenario)).size;
  const rowsByConfiguration = [...Map.groupBy(scoredRows, ({ row }) => row.label).values()];
  // A fitted configuration stands for its detector, so its name leaves out the fitted values.
  const names = abbreviateLabels(
    rowsByConfiguration.map(([first]) => ({
      ...first!.row,
      label: findWrittenLabel(first!.scenario, first!.row.label),
    })),
  );
  const summaries = rowsByConfiguration.map((rows, i) => ({
    ...summarizeRows(rows, names[i]!, scenarioCount),
    rateUnit: resolveRateUnit({ scenarios }),
    ...(isSweep && poolConnectedTraffic(rows)),
  }));
  const paretoFront = new Set(findParetoFront(summaries));
  return summaries.map((summary) => ({ ...summary, isParetoOptimal: paretoFront.has(summary) }));
}

/** A scenario that some systems skipped can fail the others, but its figures would skew their comparison. */
export function selectComparedRows(rows: readonly RowInScenario[]): readonly RowInScenario[] {
  const shared = rows.filter(({ scenario }) => !scenario.skippedRows);
  return shared.length > 0 ? shared : rows;
}

/** Adds up the rows of one configuration. */
function summarizeRows(
  rows: readonly RowInScenario[],
  name: string,
  scenarioCount: number,
): Omit<ConfigurationSummary, 'isParetoOptimal' | 'rateUnit'> {
  const first = rows[0]!.row;
  const { label, detector, title, modelOf, interval } = first;
  const compared = selectComparedRows(rows).map(({ row }) => row);
  const figures = compared.length === 1 ? { ...compared[0]!.figures, phases: [] } : poolFigures(compared);
  const flaw = findFlaw(rows);
  return {
    label,
    name,
    detector,
    params: rows[0]!.row.params,
    title,
    rows,
    byScenario: new Map(rows.map(({ row, scenario }) => [scenario.id, row.figures])),
    isComparable: compared.length === scenarioCount && compared.every(mostlyTrustsLivePeers),
    ...figures,
    ...(flaw && { flaw }),
    ...(modelOf !== undefined && { modelOf }),
    ...(interval !== undefined && { interval }),
  };
}

/** Leaves out the scenarios with long partitions, whose traffic is that of attempts to reconnect. */
function poolConnectedTraffic(rows: readonly RowInScenario[]): Pick<Figures, 'traffic'> {
  const connected = selectComparedRows(rows).filter(({ row }) => !row.partitionTimes);
  const traffic = poolTraffic(connected.map(({ row }) => row.figures.traffic));
  return traffic ? { traffic } : {};
}

/** Less observed time than this is only the delay with which a partition began. A judgement call. */
const MIN_OBSERVED_TIME_MS: Ms = 1000;

/** Whether a sweep of connection systems ran only scenarios such as `silent`, which is one long partition. */
export function lacksLivePeers(group: Pick<ScenarioGroup, 'scenarios' | 'configurations'>): boolean {
  return (
    isConnectionSweep(group) &&
    group.configurations.every(
      ({ observedTime, falsePositives }) => falsePositives === 0 && observedTime < MIN_OBSERVED_TIME_MS,
    )
  );
}

/** Whether a row has any data. Each protocol has its own trials, and a shard may have run none of them. */
function hasData({ figures: { crashes, observedTime }, partitionTimes, leadership }: Row): boolean {
  if (leadership?.lacksSuspicions) return true;
  return crashes > 0 || observedTime > 0 || partitionTimes !== undefined;
}

/** A client that never comes back is not observed, so its row fails without any data. */
function hasFailedCheck(row: RowInScenario): boolean {
  return getRowChecks(row).some(({ verdict }) => verdict === 'fail');
}

/**
 * Whether a row trusted live, reachable peers more than half of the time. A configuration that always
 * suspects every peer would otherwise win, because it "detects" each crash at once.
 */
function mostlyTrustsLivePeers({ metrics }: Row): boolean {
  const { query_accuracy: overall, query_accuracy_reachable: whileReachable } = metrics;
  return (whileReachable?.value ?? overall?.value ?? 1) > 0.5;
}

// The functions below find the problems that prevent a configuration from being chosen as the best.

function findFlaw(rows: readonly RowInScenario[]): ConfigurationSummary['flaw'] {
  const violated = rows.flatMap(getRowChecks).filter(({ verdict }) => verdict === 'fail');
  if (violated.length > 0)
    return violated.every(({ level }) => level === 'warn') ? 'got a warning' : 'failed a check';
  if (rows.some(({ row }) => row.scaled?.metOtherFaults)) return 'scaled model';
  // A suspicion that never ends makes a configuration look good: it counts as only one false positive, and
  // every later crash is detected instantly.
  if (hasPersistentSuspicion({ rows })) return 'persistent suspicion';
  if (breaksOnMilderNetwork(rows)) return 'breaks on a milder network';
  if (rows.some(hasLinksOverBudget)) return 'links over budget';
  if (rows.some(hasTooShortTrials) && !rows.some(isOverBudget)) return 'trials too short';
  if (rows.some(lacksWantedPause)) return 'short tolerated pause';
  return rows.some(isOnCliff) ? 'on a cliff' : undefined;
}

/**
 * Whether a setting exceeds the budget on the held-out trials of a milder variant, but not in the scenarios
 * themselves.
 */
function breaksOnMilderNetwork(rows: readonly RowInScenario[]): boolean {
  const isRefuted = ({ row, scenario }: RowInScenario): boolean =>
    findFittedSetting(scenario, row.label)?.heldOut?.some(({ isOverBudget }) => isOverBudget) ?? false;
  const isOverAnyway = ({ row, scenario }: RowInScenario): boolean =>
    (row.figures.perHour.low ?? 0) > (scenario.fit?.budget ?? Infinity);
  return rows.some(isRefuted) && !rows.some(isOverAnyway);
}

/**
 * Whether slightly different deadlines would change a row's false positives several-fold (see `false-positive-cliff.ts`).
 */
function isOnCliff({ row, scenario }: RowInScenario): boolean {
  return scenario.warnings.some(({ id, candidate }) => id === 'cliff' && candidate === row.label);
}

function lacksWantedPause({ row, scenario: { minToleratedPause } }: RowInScenario): boolean {
  const pause = row.figures.toleratedPause;
  return minToleratedPause !== undefined && !(pause?.isSettled && pause.time >= minToleratedPause);
}

function hasLinksOverBudget({ row, scenario }: RowInScenario): boolean {
  return scenario.warnings.some(
    ({ id, candidate }) => id === LINKS_OVER_BUDGET_WARNING && candidate === row.label,
  );
}

function hasTooShortTrials({ row, scenario }: RowInScenario): boolean {
  return scenario.warnings.some(({ id, candidate }) => id === SHORT_TRIAL_WARNING && candidate === row.label);
}

function isOverBudget({ row, scenario }: RowInScenario): boolean {
  return (row.figures.perHour.low ?? 0) > resolveFalsePositiveBudget({ scenarios: [scenario] });
}

/** Whether a configuration kept suspecting a recovered peer beyond its allowance, in any scenario. */
export function hasPersistentSuspicion({ rows }: Pick<ConfigurationSummary, 'rows'>): boolean {
  return rows.some(({ row }) => row.persistent !== undefined);
}

/** Returns the checks of a scenario that apply to one of its rows. */
export function getRowChecks({ row, scenario }: RowInScenario): CheckResult[] {
  return scenario.checks.filter((check) => check.row === row.label);
}

export function violatesCheck({ flaw }: Pick<ConfigurationSummary, 'flaw'>): boolean {
  return flaw === 'failed a check' || flaw === 'got a warning';
}

/** Whether a configuration passed all of its checks; undefined if no check applies to it. */
export function passesChecks({ rows }: Pick<ConfigurationSummary, 'rows'>): boolean | undefined {
  const checks = rows.flatMap(getRowChecks);
  return checks.length > 0 ? checks.every(({ verdict }) => verdict === 'pass') : undefined;
}

// The functions below find the Pareto-optimal configurations.

type Costs = Pick<
  ConfigurationSummary,
  'unnoticed' | 'completed' | 'mean' | 'falsePositives' | 'cluster' | 'interval'
> &
  Partial<Pick<Figures, 'perHour' | 'observedTime'>>;

/**
 * Returns the Pareto-optimal configurations, judged by missed crashes, mean detection time, false positives
 * and traffic. Models of real systems are excluded. So are configurations that are ruled out, for
 * example by a failed check, or that lack results in some scenario.
 */
export function findParetoFront<
  T extends Costs & Pick<ConfigurationSummary, 'isComparable' | 'flaw' | 'modelOf'>,
>(configurations: readonly T[]): T[] {
  const eligible = configurations.filter(
    ({ isComparable, flaw, modelOf }) => isComparable && !flaw && modelOf === undefined,
  );
  return eligible.filter((configuration) => !eligible.some((rival) => dominates(rival, configuration)));
}

/** Whether `a` is at least as good as `b` in every cost, and better in at least one. */
export function dominates(a: Costs, b: Costs): boolean {
  const costsA = listCosts(a);
  const costsB = listCosts(b);
  return costsA.every((cost, i) => cost <= costsB[i]!) && costsA.some((cost, i) => cost < costsB[i]!);
}

function listCosts(costs: Costs): number[] {
  const { mean, falsePositives, cluster, interval, perHour, observedTime = 0 } = costs;
  const heartbeatRate = interval === undefined ? 0 : 1 / interval;
  return [
    countUntimedCrashes(costs),
    mean ?? Number.POSITIVE_INFINITY,
    perHour?.isCalculated ? (perHour.value! * observedTime) / HOUR : falsePositives,
    cluster?.traffic ?? heartbeatRate,
  ];
}
