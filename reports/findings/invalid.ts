/** Describes invalid scenarios. */

import type { Result } from '../../harness/base/result.ts';
import { fewOf, MOST_NAMES } from '../text.ts';
import type { Statement } from './statement.ts';

/** `late timers` of `late timers: a quarter came 125ms late`: enough for a headline. */
export function causeOf(reason: string): string {
  return reason.split(': ')[0]!;
}

export function detailOf(reason: string): string {
  const detail = reason.split(': ').slice(1).join(': ');
  return detail === '' ? '' : `Details: ${detail}. `;
}

/** A busy machine spoils most scenarios in the same way, so they share a paragraph. */
export function severalInvalid(scenarios: Result['scenarios'], of: number): Statement {
  const reasons = scenarios.map(({ invalid: [reason = ''] }) => reason);
  const kinds = new Set(reasons.map(causeOf));
  const who =
    scenarios.length > MOST_NAMES
      ? `${scenarios.length} of ${of} scenarios`
      : `Scenarios ${fewOf(scenarios.map(({ title }) => title))}`;
  const why = kinds.size === 1 ? `: ${[...kinds][0]}` : '';
  return {
    kind: 'invalid',
    text: `${who} are invalid${why}.`,
    more: `${kinds.size === 1 ? detailOf(reasons[0]!) : `First reason: ${reasons[0]}. `}Their results cannot be used. Rerun them:`,
    command: commandForAll(scenarios),
  };
}

/** One command instead of several that differ only in the name of the scenario. */
function commandForAll(scenarios: Result['scenarios']): string {
  const parts = scenarios.map(({ name, again }) => again.split(` run ${name} `));
  const [[before, after] = []] = parts;
  const alike = parts.every((one) => one.length === 2 && one[0] === before && one[1] === after);
  const names = scenarios.map(({ name }) => name).join(' ');
  return alike ? `${before} run ${names} ${after}` : scenarios[0]!.again;
}
