/** The opening section of a run that only asks which scenarios a system passes. */
import type { CheckResult } from '../../harness/base/result/checks.ts';
import type { Result } from '../../harness/base/result.ts';
import { findMax } from '../../harness/base/stats/arrays.ts';
import { formatHint } from '../failed-check.ts';
import type { LabelledValue, ReportBlock, ReportSection } from '../model.ts';
import { listScenarioVerdicts, type ScenarioVerdict } from '../scenario-verdicts.ts';
import { buildFixedFailureBlocks } from './known-failures.ts';
import { buildSkippedScenarioBlocks } from './skipped.ts';

/** Lists the scenarios that did not pass, each with its reason and hint, and then those that passed. */
export function buildScenarioVerdictsSection(result: Result): ReportSection {
  const verdicts = listScenarioVerdicts(result);
  const notPassed = verdicts.filter(({ verdict }) => verdict !== 'PASS');
  const passed = verdicts.filter(({ verdict }) => verdict === 'PASS').map(({ scenario }) => scenario.title);
  const width = findMax(verdicts.map(({ verdict }) => verdict.length));
  const facts = notPassed.flatMap((verdict) => describeVerdict(verdict, width));
  if (passed.length > 0) facts.push(['PASS', passed.join(', ')]);
  return {
    blocks: [
      { kind: 'facts', facts, verdict: TONES[verdicts[0]!.verdict] },
      ...buildFixedFailureBlocks(result),
      ...buildSkippedScenarioBlocks(result),
      ...buildReproduceBlock(notPassed[0]),
    ],
  };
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

function describeReason({ scenario, check, voidedBy }: ScenarioVerdict): string {
  if (voidedBy) return `a pass proves nothing while ${voidedBy.title} fails`;
  return check ? describeCheck(check) : scenario.invalid[0]!;
}

/** The start of a violated expectation's reason, which adds nothing if there is only one trial. */
const SINGLE_TRIAL_PREFIX = 'held in 0 of 1 trials; in trial 1, ';

function describeCheck({ kind, condition, why }: CheckResult): string {
  return kind === 'threshold' ? `${condition}: ${why}` : why.replace(SINGLE_TRIAL_PREFIX, '');
}

function buildReproduceBlock(worst: ScenarioVerdict | undefined): ReportBlock[] {
  if (!worst) return [];
  return [{ kind: 'facts', facts: [['reproduce', { text: worst.scenario.again, code: true }]] }];
}
