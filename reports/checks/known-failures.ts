/** Tells which of the scenarios that the user lists as known failures still fail. */
import { isChaosRule } from '../../harness/base/model/rules.ts';
import type { CheckResult } from '../../harness/base/result/checks.ts';
import type { ScenarioResult } from '../../harness/base/result.ts';
import { pluralize } from '../../harness/base/util/text.ts';

/** Returns the first check that would fail the run if the scenario were not a known failure. */
export function findKnownFailure({ checks }: ScenarioResult): CheckResult | undefined {
  return checks.find(({ known, verdict }) => known && verdict === 'fail');
}

function listKnownCrashes({ checks }: ScenarioResult): CheckResult[] {
  return checks.filter(
    ({ rule, known, verdict }) => rule?.name === 'no-crash' && known && verdict === 'fail',
  );
}

/** Returns the checks that have no verdict, because an accepted crash ended their trials. */
export function listChecksUndecidedByKnownCrash(scenario: ScenarioResult): CheckResult[] {
  const crashes = listKnownCrashes(scenario);
  return scenario.checks.filter(
    ({ row, verdict }) => verdict === 'inconclusive' && crashes.some((crash) => crash.row === row),
  );
}

/** Names what accepted crashes left untested: checks without a verdict, or else the trials that crashed. */
export function listChecksCutShortByKnownCrash(scenario: ScenarioResult): string[] {
  const undecided = listChecksUndecidedByKnownCrash(scenario);
  if (undecided.length > 0) return [...new Set(undecided.map(({ name, condition }) => name ?? condition))];
  if (scenario.acceptedAtSteps?.some(({ rule }) => rule === 'no-crash'))
    return ['every other check, at the steps that crash'];
  const counts = listKnownCrashes(scenario).map(
    ({ rule }) => `${rule!.exercised - rule!.held} of ${pluralize(rule!.exercised, 'trial')}`,
  );
  return [...new Set(counts)].map((count) => `the rest of ${count}`);
}

/** Returns the known failures of a scenario that it no longer needs: the whole scenario, or single checks. */
export function listFixedKnownFailures(scenario: ScenarioResult): string[] {
  const { title, checks, state, trialCount, acceptedAtSteps } = scenario;
  const isComplete = state === 'complete' && trialCount.completed === trialCount.planned;
  // A search records only one failure per trial. A known failure may thus seem fixed while another hides it.
  const mayBeHidden =
    acceptedAtSteps !== undefined ||
    checks.some(({ rule, verdict }) => isChaosRule(rule) && verdict === 'fail') ||
    checks.some(({ rule, level, verdict }) => rule && level === 'fail' && verdict === 'fail');
  if (!isComplete || mayBeHidden) return [];
  const known = checks.filter((check) => check.known);
  if (known.length > 0 && known.every(({ verdict }) => verdict === 'pass')) return [title];
  // An entry applies to every configuration, and is needed as long as one of them needs it.
  const entries = new Set(checks.flatMap(({ staleEntries = [] }) => staleEntries));
  const isStaleEverywhere = (entry: string): boolean =>
    checks.every(
      ({ name, verdict, known: isKnown, staleEntries }) =>
        !isKnown || verdict === 'pass' || name !== entry.split('/')[0] || staleEntries?.includes(entry),
    );
  const stale = [...[...entries].filter(isStaleEverywhere), ...listKnownRulesThatHeld(scenario)];
  return stale.map((entry) => `${title}/${entry}`);
}

/** Returns the rules that are known failures of the scenario, and held for every configuration. */
function listKnownRulesThatHeld({ heldRules = [], uncheckedRules = [], checks }: ScenarioResult): string[] {
  const names = new Set(heldRules.filter(({ known }) => known).map(({ name }) => name));
  const open = [...uncheckedRules, ...checks.filter(({ verdict }) => verdict !== 'pass')];
  return [...names].filter((name) => !open.some((other) => other.name === name));
}
