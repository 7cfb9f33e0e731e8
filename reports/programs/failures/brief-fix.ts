/** Words the fix of a warning in one row. `--verbose`, `explain` and the reports have the whole fix. */
import type { Diagnosis, DiagnosisRule } from '../../../harness/base/result/failure.ts';

/** What the indentation leaves of 100 columns. */
const MAX_BRIEF_FIX_CHARS = 94;

/** For the usual causes of warnings whose whole fix is longer. Each holds in Node.js and in a page. */
export const BRIEF_FIXES: Readonly<Partial<Record<DiagnosisRule, string>>> = {
  'attempt-hangs': 'Give the whole handshake a deadline, and connect again when it passes.',
  'backoff-not-reset': 'Reset the delay when a connection has completed its handshake.',
  'backoff-too-long': 'Limit the backoff. If the wait is on purpose, export a `recoveryLimit` above it.',
  'graceful-close': 'After a timeout, give the socket up without waiting for the peer to answer its close.',
  'handshake-limit-too-short': 'Allow the handshake several seconds, or more with each failed attempt.',
  'idle-close': 'Keep sending heartbeats well within that limit, or raise the limit.',
  'idle-expiry': 'Keep sending heartbeats well within that limit.',
  'no-backoff': 'Wait longer after each failed attempt, up to a limit and with a random factor.',
  'no-further-attempt':
    'Make every end of a connection or an attempt lead to the next one, and cap the delay.',
  'offline-ignored':
    'Give the socket up on `offline`, and connect if needed on `online`. Cancel a retry in both.',
  'session-not-restored':
    'Send the login and the subscriptions whenever a connection opens, unless the session resumes.',
  'throttled-timer':
    'Ping in answer to the server or from a Worker’s timer, and count the timeout from the ping.',
  'timer-before-input': 'When it fires, wait a moment more, and give up only if nothing has arrived.',
};

/** Returns undefined if no wording fits, because half a fix can mislead. */
export function findBriefFix({ rule, fix }: Diagnosis): string | undefined {
  return fix.length <= MAX_BRIEF_FIX_CHARS ? fix : BRIEF_FIXES[rule];
}
