/** Finds out which ends of a connection system violated a check, so that each can be accepted alone. */
import type { ConnectionEndName } from '../../../base/model/connection.ts';
import type { PlannedScenario } from '../../../base/model/planned-scenario.ts';
import type { CheckResult, EndViolation } from '../../../base/result/checks.ts';
import { getSubjectTraits } from '../../../base/subject.ts';
import { formatTrialName } from '../../../base/trial-number.ts';
import { CONNECTION_ROLES } from '../../../base/watching.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import { judgeExpectation } from '../checks/judge-expectation.ts';
import { isFalsePositiveCheck } from '../totals/budget.ts';
import type { TrialPairOpinions } from '../trial/pairs.ts';
import { isCandidateInTrial } from '../trial.ts';
import { describeFalsePositive, findFirstFalsePositive } from './drops.ts';

type Planned = Pick<PlannedScenario, 'candidates' | 'checks'>;

/** @param rereadTrials called only if a check of a connection system has failed */
export function addViolatingEnds(
  checks: readonly CheckResult[],
  planned: Planned,
  rereadTrials: () => Iterable<RecordedTrial>,
  getOpinions: (trial: RecordedTrial) => TrialPairOpinions,
): CheckResult[] {
  const findCandidate = ({ row }: CheckResult): Planned['candidates'][number] | undefined =>
    planned.candidates.find(({ label }) => label === row);
  const failed = checks.filter(
    (check) => check.verdict === 'fail' && getSubjectTraits(findCandidate(check)?.pattern).reportsConnections,
  );
  if (failed.length === 0) return [...checks];

  const endsByCheck = new Map<CheckResult, EndViolation[]>(failed.map((check) => [check, []]));
  for (const trial of rereadTrials()) {
    const opinions = getOpinions(trial);
    for (const [check, ends] of endsByCheck) {
      if (!isCandidateInTrial(trial, findCandidate(check)!)) continue;
      for (const end of CONNECTION_ROLES.filter((role) => !ends.some((found) => found.end === role))) {
        const violation = describeViolationAt(end, check, planned, trial, opinions);
        if (violation !== undefined)
          ends.push({ end, why: `in ${formatTrialName(trial.plan)}, ${violation}` });
      }
    }
  }
  return checks.map((check) => {
    const ends = endsByCheck.get(check) ?? [];
    return ends.length > 0 ? { ...check, ends } : check;
  });
}

function describeViolationAt(
  end: ConnectionEndName,
  check: CheckResult,
  { candidates, checks }: Planned,
  trial: RecordedTrial,
  opinions: TrialPairOpinions,
): string | undefined {
  const index = candidates.findIndex(({ label }) => label === check.row);
  if (check.kind === 'threshold') {
    const first =
      isFalsePositiveCheck(check) && findFirstFalsePositive(trial, opinions, index, check.phase, end);
    return first ? (describeFalsePositive(trial, first) ?? `the ${end} had a false positive`) : undefined;
  }
  const expectation = checks.expectations.find(
    ({ text, configuration = check.row }) => text === check.condition && configuration === check.row,
  );
  const { pairs, opinionOf } = opinions;
  const ofRow = pairs.map((pair) => opinionOf(index, pair)!);
  const outcome = expectation && judgeExpectation(expectation, trial, pairs, ofRow, end);
  return outcome?.kind === 'violated' ? outcome.violation : undefined;
}
