/** Lists the entries of the known failures that accept a failure, or all failures of a run. */

import { quoteShellArgument } from '../../../harness/base/platform/quoting.ts';
import { joinCauseEntries } from '../../../harness/base/result/cause-entries.ts';
import type { CheckResult } from '../../../harness/base/result/checks.ts';
import type { Failure } from '../../../harness/base/result/failure.ts';
import type { Result, ScenarioResult } from '../../../harness/base/result.ts';
import { listFailuresOfCheck } from '../../checks/explained.ts';
import type { LabelledValue } from '../../model.ts';

export function listAcceptanceFacts(result: Result, failure: Failure): LabelledValue[] {
  const unmatched = (failure.unmatchedEntries ?? []).map(
    (entry): LabelledValue => ['listed', `${entry} no longer matches. After a rename, replace it.`],
  );
  return [...unmatched, ...toFlagFacts('to accept', listEntriesOfFailure(result, failure))];
}

/** Includes the failed checks that no failure explains. Returns no facts if no failure has an entry. */
export function listCombinedAcceptanceFacts(result: Result): LabelledValue[] {
  const ofFailures = (result.failures ?? []).flatMap((failure) => listEntriesOfFailure(result, failure));
  if (ofFailures.length === 0) return [];
  const ofUnexplained = result.scenarios.flatMap((scenario) =>
    scenario.checks
      .filter(
        (check) => check.verdict === 'fail' && listFailuresOfCheck(result, scenario, check).length === 0,
      )
      .flatMap((check) => listEntriesOfCheck(scenario, check)),
  );
  return toFlagFacts('to accept all', [...ofFailures, ...ofUnexplained]);
}

/**
 * Includes the warnings with the same cause. A check whose cause has no entry is accepted by
 * its name.
 */
function listEntriesOfFailure({ scenarios }: Result, { level, checks }: Failure): string[] {
  if (level === 'warn') return [];
  return scenarios.flatMap((scenario) =>
    checks
      .filter((reference) => reference.scenario === scenario.id)
      .flatMap(({ row, condition, causes }) => {
        const check = scenario.checks.find((other) => other.row === row && other.condition === condition);
        if (check?.known && !check.knownCauses) return [];
        if (check && hasFailingNamesake(scenario, check)) return [];
        return causes ?? (check ? listEntriesOfCheck(scenario, check) : []);
      }),
  );
}

/** The entry of a deadline that only warns would also accept the later one that fails, because they share a name. */
function hasFailingNamesake({ checks }: ScenarioResult, { name, level, known }: CheckResult): boolean {
  return level === 'warn' && !known && checks.some((other) => other.name === name && other.level === 'fail');
}

function listEntriesOfCheck(scenario: ScenarioResult, { name, level, ends }: CheckResult): string[] {
  if (name === undefined || level === 'warn') return [];
  const entry = `${scenario.name}/${name}`;
  return ends?.map(({ end }) => `${entry}/${end}`) ?? [entry];
}

function toFlagFacts(label: string, entries: readonly string[]): LabelledValue[] {
  if (entries.length === 0) return [];
  const text = `--known-failures ${quoteShellArgument(joinCauseEntries(entries).join(','))}`;
  return [[label, { text, code: true }]];
}
