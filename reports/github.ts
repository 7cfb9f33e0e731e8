import { outcomeOf } from '../harness/base/result/outcome.ts';
import type { Result, ScenarioResult } from '../harness/base/result.ts';
import { isSpare } from '../harness/judge/scoring/summary.ts';
import { checksOf, evidenceText, type ReportedCheck, showTally, showVerdict } from './checks.ts';
import { defineReporter } from './define.ts';
import { headlineOf } from './findings.ts';
import { toMarkdown } from './markdown.ts';

/** Annotations on the lines that define failed checks, and the summary of the job. */
export default defineReporter<Result>({
  description: 'GitHub Actions annotations on standard output, and a job summary',
  render(report, { pathOf, summaryRoom = MAX_SUMMARY }) {
    const summary = toMarkdown(report, Math.min(summaryRoom, MAX_SUMMARY));
    return {
      stdout: commands(report.result, pathOf).join('\n'),
      // GitHub drops all of a summary that is too long, also the parts of other programs
      ...(Buffer.byteLength(summary) <= summaryRoom && { summary }),
    };
  },
});

/** GitHub rejects a summary above 1 MiB, which all commands of a step share. */
const MAX_SUMMARY = 1_000_000;

type Kind = 'error' | 'warning' | 'notice';

interface Annotation {
  readonly kind: Kind;
  readonly title: string;
  readonly message: string;
  readonly at?: Place;
}

interface Place {
  readonly file: string;
  readonly line?: string;
  readonly col?: string;
}

function commands(result: Result, pathOf = (file: string) => file): string[] {
  const all = [
    ...result.scenarios.filter((one) => !isSpare(one, result.scenarios)).flatMap(invalidAnnotation),
    // checks of an invalid scenario would only repeat that it is invalid
    ...checksOf(result).flatMap((reported) =>
      reported.check.verdict === 'invalid' ? [] : checkAnnotation(reported, result),
    ),
  ];
  const tally = showTally(checksOf(result).map(({ check }) => check));
  const message = `${headlineOf(result)}\n${tally}`;
  const notice: Annotation[] = tally ? [{ kind: 'notice', title: 'flatline', message }] : [];
  return [...limited(all, 'error'), ...limited(all, 'warning'), ...notice].map((one) => command(pathOf, one));
}

function invalidAnnotation({ title, file, invalid: reasons }: ScenarioResult): Annotation[] {
  if (reasons.length === 0) return [];
  return [{ kind: 'error', title: `INVALID ${title}`, message: reasons.join('\n'), at: { file } }];
}

function checkAnnotation(reported: ReportedCheck, result: Result): Annotation[] {
  const { check, scenario } = reported;
  const outcome = outcomeOf(check, result);
  if (outcome === 'passed') return [];
  return [
    {
      kind: outcome === 'failed' ? 'error' : 'warning',
      title: `${showVerdict(check)} ${scenario.title} › ${check.row}: ${check.condition}`,
      message: evidenceText(reported),
      at: placeOf(check.where),
    },
  ];
}

/** Parses `file:line:column`, or `file, key` for a module. */
function placeOf(where: string): Place {
  const [, exact, line, col] = /^(.*):(\d+):(\d+)$/s.exec(where) ?? [];
  if (exact !== undefined) return { file: exact, line: line!, col: col! };
  return { file: /^.*?\.[cm]?[jt]s(?=, )/s.exec(where)?.[0] ?? where };
}

/** GitHub shows only so many annotations of one kind per step. */
const MAX_ANNOTATIONS = 10;

/** All annotations of a kind. If there are too many, the last one lists the rest. */
function limited(all: readonly Annotation[], kind: Kind): Annotation[] {
  const ofKind = all.filter((one) => one.kind === kind);
  if (ofKind.length <= MAX_ANNOTATIONS) return ofKind;
  const shown = ofKind.slice(0, MAX_ANNOTATIONS - 1);
  const rest = ofKind.slice(MAX_ANNOTATIONS - 1);
  const message = rest.map(({ title }) => title).join('\n');
  return [...shown, { kind, title: `and ${rest.length} more`, message }];
}

function command(pathOf: (file: string) => string, { kind, title, message, at }: Annotation): string {
  const place = at && { ...at, file: pathOf(at.file) };
  const properties = Object.entries({ ...place, title }).map(
    ([name, value]) => `${name}=${escapeProperty(value)}`,
  );
  return `::${kind} ${properties.join(',')}::${escapeMessage(fitting(message))}`;
}

/** GitHub cuts longer messages without a sign. */
const LONGEST_MESSAGE = 4096;

/** Whole lines, and how many more there are. */
function fitting(message: string): string {
  if (message.length <= LONGEST_MESSAGE) return message;
  const lines = message.split('\n');
  const room = LONGEST_MESSAGE - '\n… and 1000000 more lines'.length;
  const shown: string[] = [];
  let length = 0;
  for (const line of lines) {
    length += line.length + 1;
    if (length > room) break;
    shown.push(line);
  }
  // one line can be too long by itself
  if (shown.length === 0) return `${message.slice(0, room)}…`;
  return [...shown, `… and ${lines.length - shown.length} more lines`].join('\n');
}

function escapeMessage(text: string): string {
  return text.replaceAll('%', '%25').replaceAll('\r', '%0D').replaceAll('\n', '%0A');
}

function escapeProperty(text: string): string {
  return escapeMessage(text).replaceAll(':', '%3A').replaceAll(',', '%2C');
}
