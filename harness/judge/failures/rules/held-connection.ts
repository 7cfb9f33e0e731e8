/** Diagnoses a server that turns a returning client away. */
import type { Symptom } from '../../../base/result/failure.ts';
import { pluralize } from '../../../base/util/text.ts';
import { nameConnection, nameNode } from '../../scoring/programs/trial-wording.ts';
import { formatTime, type RuleContext, type RuleFinding } from './rule.ts';

/** Applies only to the built-in client, whose attempts are known to be right. */
export function explainReconnectBlockedByOldConnection(
  context: RuleContext,
  { node, at }: Symptom,
): RuleFinding | undefined {
  const { index, builtInPeer } = context;
  const before = { after: -Infinity, until: at + index.sameMoment };
  const vanished = index.list('exited', node, before).at(-1);
  if (builtInPeer !== 'client' || node === 'server' || !vanished) return undefined;
  const closed = new Set(index.list('closed', 'server', before).map(({ connection }) => connection));
  const accepted = index.list('open', 'server', before).filter(({ peer }) => peer === node);
  const held = accepted.find((open) => open.at < vanished.at && !closed.has(open.connection));
  const later = accepted.filter((open) => open.at > vanished.at);
  if (!held || later.length === 0) return undefined;
  return {
    headline: `the server did not let ${nameNode(node)} back in by ${formatTime(context, { at })}`,
    end: 'server',
    diagnosis: {
      rule: 'old-connection-held',
      cause: 'The server refuses a client while it holds its old connection.',
      evidence: `The client lost ${nameConnection(held.connection)} at ${formatTime(context, vanished)}, without the server’s knowledge. That stayed open, and ${pluralize(later.length, 'new attempt')} reached the server in vain.`,
      fix: 'Let a new connection of a client replace its old one. A client that changes its network cannot close it.',
    },
    events: [held, later[0]],
    call: { site: index.list('listen-called', 'server', before).at(-1)?.site, skipsTransport: true },
  };
}
