import type { Failure } from '../harness/base/result/failure.ts';
import { decideCheckOutcome, listInvalidReasons } from '../harness/base/result/outcome.ts';
import type { Result, ScenarioResult } from '../harness/base/result.ts';
import { isOptionalLiveRepeat } from '../harness/judge/scoring/summary.ts';
import { isBuiltInScenarioFile } from '../harness/run/scenario/find.ts';
import {
  formatCheckDetails,
  formatCheckTally,
  formatVerdictLabel,
  listReportedChecks,
  type ReportedCheck,
} from './checks.ts';
import { defineReporter } from './define.ts';
import { formatFailureSubject, getFailureScenario, getFailureVerdict } from './failures/describe.ts';
import { listErrorsOfScenario } from './failures/explained.ts';
import { formatFailureText } from './failures/plain-text.ts';
import { formatRunHeadline } from './findings.ts';
import { adviseOnUnprovenFit } from './fit-notes.ts';
import { renderMarkdownReport } from './markdown.ts';

/**
 * Reports to GitHub Actions: annotations on the lines of failures and of failed checks, and a job summary.
 */
export default defineReporter<Result>({
  description: 'GitHub Actions annotations on standard output, and a job summary',
  render(report, { pathOf, summaryRoom = MAX_SUMMARY_BYTES }) {
    const summary = renderMarkdownReport(report, Math.min(summaryRoom, MAX_SUMMARY_BYTES));
    return {
      stdout: buildWorkflowCommands(report.result, pathOf).join('\n'),
      // GitHub drops an oversized summary entirely, including what other programs wrote to it.
      ...(Buffer.byteLength(summary) <= summaryRoom && { summary }),
    };
  },
});

/** The size limit of a job summary. GitHub rejects a summary above 1 MiB, counting all commands of a step. */
const MAX_SUMMARY_BYTES = 1_000_000;

type AnnotationKind = 'error' | 'warning' | 'notice';

interface Annotation {
  readonly kind: AnnotationKind;
  readonly title: string;
  readonly message: string;
  readonly at?: SourceLocation | undefined;
}

interface SourceLocation {
  readonly file: string;
  readonly line?: string;
  readonly col?: string;
}

function buildWorkflowCommands(result: Result, pathOf = (file: string) => file): string[] {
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
  return [
    ...limitAnnotations(annotations, 'error'),
    ...limitAnnotations(annotations, 'warning'),
    ...notice,
  ].map((annotation) => formatWorkflowCommand(pathOf, annotation));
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
function locateFailure(failure: Failure, result: Result): SourceLocation | undefined {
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
function omitBuiltIn(place: SourceLocation): SourceLocation | undefined {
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
function parseLocation(where: string): SourceLocation {
  const [, exact, line, col] = /^(.*):(\d+):(\d+)$/s.exec(where) ?? [];
  if (exact !== undefined) return { file: exact, line: line!, col: col! };
  return { file: /^.*?\.[cm]?[jt]sx?(?=, )/s.exec(where)?.[0] ?? where };
}

/** GitHub shows at most this many annotations of each kind per step. */
const MAX_ANNOTATIONS = 10;

/**
 * Returns the annotations of one kind. If there are too many, the last annotation lists the titles of the
 * rest.
 */
function limitAnnotations(annotations: readonly Annotation[], kind: AnnotationKind): Annotation[] {
  const ofKind = annotations.filter((annotation) => annotation.kind === kind);
  if (ofKind.length <= MAX_ANNOTATIONS) return ofKind;
  const shown = ofKind.slice(0, MAX_ANNOTATIONS - 1);
  const rest = ofKind.slice(MAX_ANNOTATIONS - 1);
  const message = rest.map(({ title }) => title).join('\n');
  return [...shown, { kind, title: `and ${rest.length} more`, message }];
}

function formatWorkflowCommand(
  pathOf: (file: string) => string,
  { kind, title, message, at }: Annotation,
): string {
  const place = at && { ...at, file: pathOf(at.file) };
  const properties = Object.entries({ ...place, title }).map(
    ([name, value]) => `${name}=${escapeProperty(value)}`,
  );
  return `::${kind} ${properties.join(',')}::${escapeMessage(truncateMessage(message))}`;
}

/** The length beyond which GitHub silently truncates the message of an annotation. */
const MAX_MESSAGE_CHARS = 4096;

/** Truncates a message to GitHub's limit at a line break, and says how many lines were left out. */
function truncateMessage(message: string): string {
  if (message.length <= MAX_MESSAGE_CHARS) return message;
  const lines = message.split('\n');
  const room = MAX_MESSAGE_CHARS - '\n… and 1000000 more lines'.length;
  const shown: string[] = [];
  let length = 0;
  for (const line of lines) {
    length += line.length + 1;
    if (length > room) break;
    shown.push(line);
  }
  // The first line alone can exceed the limit.
  if (shown.length === 0) return `${message.slice(0, room)}…`;
  return [...shown, `… and ${lines.length - shown.length} more lines`].join('\n');
}

function escapeMessage(text: string): string {
  return text.replaceAll('%', '%25').replaceAll('\r', '%0D').replaceAll('\n', '%0A');
}

function escapeProperty(text: string): string {
  return escapeMessage(text).replaceAll(':', '%3A').replaceAll(',', '%2C');
}
