/** Formats annotations and job summaries within the limits of GitHub Actions. */
import { extname } from 'node:path';
import { escapeControlCharacters } from '../../harness/base/util/escape.ts';
import type { RenderOptions } from '../define.ts';
import { renderMarkdownReport } from '../markdown.ts';
import type { Report } from '../model.ts';

/** The size limit of a job summary. GitHub rejects a summary above 1 MiB, counting all commands of a step. */
const MAX_SUMMARY_BYTES = 1_000_000;

const ANNOTATION_KINDS = ['error', 'warning', 'notice'] as const;

type AnnotationKind = (typeof ANNOTATION_KINDS)[number];

export interface Annotation {
  readonly kind: AnnotationKind;
  readonly title: string;
  readonly message: string;
  readonly at?: AnnotationLocation | undefined;
}

export interface AnnotationLocation {
  readonly file: string;
  readonly line?: string;
  readonly col?: string;
}

/**
 * Returns the output of a reporter: the annotations for standard output, and the report as the job summary.
 */
export function renderGitHubOutput(
  report: Report,
  annotations: readonly Annotation[],
  { pathOf = (file) => file, summaryRoom = MAX_SUMMARY_BYTES }: RenderOptions,
): Record<string, string> {
  const summary = renderMarkdownReport(report, Math.min(summaryRoom, MAX_SUMMARY_BYTES));
  const shown = ANNOTATION_KINDS.flatMap((kind) => limitAnnotations(annotations, kind));
  return {
    stdout: shown.map((annotation) => formatWorkflowCommand(pathOf, annotation)).join('\n'),
    // GitHub drops an oversized summary entirely, including what other programs wrote to it.
    ...(Buffer.byteLength(summary) <= summaryRoom && { summary }),
  };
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
  // A check or a scenario can also come from a flag or from `run()`, which GitHub cannot point to.
  const place = at && extname(at.file) !== '' ? { ...at, file: pathOf(at.file) } : undefined;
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
  return escapeControlCharacters(text.replaceAll('%', '%25').replaceAll('\r', '%0D').replaceAll('\n', '%0A'));
}

function escapeProperty(text: string): string {
  return escapeMessage(text).replaceAll(':', '%3A').replaceAll(',', '%2C');
}
