/** The opening section of a run that only asks which scenarios a system passes. */

import type { Result } from '../../../harness/base/result.ts';
import { findMax } from '../../../harness/base/stats/arrays.ts';
import { isCheckExplained, listErrorsOfScenario } from '../../checks/explained.ts';
import { formatHint } from '../../checks/failed-check.ts';
import { listScenarioVerdicts, type ScenarioVerdict, VERDICT_TONES } from '../../checks/scenario-verdicts.ts';
import { buildReliabilityBlocks } from '../../findings/trust.ts';
import type { LabelledValue, ReportBlock, ReportSection } from '../../model.ts';
import { buildKnownFailureRemarks } from '../../sections/known-failures.ts';
import { isSingleClusterRun, isSingleConnectionRun } from '../../sections/run-kind.ts';
import { buildSkippedScenarioBlocks } from '../../sections/skipped.ts';
import { describeCheckReason } from '../failures/describe.ts';
import { buildClusterMeasurementBlocks, buildLostWriteBlocks } from './cluster-measurements.ts';
import { buildConnectionMeasurementBlocks } from './connection-measurements.ts';
import { buildFailureBlocks } from './failures.ts';
import { buildHeldRuleBlocks } from './held-rules.ts';
import { buildLiveCaveatBlocks } from './live-caveats.ts';
import { buildSetupBlocks } from './supplied-setup.ts';

/**
 * Shows the lost writes, the failures, the other scenarios that did not pass, each with its reason and hint,
 * then those that passed, and the measurements.
 */
export function buildScenarioVerdictsSection(run: Result): ReportSection {
  return {
    blocks: [
      ...buildLostWriteBlocks(run),
      ...buildFailureBlocks(omitSharedProject(run)),
      ...buildVerdictListBlocks(run),
    ],
  };
}

/** Builds the part of the section that follows the failures. */
export function buildVerdictListBlocks(run: Result): ReportBlock[] {
  const result = omitSharedProject(run);
  const verdicts = listScenarioVerdicts(result);
  const notPassed = listUnexplainedVerdicts(result);
  const passed = verdicts.filter(({ verdict }) => verdict === 'PASS').map(({ scenario }) => scenario.title);
  const width = findMax(verdicts.map(({ verdict }) => verdict.length));
  const facts = notPassed.flatMap((verdict) => describeVerdict(verdict, width));
  const passList: ReportBlock = {
    kind: 'facts',
    facts: [['PASS', passed.join(', ')]],
    verdict: 'pass',
    more: true,
  };
  const verdictList: ReportBlock = { kind: 'facts', facts, verdict: VERDICT_TONES[verdicts[0]!.verdict] };
  return [
    ...(facts.length > 0 ? [verdictList] : []),
    ...(passed.length > 0 ? [passList] : []),
    ...(isSingleConnectionRun(result) ? buildConnectionMeasurementBlocks(result) : []),
    ...(isSingleClusterRun(result) ? buildClusterMeasurementBlocks(result) : []),
    ...buildHeldRuleBlocks(result),
    ...buildScenarioRemarks(result),
    ...buildLiveCaveatBlocks(result),
    ...buildSkippedScenarioBlocks(result),
    ...buildReproduceBlock(notPassed),
  ];
}

/** Builds a block for each scenario that did not pass for a reason that no failure explains. */
export function buildUnexplainedVerdictBlocks(result: Result): ReportBlock[] {
  return listUnexplainedVerdicts(result).map((judged) => buildVerdictBlock(judged));
}

export function buildVerdictBlock(judged: ScenarioVerdict, title = judged.scenario.title): ReportBlock {
  const { scenario, verdict, check } = judged;
  const hint = findHint(judged);
  const facts: LabelledValue[] = [[check ? 'check' : 'reason', describeReason(judged)]];
  if (hint !== undefined) facts.push(['hint', hint]);
  facts.push(['reproduce', { text: scenario.again, code: true }]);
  return {
    kind: 'details',
    verdict: VERDICT_TONES[verdict],
    summary: verdict === 'KNOWN' ? `${title} (known failure)` : title,
    open: true,
    blocks: [{ kind: 'facts', facts, verdict: VERDICT_TONES[verdict] }],
  };
}

/** Builds the warnings about the run, and names the known failures that pass now. */
export function buildScenarioRemarks(result: Result): ReportBlock[] {
  return [
    ...buildReliabilityBlocks(result),
    ...buildSetupBlocks(result),
    ...buildKnownFailureRemarks(result),
  ];
}

/**
 * Lists the verdicts that no reported failure explains, apart from passes and unfinished scenarios. Warnings
 * about a guessed hub are left out too, because the headline states that guess once for all scenarios.
 */
export function listUnexplainedVerdicts(result: Result): ScenarioVerdict[] {
  return listScenarioVerdicts(result)
    .filter(({ verdict, guess }) => verdict !== 'PASS' && verdict !== 'UNFINISHED' && guess === undefined)
    .flatMap((judged) => omitExplainedChecks(judged, result));
}

/** Returns the verdict with a check that no failure explains, or nothing if the failures say it all. */
function omitExplainedChecks(judged: ScenarioVerdict, result: Result): ScenarioVerdict[] {
  const { scenario, verdict, check } = judged;
  if (verdict === 'INVALID' && listErrorsOfScenario(result, scenario).length > 0) return [];
  if (!check || verdict === 'KNOWN' || !isCheckExplained(result, scenario, check)) return [judged];
  // An endless suspicion only invalidates a threshold, which adds nothing to the failure that caused it.
  const unexplained = scenario.checks.find(
    (other) =>
      other.verdict === 'fail' &&
      other.level === check.level &&
      !other.endless &&
      !isCheckExplained(result, scenario, other),
  );
  if (unexplained) return [{ ...judged, check: unexplained }];
  return judged.loss === undefined ? [] : [{ scenario, verdict, loss: judged.loss }];
}

/**
 * Removes the project from the titles if all scenarios belong to the same one. Findings name a scenario by its
 * whole title, so a report that shows findings needs the original result.
 */
export function omitSharedProject(result: Result): Result {
  const { scenarios, skipped } = result;
  const prefix = `${scenarios[0]?.project} › `;
  if (![...scenarios, ...(skipped ?? [])].every(({ title }) => title.startsWith(prefix))) return result;
  const shorten = <Scenario extends { readonly title: string }>(scenario: Scenario): Scenario => ({
    ...scenario,
    title: scenario.title.slice(prefix.length),
  });
  return { ...result, scenarios: scenarios.map(shorten), ...(skipped && { skipped: skipped.map(shorten) }) };
}

function describeVerdict(judged: ScenarioVerdict, width: number): LabelledValue[] {
  const { scenario, verdict } = judged;
  const reason = describeReason(judged);
  const hint = findHint(judged);
  const lines: LabelledValue[] = [[`${verdict.padEnd(width)}  ${scenario.title}`, reason]];
  if (hint !== undefined) lines.push(['', hint]);
  return lines;
}

export function findHint({ scenario, check }: ScenarioVerdict): string | undefined {
  return check?.verdict === 'fail' && !check.known ? formatHint(scenario) : undefined;
}

export function describeReason({ scenario, check, loss }: ScenarioVerdict): string {
  const reason = check ? describeCheckReason(check) : scenario.invalid[0];
  return [loss, reason].filter((text) => text !== undefined).join(' ');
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
