/** Words the warning that a cluster was judged as a hub with agents only because its logs look like one. */
import type { ScenarioResult } from '../../harness/base/result.ts';
import { formatList } from '../../harness/base/util/text.ts';

/** Returns undefined if no hub was guessed, or if the user has accepted that warning. */
export function describeGuessedHub(scenarios: readonly ScenarioResult[]): string | undefined {
  const guesses = scenarios.flatMap(({ warnings }) => warnings).filter(({ id }) => id === 'inferred-hub');
  if (guesses.length === 0) return undefined;
  const hubs = new Set(guesses.flatMap(({ subjects = [] }) => subjects));
  return `Only pairs with ${formatList([...hubs])} were judged: set \`run.judges\`.`;
}
