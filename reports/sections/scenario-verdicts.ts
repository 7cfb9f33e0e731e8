/** The opening section of a run that only asks which scenarios a system passes. */
import type { CheckResult } from '../../harness/base/result/checks.ts';
import type { Result } from '../../harness/base/result.ts';
import { findMax } from '../../harness/base/stats/arrays.ts';
import { formatHint } from '../failed-check.ts';
import { createTextBlock, type LabelledValue, type ReportBlock, type ReportSection } from '../model.ts';
import { listScenarioVerdicts, type ScenarioVerdict } from '../scenario-verdicts.ts';
import { buildReliabilityNotes } from '../trust.ts';
import { buildConnectionMeasurementBlocks } from './connection-measurements.ts';
import { buildFixedFailureBlocks } from './known-failures.ts';
import { buildSkippedScenarioBlocks } from './skipped.ts';

/**
 * Lists the scenarios that did not pass, each with its reason and hint, and then those that passed. A single
 * scenario also gets its measurements.
 */
export function buildScenarioVerdictsSection(run: Result): ReportSection {
  const result = omitSharedProject(run);
  const verdicts = listScenarioVerdicts(result);
  const notPassed = verdicts.filter(({ verdict }) => verdict !== 'PASS');
  const passed = verdicts.filter(({ verdict }) => verdict === 'PASS').map(({ scenario }) => scenario.title);
  const width = findMax(verdicts.map(({ verdict }) => verdict.length));
  const facts = notPassed.flatMap((verdict) => describeVerdict(verdict, width));
  if (passed.length > 0) facts.push(['PASS', passed.join(', ')]);
  return {
    blocks: [
      { kind: 'facts', facts, verdict: TONES[verdicts[0]!.verdict] },
      ...(verdicts.length === 1 ? buildConnectionMeasurementBlocks(result.scenarios[0]!) : []),
      ...buildReliabilityBlocks(result),
      ...buildFixedFailureBlocks(result),
      ...buildSkippedScenarioBlocks(result),
      ...buildReproduceBlock(notPassed[0]),
    ],
  };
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
  return check ? describeCheck(check) : scenario.invalid[0]!;
}

/** The start of a violated expectation's reason, which adds nothing if there is only one trial. */
const SINGLE_TRIAL_PREFIX = 'held in 0 of 1 trials; in trial 1, ';

function describeCheck({ kind, condition, rule, why }: CheckResult): string {
  return kind === 'threshold' || rule ? `${condition}: ${why}` : why.replace(SINGLE_TRIAL_PREFIX, '');
}

function buildReproduceBlock(worst: ScenarioVerdict | undefined): ReportBlock[] {
  if (!worst) return [];
  return [{ kind: 'facts', facts: [['reproduce', { text: worst.scenario.again, code: true }]] }];
}
