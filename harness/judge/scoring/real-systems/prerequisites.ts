/** Finds the results in the suites `connection` and `cluster` that follow from the failure of a more basic scenario. */
import { isInvariant } from '../../../base/model.ts';
import type { CheckResult } from '../../../base/result/checks.ts';
import type { ScenarioResult } from '../../../base/result.ts';

/** The scenarios that add something to `silent`, and expect the same detection. */
const BASED_ON_SILENT = ['silent-sending', 'silent-receiving', 'frozen', 'sleep', 'clock-back', 'reconnect'];

/** The scenarios that assume a connection which stays up without a fault. */
const BASED_ON_IDLE = [
  'silent',
  ...BASED_ON_SILENT,
  'only-sends',
  'only-receives',
  'jitter',
  'slow-upload',
  'slow-download',
  'short-stall',
  'client-stall',
  'server-stall',
  'clock-forward',
  'hidden',
  'hidden-sending',
  'page-freeze',
  'offline',
  'reset-mid-ping',
  'server-restart',
  'deployment',
  'long-outage',
  'two-hour-outage',
  'no-answer',
  'slow-handshake',
  'reset-backlog',
  'accept-and-close',
  'nat',
  'idle-timeout',
  'fifty-reconnects',
  'many-clients',
  'handshake-steps',
  'heartbeat-steps',
  'reconnect-steps',
  'call-steps',
  'call-after-outage',
  'page-event-steps',
  'day',
];

/** The scenario of the suite `cluster` that has no fault. */
const CLUSTER_IDLE = 'cluster-idle';

/** Returns the name of the scenario without faults on which a scenario builds, if there is one. */
function findIdleName({ name, isTimedForCluster }: ScenarioResult): string | undefined {
  if (isTimedForCluster) return name === CLUSTER_IDLE ? undefined : CLUSTER_IDLE;
  return BASED_ON_IDLE.includes(name) ? 'idle' : undefined;
}

/** Returns the run without faults in which all configurations of a scenario failed, if there is one. */
function findFailedIdle(
  scenario: ScenarioResult,
  scenarios: readonly ScenarioResult[],
): ScenarioResult | undefined {
  const name = findIdleName(scenario);
  if (name === undefined) return undefined;
  const rows = scenario.rows.filter(({ modelOf }) => modelOf === undefined);
  return listSiblingsNamed(name, scenario, scenarios).find((idle) =>
    rows.every(({ label }) => listViolations(idle).some(({ row }) => row === label)),
  );
}

/** Makes the checks of each scenario inconclusive that passed although the one without faults failed. */
export function voidDependentPasses(scenarios: readonly ScenarioResult[]): ScenarioResult[] {
  return scenarios.map((scenario) => {
    const idle = findFailedIdle(scenario, scenarios);
    if (!idle || scenario.checks.some(({ verdict }) => verdict !== 'pass')) return scenario;
    const why = `a pass proves nothing while ${idle.title} fails`;
    const checks = scenario.checks.map(
      (check): CheckResult => ({ ...check, verdict: 'inconclusive', why, moreObservedTime: null }),
    );
    return { ...scenario, checks };
  });
}

/** Whether a scenario has passed, but a run without faults that has not ended can still void the pass. */
export function awaitsPrerequisite(
  scenario: ScenarioResult,
  unfinished: readonly Pick<ScenarioResult, 'name' | 'project'>[],
): boolean {
  const { project, checks, invalid } = scenario;
  const hasPassed = invalid.length === 0 && checks.every(({ verdict }) => verdict === 'pass');
  const idleName = findIdleName(scenario);
  return hasPassed && unfinished.some((other) => other.name === idleName && other.project === project);
}

/** Returns the more basic scenario whose failure explains that of a scenario, if there is one. */
export function findFailedPrerequisite(
  scenario: ScenarioResult,
  scenarios: readonly ScenarioResult[],
): ScenarioResult | undefined {
  if (listViolations(scenario).length === 0) return undefined;
  return findFailedIdle(scenario, scenarios) ?? findFailedSilent(scenario, scenarios);
}

/** Replaces the hint of each scenario whose failure has another cause, because it would mislead. */
export function redirectHints(scenarios: readonly ScenarioResult[]): ScenarioResult[] {
  return scenarios.map((scenario) => {
    if (scenario.hint === undefined || listViolations(scenario).length === 0) return scenario;
    const cause = findFailedPrerequisite(scenario, scenarios);
    if (cause) return { ...scenario, hint: `Fix ${cause.title} first.` };
    if (!listViolations(scenario).every(({ violation }) => violation?.cause === 'unmatched-down'))
      return scenario;
    return { ...scenario, hint: 'Does down() get the same value as up(), such as the socket?' };
  });
}

/** Returns the run of `silent` that explains every violation of a scenario, if there is one. */
function findFailedSilent(
  scenario: ScenarioResult,
  scenarios: readonly ScenarioResult[],
): ScenarioResult | undefined {
  if (!BASED_ON_SILENT.includes(scenario.name)) return undefined;
  return listSiblingsNamed('silent', scenario, scenarios).find((silent) =>
    listViolations(scenario).every((check) => listViolations(silent).some((cause) => explains(cause, check))),
  );
}

/** A missed detection explains another one of the same configuration, unless that one is more severe. */
function explains(cause: CheckResult, check: CheckResult): boolean {
  const isDetection = ({ violation }: CheckResult): boolean => violation?.expected === 'suspect';
  const isSevere = ({ level, known }: CheckResult): boolean => level === 'fail' || known === true;
  if (cause.row !== check.row || !isDetection(cause) || !isDetection(check)) return false;
  return isSevere(cause) || !isSevere(check);
}

/** Lists the scenarios with a name that are in the same project and directory as `sibling`. */
function listSiblingsNamed(
  name: string,
  sibling: ScenarioResult,
  scenarios: readonly ScenarioResult[],
): ScenarioResult[] {
  const folderOf = ({ file }: ScenarioResult): string => file.replace(/[^/\\]*$/, '');
  return scenarios.filter(
    (other) =>
      other.name === name &&
      other.cluster === 'real' &&
      other.virtualTime === sibling.virtualTime &&
      other.project === sibling.project &&
      folderOf(other) === folderOf(sibling),
  );
}

/**
 * Lists the violated checks of the scenario file. A threshold of the config file says nothing about a cause,
 * and neither does a rule that holds in every scenario, except in one for clusters, whose checks are rules.
 */
function listViolations({ checks, isTimedForCluster }: ScenarioResult): CheckResult[] {
  return checks.filter(
    ({ verdict, shared, rule }) => verdict === 'fail' && (isTimedForCluster || !isInvariant(rule)) && !shared,
  );
}
