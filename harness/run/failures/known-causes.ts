/** The step of a run that accepts the failed checks whose causes the user lists as known failures. */
import { setImmediate as turn } from 'node:timers/promises';
import type { PlannedScenario } from '../../base/model/planned-scenario.ts';
import type { CheckResult } from '../../base/result/checks.ts';
import type { Symptom } from '../../base/result/failure.ts';
import type { ScenarioResult } from '../../base/result.ts';
import { formatTrialName } from '../../base/trial-number.ts';
import { getErrorMessage } from '../../base/util/errors.ts';
import { splitRequirementByEnd, toRequirement } from '../../judge/failures/symptoms.ts';
import { ScenarioTraceReader, scenarioTracePath, traceExists } from '../../trace/run-traces.ts';
import { isKnownFailure, listKnownCauses, withKnownCauses } from '../known-failures.ts';
import type { RunRequest } from '../request.ts';
import { type InquiryTools, listAcceptingEntries } from './analyst.ts';

/** One violation of a check, in one trial and at one end. */
interface JudgedViolation {
  readonly check: CheckResult;
  readonly symptomKind: Symptom['kind'];
  /** The entries that accept the violation. Empty if the violation is new. */
  readonly knownCauses: readonly string[];
}

/** The checks of the scenario still fail if an error or an interrupt keeps it from being analysed. */
export async function acceptKnownCauses(
  request: RunRequest,
  planned: PlannedScenario,
  scenario: ScenarioResult,
  tools: InquiryTools,
): Promise<ScenarioResult> {
  const { stop, progress } = request;
  try {
    const violations = await judgeViolations(request, planned, scenario, tools);
    return { ...scenario, checks: scenario.checks.map((check) => judgeCheck(check, violations)) };
  } catch (error) {
    if (!stop.aborted)
      progress.log(
        `cannot tell whether the failures of ${scenario.title} are known: ${getErrorMessage(error)}`,
      );
    return scenario;
  }
}

/** Analyses every trial that violated a check, because any of them can have another cause. */
async function judgeViolations(
  { stop, progress, knownFailures = [] }: RunRequest,
  planned: PlannedScenario,
  scenario: ScenarioResult,
  { analyst, folder }: InquiryTools,
): Promise<JudgedViolation[]> {
  const { id } = planned;
  const failed = scenario.checks.filter(
    ({ verdict, name }) => verdict === 'fail' && !isKnownFailure(knownFailures, id, name),
  );
  const path = scenarioTracePath(folder, id);
  if (failed.length === 0 || !traceExists(path)) return [];
  const knownCauses = listKnownCauses(knownFailures, id);
  const findSymptom = await analyst.getSymptomFinder(planned);
  const violations: JudgedViolation[] = [];
  for (const recorded of new ScenarioTraceReader(path).trials()) {
    const { plan } = recorded;
    const countBefore = violations.length;
    for (const check of failed) {
      const { row, name, ends } = check;
      const ofCheck = toRequirement(check);
      const isSettled = violations.some((other) => other.check === check && other.knownCauses.length === 0);
      if (!ofCheck || isSettled) continue;
      const newEnds = ends?.filter(({ end }) => !isKnownFailure(knownFailures, id, name, end));
      if (newEnds?.length === 0) continue;
      const end = newEnds?.length === 1 && ends?.length === 2 ? newEnds[0]!.end : undefined;
      for (const requirement of splitRequirementByEnd(findSymptom, recorded, row, { ...ofCheck, end })) {
        if (planned.virtualTime && violations.length === countBefore)
          (progress.step ?? progress.log)(`replaying ${formatTrialName(plan)} of ${scenario.title}`);
        const analysed = await analyst.analyse({ planned, plan, recorded, row, requirement, check: name });
        violations.push({
          check,
          symptomKind: findSymptom(recorded, row, requirement)!.kind,
          knownCauses: listAcceptingEntries(analysed, knownCauses),
        });
      }
    }
    // Yield to the event loop, so that an interrupt arrives.
    await turn();
    stop.throwIfAborted();
  }
  return violations;
}

function judgeCheck(check: CheckResult, violations: readonly JudgedViolation[]): CheckResult {
  if (check.verdict !== 'fail') return check;
  // A threshold that fails because a connection never came back has the cause of that missing recovery.
  const relevant = violations.filter(
    (violation) =>
      violation.check === check ||
      (check.endless && violation.check.row === check.row && violation.symptomKind === 'no-recovery'),
  );
  const causes = relevant.map(({ knownCauses }) => knownCauses);
  return withKnownCauses(check, causes.flat(), causes.every(({ length }) => length > 0) ? 'all' : 'some');
}
