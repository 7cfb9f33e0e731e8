/** The opening section of a run that only asks which scenarios a system passes. */

import type { Result } from '../../harness/base/result.ts';
import { findMax } from '../../harness/base/stats/arrays.ts';
import { formatHint } from '../failed-check.ts';
import { describeCheckReason } from '../failures/describe.ts';
import { isCheckExplained } from '../failures/explained.ts';
import { createTextBlock, type LabelledValue, type ReportBlock, type ReportSection } from '../model.ts';
import { listScenarioVerdicts, type ScenarioVerdict } from '../scenario-verdicts.ts';
import { buildReliabilityNotes } from '../trust.ts';
import { buildConnectionMeasurementBlocks } from './connection-measurements.ts';
import { buildFailureBlocks } from './failures.ts';
import { buildFixedFailureBlocks } from './known-failures.ts';
import { buildSkippedScenarioBlocks } from './skipped.ts';

/**
 * Shows the failures, then the other scenarios that did not pass, each with its reason and hint, and then
 * those that passed. A single scenario also gets its measurements.
 */
export function buildScenarioVerdictsSection(run: Result): ReportSection {
  const result = omitSharedProject(run);
  const verdicts = listScenarioVerdicts(result);
  const notPassed = verdicts
    .filter(({ verdict }) => verdict !== 'PASS')
    .flatMap((judged) => omitExplainedChecks(judged, result));
  const passed = verdicts.filter(({ verdict }) => verdict === 'PASS').map(({ scenario }) => scenario.title);
  const width = findMax(verdicts.map(({ verdict }) => verdict.length));
  const facts = notPassed.flatMap((verdict) => describeVerdict(verdict, width));
  if (passed.length > 0) facts.push(['PASS', passed.join(', ')]);
  return {
    blocks: [
      ...buildFailureBlocks(result),
      ...(facts.length > 0 ? [{ kind: 'facts' as const, facts, verdict: TONES[verdicts[0]!.verdict] }] : []),
      ...(verdicts.length === 1 ? buildConnectionMeasurementBlocks(result.scenarios[0]!) : []),
      ...buildReliabilityBlocks(result),
      ...buildFixedFailureBlocks(result),
      ...buildSkippedScenarioBlocks(result),
      ...buildReproduceBlock(notPassed),
    ],
  };
}

/** Returns the verdict with a check that no failure explains, or nothing if the failures say it all. */
function omitExplainedChecks(judged: ScenarioVerdict, result: Result): ScenarioVerdict[] {
  const { scenario, verdict, check } = judged;
  if (!check || verdict === 'KNOWN' || !isCheckExplained(result, scenario, check)) return [judged];
  // An endless suspicion only invalidates a threshold, which adds nothing to the failure that caused it.
  const unexplained = scenario.checks.find(
    (other) =>
      other.verdict === 'fail' &&
      other.level === check.level &&
      !other.endless &&
      !isCheckExplained(result, scenario, other),
  );
  return unexplained ? [{ ...judged, check: unexplained }] : [];
}

/** Removes the project from the titles if all scenarios belong to the same one. */
function omitSharedProject(result: Result): Result {
  const { scenarios, skipped } = result;
  const prefix = `${scenarios[0]!.project} › `;
  if (![...scenarios, ...(skipped ?? [])].every(({ title }) => title.startsWith(prefix))) return result;
  const shorten = <Scenario extends { readonly title: string }>(scenario: Scenario): Scenario => ({
    ...scenario,
    title: scenario.title.slice(prefix.length),
  });
  return { ...result, scenarios: scenarios.map(shorten), ...(skipped && { skipped: skipped.map(shorten) }) };
}

function buildReliabilityBlocks(result: Result): ReportBlock[] {
  const items = buildReliabilityNotes(result).map((note) => createTextBlock(`Warning: ${note}`, 'warning'));
  return items.length > 0 ? [{ kind: 'list', items }] : [];
}

const TONES = {
  FAIL: 'fail',
  INVALID: 'invalid',
  INCONCLUSIVE: 'inconclusive',
  KNOWN: 'warning',
  WARNING: 'warning',
  PASS: 'pass',
} as const;

function describeVerdict(judged: ScenarioVerdict, width: number): LabelledValue[] {
  const { scenario, verdict, check } = judged;
  const reason = describeReason(judged);
  const hint = check?.verdict === 'fail' ? formatHint(scenario) : undefined;
  const lines: LabelledValue[] = [[`${verdict.padEnd(width)}  ${scenario.title}`, reason]];
  if (hint !== undefined) lines.push(['', hint]);
  return lines;
}

function describeReason({ scenario, check }: ScenarioVerdict): string {
  return check ? describeCheckReason(check) : scenario.invalid[0]!;
}

/** Gives a command for each scenario that failed, or else for the one with the worst verdict. */
function buildReproduceBlock(notPassed: readonly ScenarioVerdict[]): ReportBlock[] {
  const facts = notPassed
    .filter(({ verdict }, i) => i === 0 || verdict === 'FAIL')
    .map(
      ({ scenario }, i): LabelledValue => [i === 0 ? 'reproduce' : '', { text: scenario.again, code: true }],
    );
  return facts.length > 0 ? [{ kind: 'facts', facts }] : [];
}
