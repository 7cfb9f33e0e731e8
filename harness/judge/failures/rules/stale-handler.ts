/** Diagnoses a client whose handlers still act on the end of a socket that it has replaced. */
import { nameConnection, nameNodeFirst } from '../../scoring/programs/trial-wording.ts';
import { getConnection } from '../log-index.ts';
import { type ClosingCall, listClosingCalls, referToAttempt } from './drop.ts';
import { formatTime, type RuleContext, type RuleFinding } from './rule.ts';

/** @param call the first call that closed the current connection, which no timer of the program has made */
export function explainStaleHandler(context: RuleContext, call: ClosingCall): RuleFinding | undefined {
  const { index } = context;
  const { node, at } = call;
  const current = index.list('connect', node).find(({ connection }) => connection === getConnection(call));
  if (!current || !index.canSeeTimers(node)) return undefined;
  const beforeCurrent = { after: -Infinity, until: current.at };
  const replaced = new Set(listClosingCalls(index, node, beforeCurrent).map(getConnection));
  const ended = index
    .list('closed', node, { after: at - index.sameMoment, until: at })
    .find(({ connection }) => replaced.has(connection));
  const old = ended && index.list('connect', node).find(({ connection }) => connection === ended.connection);
  if (!ended || !old) return undefined;
  return {
    diagnosis: {
      rule: 'stale-handler',
      cause: 'The end of an old socket closed the current one.',
      evidence: `${nameNodeFirst(node)} had given ${nameConnection(ended.connection)} up. When its socket ended at ${formatTime(context, ended)}, the program also closed ${nameConnection(current.connection)}.`,
      fix: 'Remove the handlers of a socket when you give it up, or let them return unless it is the current one. In Node.js, keep a listener for `error`.',
    },
    events: [current, ended, call],
    // The log does not show where a handler was added, which is usually where its socket was opened.
    call: referToAttempt(context, old),
  };
}
