/** Reports the scenarios that the user lists as known failures. */

import { quoteShellArgument } from '../../harness/base/platform/quoting.ts';
import { joinCauseEntries, parseCauseEntry } from '../../harness/base/result/cause-entries.ts';
import { decideCheckOutcome } from '../../harness/base/result/outcome.ts';
import type { Result, ScenarioResult } from '../../harness/base/result.ts';
import { unique } from '../../harness/base/stats/arrays.ts';
import {
  findKnownFailure,
  listChecksCutShortByKnownCrash,
  listChecksUndecidedByKnownCrash,
  listFixedKnownFailures,
} from '../checks/known-failures.ts';
import type { ScenarioVerdict } from '../checks/scenario-verdicts.ts';
import { createTextBlock, type ReportBlock, type ReportSection } from '../model.ts';
import { listCombinedAcceptanceFacts } from '../programs/failures/acceptance.ts';

/** Builds a line for each known failure that still fails. */
export function buildKnownFailureBlocks({ scenarios }: Result): ReportBlock[] {
  return scenarios.flatMap((scenario) => {
    const check = findKnownFailure(scenario);
    if (!check) return [];
    const text = `Known failure: ${scenario.title} › ${check.row}: ${check.condition}: ${check.why}`;
    return createTextBlock(text, 'warning');
  });
}

/** Builds one line for each accepted cause or check, because the user has seen the details before. */
export function buildBriefKnownFailureBlock(verdicts: readonly ScenarioVerdict[]): ReportBlock {
  const entries = verdicts.flatMap(({ scenario }) =>
    listAcceptedNames(scenario).map((name) => ({ name, title: scenario.title })),
  );
  const items = [...Map.groupBy(entries, ({ name }) => name)].map(([name, group]) =>
    createTextBlock(`KNOWN  ${group.map(({ title }) => title).join(', ')}: ${name}`, 'warning'),
  );
  return { kind: 'list', items };
}

function listAcceptedNames({ checks }: ScenarioResult): string[] {
  const accepted = checks.filter(({ known, verdict }) => known && verdict === 'fail');
  return [
    ...new Set(
      accepted.flatMap(
        ({ knownCauses, name, condition }) =>
          knownCauses?.map((entry) => parseCauseEntry(entry).cause) ?? name ?? condition,
      ),
    ),
  ];
}

/** Says what accepted crashes leave untested, and which known failures the run did not need. */
export function buildKnownFailureRemarks(result: Result): ReportBlock[] {
  return [...buildUntestedCheckBlocks(result), ...buildUnneededEntryBlocks(result)];
}

export function buildUnneededEntryBlocks({ scenarios, unmatchedCauses = [] }: Result): ReportBlock[] {
  const fixed = scenarios.flatMap(listFixedKnownFailures);
  return [
    ...fixed.map((entry) => createTextBlock(`${entry} passed: remove it from the known failures.`, 'pass')),
    ...joinCauseEntries(unmatchedCauses).map((entry) =>
      createTextBlock(
        `${entry} matched no failure: if it is fixed, remove it from the known failures.`,
        'pass',
      ),
    ),
  ];
}

export function buildUntestedCheckBlocks(result: Result): ReportBlock[] {
  const untested = result.scenarios.flatMap((scenario) => {
    const names = listChecksCutShortByKnownCrash(scenario);
    return names.length > 0 ? [`${scenario.title} (${names.join(', ')})`] : [];
  });
  if (untested.length === 0) return [];
  const notice = createTextBlock(
    `Not tested because of an accepted crash: ${untested.join(', ')}.`,
    'warning',
  );
  const entries = result.scenarios.flatMap((scenario) =>
    listChecksUndecidedByKnownCrash(scenario)
      .filter((check) => decideCheckOutcome(check, result) === 'failed')
      .map(({ name }) => (name === undefined ? scenario.name : `${scenario.name}/${name}`)),
  );
  if (entries.length === 0) return [notice];
  const flag = `--known-failures ${quoteShellArgument(unique(entries).join(','))}`;
  return [notice, { kind: 'facts', facts: [['to accept that too', { text: flag, code: true }]] }];
}

/** Builds the last line of a run's report: one flag that accepts all its failures. */
export function buildCombinedAcceptanceSections(result: Result): ReportSection[] {
  const facts = listCombinedAcceptanceFacts(result);
  return facts.length > 0 ? [{ blocks: [{ kind: 'facts', facts }] }] : [];
}
