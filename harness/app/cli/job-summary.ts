/** Puts the error that ended a command into the job summary of GitHub Actions, which has no report of it. */
import { FlatlineError } from '../../base/util/errors.ts';
import { escapeMarkdown } from '../../base/util/escape.ts';
import { appendJobSummary } from '../../base/util/files.ts';

export function appendErrorToJobSummary(file: string, error: unknown): void {
  if (!(error instanceof FlatlineError)) return;
  const { message, code, where, fix } = error;
  const paragraphs = [`❌ flatline: ${message} [${code}]`];
  if (where) paragraphs.push(`at: ${where}`);
  if (fix) paragraphs.push(`fix: ${fix}`);
  try {
    appendJobSummary(file, paragraphs.map((text) => `${escapeMarkdown(text)}\n\n`).join(''));
  } catch {
    // The log already has the error, and a second one would distract from it.
  }
}
