/**
 * Derives the findings of a run: the conclusions that a reader should see first, such as a failed check or
 * the best configuration. A finding is plain data, and `reports/` puts it into words. Every report reads the
 * same findings in the same order, and the first one is its headline.
 *
 * `answer.ts` supplies the finding about the best configuration, on which `decision.ts` decides.
 */

import { isLeadershipRule, isTrustRule } from '../../../base/model/rules.ts';
import { getReportedOrigin } from '../../../base/model/scenario-identity.ts';
import type { CheckResult } from '../../../base/result/checks.ts';
import type { Finding, LongerRunAction } from '../../../base/result/findings.ts';
import { decideCheckOutcome, listInvalidReasons } from '../../../base/result/outcome.ts';
import type { Figures } from '../../../base/result/row.ts';
import { isConnectionSweep } from '../../../base/result/subject.ts';
import type { Result, ScenarioResult } from '../../../base/result.ts';
import { findMax, findMin, sum } from '../../../base/stats/arrays.ts';
import { estimateTimeToDecideCheck } from '../length/scored.ts';
import { summarizeRealSystems } from '../programs/failovers.ts';
import {
  groupScenarios,
  hasPersistentSuspicion,
  isLiveRepeat,
  passesChecks,
  type ScenarioGroup,
} from '../totals/summary.ts';
import { findHeadlineAnswer } from './answer.ts';
import { decide } from './decision.ts';
import { buildIntervalFrontierFindings, sortMainSweepGroupsFirst } from './frontier-finding.ts';
import { buildLiveRepeatFindings } from './live-repeat.ts';

/** The fields of a run's result that are needed to derive its findings. */
type ScoredRun = Pick<Result, 'scenarios' | 'state' | 'answered' | 'failure' | 'inconclusive' | 'shard'>;

/** Returns the findings of a run, most important first. */
export function deriveFindings(run: ScoredRun): Finding[] {
  const { scenarios } = run;
  const groups = groupScenarios(scenarios);
  const { failed, allPassed, passedLabels } = summarizeChecks(run, groups);
  const answers = sortMainSweepGroupsFirst(groups, scenarios).flatMap((group) => concludeGroup(group, run));
  const invalid = findInvalidScenarios(scenarios);
  const persistent = buildPersistenceFindings(groups);

  // An invalid scenario becomes the headline only if the valid scenarios allow no comparison of
  // configurations.
  const hasAnswer = answers.some(({ kind }) => kind !== 'nothing to compare');
  // If the run names a best configuration, that finding comes before the finding that all checks passed.
  const hasChoice =
    answers.some(({ kind }) => kind === 'interval frontier') ||
    groups.some(isConnectionSweep) ||
    groups.some((group) => decide(group).winners.length > 0 && group.configurations.length > 1);
  const isPersistenceUrgent = shouldLeadWithPersistence(groups, passedLabels);
  const systems = scenarios
    .filter((scenario) => !isConnectionSweep({ scenarios: [scenario] }))
    .flatMap((scenario) => summarizeRealSystems(scenario, scenarios.length > 1));
  // Detection times alone would praise the configurations that pay for their speed with false positives.
  const postponed = groups.some(hasTradeOff) ? systems.filter(({ kind }) => kind === 'known to all') : [];
  const measured = systems.filter((finding) => !postponed.includes(finding));

  return [
    ...describeEarlyEnd(run),
    ...(hasAnswer ? [] : invalid),
    ...scenarios.flatMap(findDetectorErrors),
    ...(scenarios.some(failsClusterRule) ? [...failed, ...measured] : [...measured, ...failed]),
    ...(isPersistenceUrgent ? persistent : []),
    ...(hasChoice ? [...answers, ...allPassed] : [...allPassed, ...answers]),
    ...(isPersistenceUrgent ? [] : persistent),
    ...postponed,
    ...(hasAnswer ? invalid : []),
    ...(run.answered ? [{ kind: 'interrupted repetition' } as const] : []),
  ];
}

/** The times of a cluster matter less than that it stays split, or has no leader or several. */
function failsClusterRule({ checks }: ScenarioResult): boolean {
  return checks.some(
    ({ rule, verdict, level }) =>
      (isLeadershipRule(rule) || isTrustRule(rule)) && verdict === 'fail' && level === 'fail',
  );
}

// Findings about the best configuration of each group of scenarios.

/**
 * Returns the findings for one group of comparable scenarios. They name the best configuration or explain why
 * there is none, and add caveats such as a live cross-check that disagrees.
 */
function concludeGroup(group: ScenarioGroup, run: ScoredRun): Finding[] {
  let answer = findHeadlineAnswer(group);
  // If the user interrupts a real system before its first crash, the data looks as if the observers had
  // crashed too. That conclusion would be wrong, so report nothing.
  const wasInterrupted = run.state === 'interrupted' && group.cluster === 'real';
  if (wasInterrupted && answer?.kind === 'nothing to compare' && answer.reason === 'watchers crashed')
    return [];
  if (answer?.kind === 'too short to choose')
    answer = { ...answer, next: suggestNextStep(group.scenarios[0]!, run) };
  return [
    ...buildIntervalFrontierFindings(group, run.scenarios),
    ...(answer ? [answer] : []),
    ...group.scenarios.flatMap((scenario) => findSlowdownAfterOutage(scenario, group)),
    ...buildLiveRepeatFindings(group, run.scenarios),
  ];
}

/**
 * Returns what the user should do to get more data, such as simulating for longer. A shard is short by
 * design, so it only needs to be merged with the other shards.
 */
function suggestNextStep(scenario: ScenarioResult, { shard }: Pick<ScoredRun, 'shard'>): LongerRunAction {
  if (shard) return 'merge';
  return ({ recorded: 'record', real: 'observe', live: 'simulate', simulated: 'simulate' } as const)[
    getReportedOrigin(scenario)
  ];
}

// Findings about problems of the run itself: an early end, invalid scenarios and detector errors.

function describeEarlyEnd({ state, answered, failure }: ScoredRun): Finding[] {
  if (state === 'complete' || answered) return [];
  return [{ kind: state, ...(failure !== undefined && { reason: failure }) }];
}

/**
 * Returns a finding for each invalid scenario. Live cross-checks of simulated scenarios are skipped, because
 * they have a separate finding.
 */
function findInvalidScenarios(scenarios: readonly ScenarioResult[]): Finding[] {
  return scenarios
    .filter((scenario) => listInvalidReasons(scenario).length > 0 && !isLiveRepeat(scenario, scenarios))
    .map((scenario) => ({
      kind: 'invalid',
      scenario: scenario.title,
      reason: listInvalidReasons(scenario)[0]!,
    }));
}

function findDetectorErrors({ title, rows }: ScenarioResult): Finding[] {
  return rows.flatMap(({ label, error }): Finding[] =>
    error === undefined
      ? []
      : [{ kind: 'detector failed', scenario: title, candidate: label, reason: error }],
  );
}

function listLabelsThatThrew({ rows }: ScenarioResult): string[] {
  return rows.filter(({ error }) => error !== undefined).map(({ label }) => label);
}

// Findings about thresholds and expectations.

interface CheckFindings {
  /** The findings about failed and inconclusive checks. */
  readonly failed: readonly Finding[];
  /** The finding that lists the passing configurations. Empty if a check failed, or if none passed. */
  readonly allPassed: readonly Finding[];
  /** The labels of the configurations that passed all of their checks. */
  readonly passedLabels: readonly string[];
}

function summarizeChecks(run: ScoredRun, groups: readonly ScenarioGroup[]): CheckFindings {
  const checked = groups
    .flatMap((group) => group.configurations)
    .filter((configuration) => passesChecks(configuration) !== undefined);
  // A configuration can run in several groups of scenarios, such as several projects, and must pass its
  // checks in all of them.
  const checkedByLabel = Map.groupBy(checked, ({ label }) => label);
  const threw = run.scenarios.flatMap(listLabelsThatThrew);
  const passedLabels = [...checkedByLabel]
    .filter(([label, summaries]) => summaries.every(passesChecks) && !threw.includes(label))
    .map(([label]) => label);

  const failed = run.scenarios.flatMap((scenario) => findFailedChecks(scenario, run));
  // An error has kept some checks from running, and the subject may have caused it.
  if (passedLabels.length === 0 || run.state === 'failed') return { failed, allPassed: [], passedLabels };
  if (failed.length === 0) {
    const finding: Finding = {
      kind: 'passed all checks',
      candidates: passedLabels,
      checked: checkedByLabel.size,
    };
    return { failed, allPassed: [finding], passedLabels };
  }
  // The first finding about a failed check also lists the configurations that passed, because the reader
  // needs to know both.
  const withPassed = failed.map((finding, i) => (i === 0 ? { ...finding, passed: passedLabels } : finding));
  return { failed: withPassed, allPassed: [], passedLabels };
}

/**
 * Reports the checks of a scenario that fail the run, with inconclusive ones last. Configurations that fail
 * the same condition in the same way share a finding.
 */
function findFailedChecks(scenario: ScenarioResult, run: ScoredRun): Finding[] {
  // A detector that threw fails every check, but `findDetectorErrors` already reports the cause.
  const threw = listLabelsThatThrew(scenario);
  const failed = scenario.checks.filter(
    (check) =>
      check.verdict !== 'invalid' &&
      decideCheckOutcome(check, run) === 'failed' &&
      !threw.includes(check.row),
  );
  return describeConditions(failed, scenario, run);
}

/**
 * Reports the thresholds and expectations that are inconclusive without failing the run. They are not stored as
 * findings, where the kind `inconclusive check` means that the run failed.
 */
export function findToleratedInconclusiveChecks(
  run: Pick<Result, 'scenarios' | 'findings' | 'shard'>,
): Finding[] {
  // A shard gets no such findings, because a part of a run is inconclusive by design.
  if (run.shard) return [];
  const isStored = ({ condition }: CheckResult): boolean =>
    run.findings.some((finding) => finding.kind === 'inconclusive check' && finding.condition === condition);
  return run.scenarios
    .filter(({ state }) => state === 'complete')
    .flatMap((scenario) => {
      const checks = scenario.checks.filter(
        (check) => check.verdict === 'inconclusive' && check.rule === undefined && !isStored(check),
      );
      return describeConditions(checks, scenario, run);
    });
}

function describeConditions(
  failed: readonly CheckResult[],
  scenario: ScenarioResult,
  run: Pick<ScoredRun, 'shard'>,
): Finding[] {
  const byFailure = Map.groupBy(
    failed,
    (check) => `${conditionKey(check)} ${check.verdict} ${check.undecidable} ${check.endless}`,
  );
  return [...byFailure.values()]
    .map((checks) => describeFailedCondition(checks, scenario, run))
    .sort((a, b) => Number(a.kind === 'inconclusive check') - Number(b.kind === 'inconclusive check'));
}

function conditionKey({ condition, phase, where }: CheckResult): string {
  return JSON.stringify([condition, phase, where]);
}

function describeFailedCondition(
  checks: readonly CheckResult[],
  scenario: ScenarioResult,
  run: Pick<ScoredRun, 'shard'>,
): Finding {
  const first = checks[0]!;
  const times = checks.flatMap((check) => estimateTimeToDecideCheck(check, scenario) ?? []);
  return {
    kind: first.verdict === 'inconclusive' ? 'inconclusive check' : 'failed check',
    scenario: scenario.title,
    condition: first.condition,
    where: first.where,
    candidates: checks.map(({ row }) => row),
    checked: scenario.checks.filter((check) => conditionKey(check) === conditionKey(first)).length,
    reason: first.why,
    ...(first.likely !== undefined && { cause: first.likely }),
    ...(first.undecidable && { undecidable: true }),
    ...(first.endless && { endless: true }),
    ...(times.length > 0 && { observe: findMax(times), next: suggestNextStep(scenario, run) }),
  };
}

// Findings about live peers that stayed suspected for longer than the allowance.

/** Combines the persistent suspicions of all configurations, except models, into at most one finding. */
function buildPersistenceFindings(groups: readonly ScenarioGroup[]): Finding[] {
  const longestFirst = groups
    .flatMap((group) => group.configurations.flatMap(({ rows }) => rows))
    .flatMap(({ row: { label, persistent, modelOf }, scenario }) =>
      persistent && modelOf === undefined ? [{ ...persistent, label, title: scenario.title }] : [],
    )
    .sort((a, b) => b.longest - a.longest);
  if (longestFirst.length === 0) return [];
  return [
    {
      kind: 'persistent suspicion',
      scenarios: [...new Set(longestFirst.map(({ title }) => title))],
      candidates: [...new Set(longestFirst.map(({ label }) => label))],
      count: sum(longestFirst.map(({ count }) => count)),
      endless: sum(longestFirst.map(({ endless }) => endless)),
      longest: longestFirst[0]!.longest,
    },
  ];
}

/**
 * Returns whether the report should mention persistent suspicions before it names the best configuration. It
 * should if every configuration has them. It also should if a configuration has them but passed its checks,
 * because that configuration would look like a success.
 */
function shouldLeadWithPersistence(
  groups: readonly ScenarioGroup[],
  passedLabels: readonly string[],
): boolean {
  const choosable = groups
    .flatMap((group) => group.configurations)
    .filter(({ modelOf }) => modelOf === undefined);
  const affected = choosable.filter(hasPersistentSuspicion);
  return affected.length === choosable.length || affected.some(({ label }) => passedLabels.includes(label));
}

/** Returns whether a group compares several configurations, of which at least one had a false positive. */
function hasTradeOff({ configurations }: ScenarioGroup): boolean {
  const choosable = configurations.filter(({ modelOf }) => modelOf === undefined);
  return choosable.length > 1 && choosable.some(({ falsePositives }) => falsePositives > 0);
}

// Findings about detectors that became slow after a network outage.

/**
 * If the median detection time grows by more than this factor from the first phase to the last, the report
 * says that the detector learned an outage as a normal gap. The factor is a judgement call: a lower one
 * reports smaller slowdowns too.
 */
const OUTAGE_SLOWDOWN_FACTOR = 5;

/**
 * Returns whether a configuration detects crashes over 5 times more slowly in a scenario's last phase than in
 * its first, by the median. Also true if it detected too few crashes in the last phase to have a median.
 */
export function hasDetectionSlowedDown({ phases }: Pick<Figures, 'phases'>): boolean {
  const first = phases[0]?.typical;
  const last = phases.at(-1)?.typical;
  if (phases.length < 2 || first === undefined || first === null) return false;
  return last === null || last! > OUTAGE_SLOWDOWN_FACTOR * first;
}

/**
 * Reports the configurations that detected crashes much more slowly at the end of a scenario than at its
 * start.
 */
function findSlowdownAfterOutage({ id, title, links }: ScenarioResult, group: ScenarioGroup): Finding[] {
  const slowed = group.configurations.flatMap(({ label, byScenario }) => {
    const figures = byScenario.get(id);
    return figures && hasDetectionSlowedDown(figures) ? [{ label, phases: figures.phases }] : [];
  });
  if (slowed.length === 0) return [];
  const partitionLengths = links.flatMap(({ truth }) =>
    truth.filter(({ state }) => state === 'cut').map(({ from, until }) => until - from),
  );
  const before = slowed.map(({ phases }) => phases[0]!.typical!);
  const after = slowed.map(({ phases }) => phases.at(-1)!.typical);
  const knownAfter = after.filter((time) => time !== null);
  return [
    {
      kind: 'slow after an outage',
      scenario: title,
      candidates: slowed.map(({ label }) => label),
      before: [findMin(before), findMax(before)],
      after: [
        knownAfter.length > 0 ? findMin(knownAfter) : null,
        knownAfter.length === after.length ? findMax(knownAfter) : null,
      ],
      ...(partitionLengths.length > 0 && { outage: findMax(partitionLengths) }),
    },
  ];
}
