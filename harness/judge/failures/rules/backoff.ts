/** Diagnoses a client that comes back late because of its retry delay, or of an attempt that hangs. */
import type { Symptom } from '../../../base/result/failure.ts';
import { formatLength, nameNode } from '../../scoring/programs/trial-wording.ts';
import { diagnoseMissingConnection } from './no-recovery.ts';
import { findRetryTimer } from './retry-timer.ts';
import { formatTime, nameTimer, type RuleContext, type RuleFinding } from './rule.ts';

export function explainKeptBackoff(
  context: RuleContext,
  { node, since, at }: Symptom,
): RuleFinding | undefined {
  const { index } = context;
  const [attempt] = index.list('connect', node, {
    after: at - index.sameMoment,
    until: at + index.sameMoment,
  });
  const retry = attempt && findRetryTimer(index, attempt);
  if (!retry || retry.set.at < since - index.sameMoment) return undefined;
  return {
    diagnosis: {
      rule: 'backoff-not-reset',
      cause: 'The backoff continues where the last outage left it.',
      evidence: `At ${formatTime(context, retry.set)}, ${nameNode(node)} set ${nameTimer(retry)} to retry after ${formatLength(retry.set.delay)}, although the outage had only begun.`,
      fix: 'Set the delay, or the count of attempts, back to its first value when a connection has completed its handshake.',
    },
    events: [retry.set, attempt],
    call: { site: retry.set.site },
  };
}

/** Looks at the last moment in which the attempt was still pending. */
export function explainUnlimitedAttempt(context: RuleContext, symptom: Symptom): RuleFinding | undefined {
  return diagnoseMissingConnection(context, { ...symptom, at: symptom.at - context.index.sameMoment });
}
