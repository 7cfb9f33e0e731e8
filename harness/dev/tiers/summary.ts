/** The text at the end of a test run, where a truncated log still has it. */
import { sumBy } from '../../base/stats/arrays.ts';
import type { TestFileResult } from './results.ts';

const MAX_SLOWEST_FILES = 15;
const MAX_MESSAGE_LINES = 12;

/**
 * Returns the slowest files, the skipped tests, the failures, and a last line such as "12 passed, 0 failed".
 * @param hasStepFailed whether a command failed. If no test did, as after a lint error or an unhandled
 * rejection, that counts as one failure.
 */
export function formatTestSummary(
  results: readonly TestFileResult[],
  hasStepFailed: boolean,
  times: readonly string[] = [],
): string {
  const slowest = results
    .toSorted((a, b) => b.seconds - a.seconds)
    .slice(0, MAX_SLOWEST_FILES)
    .map(({ path, seconds }) => `${seconds.toFixed(0).padStart(6)} s  ${path}`);
  const failures = results.flatMap(({ path, failures }) =>
    failures.map(({ name, message }) => formatFailure(name ? `${path} > ${name}` : path, message)),
  );
  if (hasStepFailed && failures.length === 0)
    failures.push(formatFailure('outside the tests', 'See the output above.'));
  const skips = results
    .filter(({ skipped }) => skipped > 0)
    .map(({ path, skipped }) => `${String(skipped).padStart(8)}  ${path}`);
  return [
    ...formatList('Slowest test files:', slowest),
    ...formatList('Skipped tests:', skips),
    ...formatList('Time:', times),
    ...failures,
    `${sumBy(results, ({ passed }) => passed)} passed, ${failures.length} failed`,
  ].join('\n');
}

function formatList(title: string, lines: readonly string[]): string[] {
  return lines.length > 0 ? [title, ...lines, ''] : [];
}

function formatFailure(title: string, message: string): string {
  return `FAILED ${title}\n${message.split('\n').slice(0, MAX_MESSAGE_LINES).join('\n')}\n`;
}
