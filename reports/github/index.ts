import type { Failure } from '../../harness/base/result/failure.ts';
import { decideCheckOutcome, listInvalidReasons } from '../../harness/base/result/outcome.ts';
import type { Result, ScenarioResult } from '../../harness/base/result.ts';
import { isOptionalLiveRepeat } from '../../harness/judge/scoring/totals/summary.ts';
import { isBuiltInScenarioFile } from '../../harness/run/scenario/find.ts';
import { listErrorsOfScenario } from '../checks/explained.ts';
import {
  formatCheckDetails,
  formatCheckTally,
  formatVerdictLabel,
  listReportedChecks,
  type ReportedCheck,
} from '../checks/index.ts';
import { defineReporter } from '../define.ts';
import { adviseOnUnprovenFit } from '../findings/fit-notes.ts';
import { formatRunHeadline } from '../findings/index.ts';
import {
  formatFailureSubject,
  getFailureScenario,
  getFailureVerdict,
} from '../programs/failures/describe.ts';
import { formatFailureText } from '../programs/failures/plain-text.ts';
import { type Annotation, type AnnotationLocation, renderGitHubOutput } from './output.ts';

/**
 * Reports to GitHub Actions: annotations on the lines of failures and of failed checks, and a job summary.
 */
export default defineReporter<Result>({
  description: 'GitHub Actions annotations on standard output, and a job summary',
  render: (report, options) => renderGitHubOutput(report, listAnnotations(report.result), options),
});

function listAnnotations(result: Result): Annotation[] {
  const annotations = [
    ...(result.failures ?? []).map((failure) => annotateFailure(failure, result)),
    ...result.scenarios
      .filter((scenario) => listErrorsOfScenario(result, scenario).length === 0)
      .filter((scenario) => !isOptionalLiveRepeat(scenario, result.scenarios))
      .flatMap(annotateInvalidScenario),
    // Skip invalid checks, which would only repeat that their scenario is invalid.
    ...listReportedChecks(result).flatMap((reported) =>
      reported.check.verdict === 'invalid' ? [] : annotateCheck(reported, result),
    ),
  ];
  const tally = formatCheckTally(listReportedChecks(result).map(({ check }) => check));
  const details = [adviseOnUnprovenFit(result), tally].filter(Boolean);
  const message = [formatRunHeadline(result), ...details].join('\n');
  const notice: Annotation[] = details.length > 0 ? [{ kind: 'notice', title: 'flatline', message }] : [];
  return [...annotations, ...notice];
}

function annotateFailure(failure: Failure, result: Result): Annotation {
  const verdict = getFailureVerdict(failure).toUpperCase();
  return {
    kind: failure.level === 'warn' ? 'warning' : 'error',
    title: `${verdict} ${formatFailureSubject(result, failure)}: ${failure.diagnosis?.cause ?? failure.headline}`,
    message: formatFailureText(result, failure),
    at: locateFailure(failure, result),
  };
}

/**
 * GitHub can only show a line of the repository. If the failure has none, the annotation goes on the check in
 * the user's own scenario file, or else on the job.
 */
function locateFailure(failure: Failure, result: Result): AnnotationLocation | undefined {
  const { location, checks, row } = failure;
  if (location && location.library === undefined)
    return { file: location.file, line: String(location.line), col: String(location.column) };
  const scenario = getFailureScenario(result, failure);
  const check = scenario.checks.find(
    (other) => other.row === row && other.condition === checks[0]?.condition,
  );
  const place = check ? parseLocation(check.where) : { file: scenario.file };
  return omitBuiltIn(place);
}

/** A result from another machine can name the scenarios of another installation of flatline. */
function omitBuiltIn(place: AnnotationLocation): AnnotationLocation | undefined {
  const isInstalled = /(?:^|[\\/])node_modules[\\/]flatline[\\/]/.test(place.file);
  return isInstalled || isBuiltInScenarioFile(place.file) ? undefined : place;
}

function annotateInvalidScenario(scenario: ScenarioResult): Annotation[] {
  const { title, file } = scenario;
  const reasons = listInvalidReasons(scenario);
  if (reasons.length === 0) return [];
  return [{ kind: 'error', title: `INVALID ${title}`, message: reasons.join('\n'), at: { file } }];
}

function annotateCheck(reported: ReportedCheck, result: Result): Annotation[] {
  const { check, scenario } = reported;
  const outcome = decideCheckOutcome(check, result);
  if (outcome === 'passed' || reported.failures.length > 0) return [];
  const place = parseLocation(check.where);
  return [
    {
      kind: outcome === 'failed' ? 'error' : 'warning',
      title: `${formatVerdictLabel(check)} ${scenario.title} › ${check.row}: ${check.condition}`,
      message: formatCheckDetails(reported),
      at: result.failures ? omitBuiltIn(place) : place,
    },
  ];
}

/** Parses a check's location: `file:line:column`, or `file, key` for a check defined in a module. */
function parseLocation(where: string): AnnotationLocation {
  const [, exact, line, col] = /^(.*):(\d+):(\d+)$/s.exec(where) ?? [];
  if (exact !== undefined) return { file: exact, line: line!, col: col! };
  return { file: /^.*?\.[cm]?[jt]sx?(?=, )/s.exec(where)?.[0] ?? where };
}
