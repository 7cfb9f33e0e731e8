/** Skips the searches that call offered functions, before any trial, if no client can offer one. */

import type { PatternConfiguration } from '../../../base/model/candidate.ts';
import { NO_OFFER } from '../../../base/programs/connection-setup.ts';
import { InapplicableScenarioError } from '../inapplicable.ts';
import type { ScenarioLoadRequest } from '../overrides.ts';

export function rejectIfNothingOffered(
  { parsed: { body, source } }: ScenarioLoadRequest,
  patterns: readonly PatternConfiguration[],
): void {
  if (body.chaos?.aim !== 'call' && body.chaos?.aim !== 'give-up') return;
  if (patterns.some((pattern) => pattern.kind === 'connection' && pattern.offering !== undefined)) return;
  throw new InapplicableScenarioError(
    {
      code: 'unsupported',
      message: `${source.name} does not apply: ${NO_OFFER}`,
      where: source.file,
      fix: "take `offer` from the first argument of client(), and call offer({ send: () => socket.send('hello') })",
    },
    NO_OFFER,
  );
}
