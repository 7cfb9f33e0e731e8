/** Describes invalid scenarios. */

import { listInvalidReasons } from '../../harness/base/result/outcome.ts';
import type { Result } from '../../harness/base/result.ts';
import { formatAbbreviatedList, MAX_LISTED_NAMES } from '../wording/text.ts';
import type { FindingStatement } from './statement.ts';

/**
 * Returns the short cause from the text that says why a scenario is invalid, which is the part before the
 * colon. For `late timers: a quarter came 125ms late`, returns `late timers`.
 */
export function extractInvalidCause(reason: string): string {
  return reason.split(': ')[0]!;
}

/**
 * Formats the details of why a scenario is invalid (the part after the colon) as a sentence. Returns an empty
 * string if there are no details.
 */
export function formatInvalidDetails(reason: string): string {
  const detail = reason.split(': ').slice(1).join(': ');
  return detail === '' ? '' : `Details: ${detail}. `;
}

/**
 * Describes several invalid scenarios in one statement, because a busy host invalidates most scenarios for
 * the same reason.
 */
export function describeInvalidScenarios(scenarios: Result['scenarios'], total: number): FindingStatement {
  const reasons = scenarios.map((scenario) => listInvalidReasons(scenario)[0] ?? '');
  const kinds = new Set(reasons.map(extractInvalidCause));
  const who =
    scenarios.length > MAX_LISTED_NAMES
      ? `${scenarios.length} of ${total} scenarios`
      : `Scenarios ${formatAbbreviatedList(scenarios.map(({ title }) => title))}`;
  const why = kinds.size === 1 ? `: ${[...kinds][0]}` : '';
  return {
    kind: 'invalid',
    text: `${who} are invalid${why}.`,
    more: `${kinds.size === 1 ? formatInvalidDetails(reasons[0]!) : `First reason: ${reasons[0]}. `}Their results cannot be used. Rerun them:`,
    command: mergeRerunCommands(scenarios),
  };
}

/**
 * Merges rerun commands that differ only in the scenario name. Falls back to the first command if they differ
 * in more.
 */
function mergeRerunCommands(scenarios: Result['scenarios']): string {
  const parts = scenarios.map(({ name, again }) => again.split(` run ${name} `));
  const [[before, after] = []] = parts;
  const canMerge = parts.every(
    (halves) => halves.length === 2 && halves[0] === before && halves[1] === after,
  );
  const names = scenarios.map(({ name }) => name).join(' ');
  return canMerge ? `${before} run ${names} ${after}` : scenarios[0]!.again;
}
