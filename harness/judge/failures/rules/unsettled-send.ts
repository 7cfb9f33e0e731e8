/** Diagnoses why a promise that `send` returned has not settled. */
import type { Symptom } from '../../../base/result/failure.ts';
import { pluralize } from '../../../base/util/text.ts';
import { formatLength, nameConnection, nameNode } from '../../scoring/programs/trial-wording.ts';
import { formatTime, type RuleContext, type RuleFinding } from './rule.ts';

/** Returns undefined unless the connection on which the message was sent has ended. */
export function explainUnsettledSend(context: RuleContext, { node, at }: Symptom): RuleFinding | undefined {
  const { index } = context;
  const counts = index.list('counts', node, { after: -Infinity, until: at + index.sameMoment }).at(-1);
  if (!counts?.sends?.oldest) return undefined;
  const { pending, oldest } = counts.sends;
  const afterCall = { after: oldest.calledBy - index.sameMoment, until: at };
  const down = index.list('down', node, afterCall).find(({ report }) => report === oldest.report);
  if (!down) return undefined;
  return {
    diagnosis: {
      rule: 'send-outlives-connection',
      cause: 'A send outlived its connection.',
      evidence: `When ${nameNode(node)} gave ${nameConnection(down.connection)} up at ${formatTime(context, down)}, the promise of a send() at ${formatTime(context, { at: oldest.calledBy })} was pending. It still was ${formatLength(at - down.at)} later, when ${pluralize(pending, 'promise')} had not settled.`,
      fix: 'When a connection ends, reject every send that waits on it, or send it again on the next one. Look for a wait for `drain`, for a write callback or for an acknowledgement, and for a queue behind it.',
    },
    events: [down],
    // No line shows a rejection that is missing. The call of down() only says which file it concerns.
    call: { site: undefined },
    otherCalls: [{ site: down.site }],
  };
}
