/** Gives each scenario one verdict, for runs that test a single system like a test suite. */
import type { CheckResult } from '../../harness/base/result/checks.ts';
import { isSplitBrain } from '../../harness/base/result/harm.ts';
import { decideCheckOutcome, type OutcomePolicy } from '../../harness/base/result/outcome.ts';
import { isConnectionRun } from '../../harness/base/result/subject.ts';
import type { Result, ScenarioResult } from '../../harness/base/result.ts';
import { pluralize } from '../../harness/base/util/text.ts';
import { groupScenarios } from '../../harness/judge/scoring/totals/summary.ts';
import type { DisplayedVerdict } from '../model.ts';
import { describeGuessedHub } from '../programs/guessed-hub.ts';
import { describeScenarioLosses } from '../programs/system-losses.ts';
import { isSingleClusterRun, isSingleDetectorTest } from '../sections/run-kind.ts';
import { formatAbbreviatedList } from '../wording/text.ts';
import { listFailuresOfScenario } from './explained.ts';
import { findKnownFailure } from './known-failures.ts';
import { countSkips } from './skipped.ts';

/** The verdicts from worst to best, each with the words that count it. */
const COUNTED_AS = {
  FAIL: 'failed',
  INVALID: 'invalid',
  INCONCLUSIVE: 'inconclusive',
  KNOWN: 'known to fail',
  WARNING: 'warned',
  PASS: 'passed',
  UNFINISHED: 'unfinished',
} as const;

export const VERDICT_TONES = {
  FAIL: 'fail',
  INVALID: 'invalid',
  INCONCLUSIVE: 'inconclusive',
  KNOWN: 'warning',
  WARNING: 'warning',
  PASS: 'pass',
  UNFINISHED: 'inconclusive',
} as const;

const VERDICT_ORDER = Object.keys(COUNTED_AS) as ScenarioVerdict['verdict'][];

export interface ScenarioVerdict {
  readonly scenario: ScenarioResult;
  readonly verdict: keyof typeof COUNTED_AS;
  /** The check that decides the verdict. Absent if no check was violated or undecided. */
  readonly check?: CheckResult;
  /** Says how many acknowledged writes were lost. Absent if none was. */
  readonly loss?: string;
  /** Says what flatline had to guess. Set only if the scenario would otherwise have passed. */
  readonly guess?: string;
}

/**
 * Whether a run only asks which scenarios a system passes. It tests a connection system, or has several
 * scenarios with hints. Each scenario has checks, and there is nothing to compare, such as a second
 * configuration, a model or write downtime. The scenarios that are made for clusters, or timed for a
 * detector, always give verdicts.
 */
export function isPassFailRun({ state, shard, scenarios }: Result): boolean {
  if (state === 'failed' || shard || (state === 'interrupted' && scenarios.length < 2)) return false;
  if (isSingleClusterRun({ scenarios }) || isSingleDetectorTest({ scenarios })) return true;
  const isSuite = scenarios.length > 1 && scenarios.some(({ hint }) => hint !== undefined);
  if (!isSuite && !scenarios.some(isConnectionRun)) return false;
  const hasChecks = (scenario: ScenarioResult): boolean =>
    scenario.checks.length > 0 ||
    scenario.state === 'interrupted' ||
    (scenario.hint !== undefined && isConnectionRun(scenario) && scenario.isBuiltIn === true);
  if (!scenarios.every((scenario) => scenario.cluster === 'real' && hasChecks(scenario))) return false;
  const labels = new Set(scenarios.flatMap(({ rows }) => rows.map(({ label }) => label)));
  const configurations = groupScenarios(scenarios).flatMap((group) => group.configurations);
  return labels.size === 1 && configurations.every(({ writes }) => writes === undefined);
}

/** Returns the verdict of each scenario, the worst first. Among equals, lost writes lead, and then two leaders. */
export function listScenarioVerdicts(result: Result): ScenarioVerdict[] {
  const hasSplitBrain = ({ scenario }: ScenarioVerdict): boolean =>
    listFailuresOfScenario(result, scenario).some(isSplitBrain);
  return result.scenarios
    .map((scenario) => judgeScenario(scenario, result))
    .sort(
      (a, b) =>
        VERDICT_ORDER.indexOf(a.verdict) - VERDICT_ORDER.indexOf(b.verdict) ||
        Number(b.loss !== undefined) - Number(a.loss !== undefined) ||
        Number(hasSplitBrain(b)) - Number(hasSplitBrain(a)),
    );
}

/**
 * Lost writes and a guessed hub violate no rule, because both can be by design. They turn a pass into a
 * warning.
 */
export function judgeScenario(scenario: ScenarioResult, policy: OutcomePolicy): ScenarioVerdict {
  const judged = judgeChecks(scenario, policy);
  const loss = describeScenarioLosses([scenario]);
  const hasPassed = judged.verdict === 'PASS';
  if (loss !== undefined) return { ...judged, loss, verdict: hasPassed ? 'WARNING' : judged.verdict };
  const guess = describeGuessedHub([scenario]);
  return hasPassed && guess !== undefined ? { ...judged, guess, verdict: 'WARNING' } : judged;
}

function judgeChecks(scenario: ScenarioResult, policy: OutcomePolicy): ScenarioVerdict {
  const { checks, invalid } = scenario;
  const violated = checks.filter(({ verdict }) => verdict === 'fail');
  const failures = violated.filter((check) => decideCheckOutcome(check, policy) === 'failed');
  // An endless suspicion only invalidates a threshold. Another check can say which connection was missing.
  const failed = failures.find(({ endless }) => !endless) ?? failures[0];
  if (failed) return { scenario, verdict: 'FAIL', check: failed };
  if (scenario.state === 'interrupted') return { scenario, verdict: 'UNFINISHED' };
  if (invalid.length > 0) return { scenario, verdict: 'INVALID' };
  const spoiled = checks.find(({ verdict }) => verdict === 'invalid');
  if (spoiled) return { scenario, verdict: 'INVALID', check: spoiled };
  const known = findKnownFailure(scenario);
  if (known) return { scenario, verdict: 'KNOWN', check: known };
  const undecided = checks.find(({ verdict }) => verdict === 'inconclusive');
  if (undecided) return { scenario, verdict: 'INCONCLUSIVE', check: undecided };
  const [warned] = violated;
  if (warned) return { scenario, verdict: 'WARNING', check: warned };
  return { scenario, verdict: 'PASS' };
}

/** States what the count of verdicts would hide: an early end, lost writes and a guessed hub. */
export function listSuiteCaveats(result: Result): string[] {
  const losing = result.scenarios.filter((scenario) => describeScenarioLosses([scenario]) !== undefined);
  const titles = formatAbbreviatedList(losing.map(({ title }) => title));
  const sentences = [
    result.state === 'interrupted' ? 'This run was stopped early.' : undefined,
    describeScenarioLosses(losing, ` in ${titles}`),
    describeGuessedHub(result.scenarios),
  ];
  return sentences.filter((sentence) => sentence !== undefined);
}

/** Counts the scenarios by verdict, as in `18 scenarios: 2 failed, 14 passed, 2 skipped.` */
export function formatScenarioTally(result: Result): string {
  const { total, counts } = tallyScenarios(result);
  return `${total}: ${counts.map(({ text }) => text).join(', ')}.`;
}

interface VerdictCount {
  readonly text: string;
  readonly tone: DisplayedVerdict | 'skipped';
}

export function tallyScenarios(result: Result): { total: string; counts: VerdictCount[] } {
  const { scenarios, skipped = [] } = result;
  const byVerdict = Map.groupBy(listScenarioVerdicts(result), ({ verdict }) => verdict);
  const counts = [...byVerdict].map(
    ([verdict, { length }]): VerdictCount => ({
      text: `${length} ${COUNTED_AS[verdict]}`,
      tone: VERDICT_TONES[verdict],
    }),
  );
  const { inapplicable, notRun } = countSkips(skipped);
  if (inapplicable > 0) counts.push({ text: `${inapplicable} skipped`, tone: 'skipped' });
  if (notRun > 0) counts.push({ text: `${notRun} not run`, tone: 'skipped' });
  const all = [...scenarios, ...skipped.filter((scenario) => scenario.notRun)];
  const noun = all.every(({ virtualTime }) => virtualTime) ? 'simulated scenario' : 'scenario';
  return { total: pluralize(scenarios.length + skipped.length, noun), counts };
}
