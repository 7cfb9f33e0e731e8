/** Arranges a suite or a search for a terminal: the notes, each cause with the worst last, and the verdict. */
import { findUnsuccessfulScenarios } from '../../../harness/base/result/outcome.ts';
import type { Result } from '../../../harness/base/result.ts';
import { pluralize } from '../../../harness/base/util/text.ts';
import { listScenarioVerdicts } from '../../checks/scenario-verdicts.ts';
import { formatRunHeadline } from '../../findings/index.ts';
import { buildReliabilityBlocks } from '../../findings/trust.ts';
import type { ReportBlock, ReportScreen } from '../../model.ts';
import { buildChaosRemarks, buildRuleTable, buildUnexplainedRuleBlocks } from '../../sections/chaos.ts';
import {
  buildBriefKnownFailureBlock,
  buildCombinedAcceptanceSections,
  buildUnneededEntryBlocks,
  buildUntestedCheckBlocks,
} from '../../sections/known-failures.ts';
import { isSingleClusterRun, isSingleConnectionRun } from '../../sections/run-kind.ts';
import { buildShrunkFailureSections } from '../../sections/shrunk.ts';
import { buildSkippedScenarioBlocks } from '../../sections/skipped.ts';
import { buildClusterMeasurementBlocks, buildLostWriteBlocks } from '../sections/cluster-measurements.ts';
import { buildBriefConnectionMeasurements } from '../sections/connection-measurements.ts';
import { buildHeldRuleBlocks } from '../sections/held-rules.ts';
import { buildLiveCaveatBlocks } from '../sections/live-caveats.ts';
import { listUnexplainedVerdicts, omitSharedProject } from '../sections/scenario-verdicts.ts';
import { buildSetupBlocks } from '../sections/supplied-setup.ts';
import { buildCauseBlocks, buildReasonBlocks } from './causes.ts';
import { hasFewSkips, selectNotes } from './notes.ts';

export function buildSuiteScreen(run: Result): ReportScreen {
  const result = omitSharedProject(run);
  const { known = [], unexplained = [] } = Object.groupBy(listUnexplainedVerdicts(result), ({ verdict }) =>
    verdict === 'KNOWN' ? 'known' : 'unexplained',
  );
  const problems = buildProblemBlocks(result, buildReasonBlocks(unexplained));
  const notes = [
    ...buildSkipNotes(result),
    ...buildReliabilityBlocks(result),
    ...buildSetupBlocks(result, 'brief'),
    ...buildHeldRuleBlocks(result),
    ...buildLiveCaveatBlocks(result),
    ...buildUnneededEntryBlocks(result),
    buildBriefKnownFailureBlock(known),
    ...(isSingleConnectionRun(result) ? [buildBriefConnectionMeasurements(result)] : []),
    ...(isSingleClusterRun(result) ? buildClusterMeasurementBlocks(result) : []),
  ];
  return {
    aboveTitle: [
      ...selectNotes(result, notes, hasFailed(result)),
      ...buildUntestedCheckBlocks(result),
      ...problems,
      ...buildLostWriteBlocks(result).toReversed(),
    ],
    title: formatSuiteTitle(run, problems.length),
    belowTitle: [],
  };
}

export function buildSearchScreen(result: Result): ReportScreen {
  const notes = [
    ...buildSkipNotes(result),
    ...buildChaosRemarks(result, 'brief'),
    ...buildHeldRuleBlocks(result),
    ...buildLiveCaveatBlocks(result),
  ];
  return {
    head: [buildRuleTable(result)],
    aboveTitle: [
      ...selectNotes(result, notes, hasFailed(result)),
      ...buildProblemBlocks(result, buildUnexplainedRuleBlocks(result)),
    ],
    title: prependVerdict(result, formatRunHeadline(result)),
    belowTitle: [],
  };
}

/** @param unexplained the blocks of the checks that no failure explains, the worst first */
export function buildProblemBlocks(result: Result, unexplained: readonly ReportBlock[]): ReportBlock[] {
  const failures = buildCauseBlocks(result, 'fail');
  const needsCombinedFlag = result.scenarios.length === 1 && failures.length + unexplained.length > 1;
  return [
    ...buildCauseBlocks(result, 'warn'),
    ...unexplained.toReversed(),
    ...buildShrunkFailureSections(result).flatMap(({ blocks }) => blocks),
    ...failures,
    ...(needsCombinedFlag ? buildCombinedAcceptanceSections(result).flatMap(({ blocks }) => blocks) : []),
  ];
}

/** A scenario that could have run and did not is always explained. */
function buildSkipNotes(result: Result): ReportBlock[] {
  const skipped = (result.skipped ?? []).filter(({ notRun }) => notRun || hasFewSkips(result));
  return buildSkippedScenarioBlocks({ ...result, skipped }, 'brief');
}

function formatSuiteTitle(result: Result, causes: number): string {
  const isCounted = hasFailed(result) && causes > 0 && result.scenarios.length > 1;
  const tallyPrefix = isCounted ? `${pluralize(causes, 'cause')} in ` : '';
  return prependVerdict(result, formatRunHeadline(result, tallyPrefix));
}

/** The first word says whether the run succeeded. A run that was stopped, or lost writes, is no plain pass. */
function prependVerdict(result: Result, headline: string): string {
  if (result.state !== 'complete') return headline;
  const verdicts = listScenarioVerdicts(result);
  const unsuccessful = findUnsuccessfulScenarios(result);
  const worst = verdicts.find(({ scenario }) => unsuccessful.includes(scenario));
  if (!worst) return `${verdicts.some(({ loss }) => loss !== undefined) ? 'WARNING' : 'PASS'}  ${headline}`;
  return `${worst.verdict === 'FAIL' || worst.verdict === 'INVALID' ? worst.verdict : 'INCONCLUSIVE'}  ${headline}`;
}

function hasFailed(result: Result): boolean {
  return listScenarioVerdicts(result).some(({ verdict }) => verdict === 'FAIL');
}
