/** Diagnoses a client whose later connections open with other messages than its first. */
import type { EventOfKind } from '../../../base/event-log.ts';
import type { Symptom } from '../../../base/result/failure.ts';
import { nameConnection, nameNodeFirst } from '../../scoring/trial-wording.ts';
import { formatTime, type RuleContext, type RuleFinding } from './rule.ts';

type Write = EventOfKind<'write'>;

const DIAGNOSES = {
  fewer: {
    rule: 'session-not-restored',
    cause: 'The client does not repeat its opening messages after a reconnect.',
    fix: 'Send the login and the subscriptions whenever a connection opens. If the protocol resumes its session, or a message is meant to be sent once, accept this warning.',
  },
  more: {
    rule: 'session-accumulates',
    cause: 'Each reconnect adds to the opening messages.',
    fix: 'Register each subscription and each listener once, outside the code that connects.',
  },
} as const;

/** @param symptom spans the opening of a later connection */
export function explainOpeningMessages(
  context: RuleContext,
  { node, since, at }: Symptom,
  change: keyof typeof DIAGNOSES,
): RuleFinding | undefined {
  const { index } = context;
  const ups = index.list('up', node, { after: -Infinity, until: at });
  const [first] = ups;
  const later = ups.at(-1);
  if (!first || !later) return undefined;
  // The writes of the handshake have another stack on each connection.
  const listWrites = (up: EventOfKind<'up'>): Write[] =>
    index
      .list('write', node, { after: -Infinity, until: up.at + at - since })
      .filter((write) => write.connection === up.connection && write.at >= up.at);
  const [longer, shorter] = change === 'fewer' ? [first, later] : [later, first];
  const surplus = findSurplusWrite(listWrites(longer), listWrites(shorter));
  return {
    diagnosis: {
      ...DIAGNOSES[change],
      evidence: `${nameNodeFirst(node)} sent ${change} messages at the start of ${nameConnection(later.connection)}, which came up at ${formatTime(context, later)}, than at the start of its first. Heartbeats are not counted.`,
    },
    events: [later],
    call: { site: surplus?.site, skipsTransport: true },
  };
}

/** Returns a write whose call occurs more often in `writes` than in `others`. */
function findSurplusWrite(writes: readonly Write[], others: readonly Write[]): Write | undefined {
  const othersBySite = Map.groupBy(others, ({ site }) => site);
  return writes.find(({ site }) => othersBySite.get(site)?.pop() === undefined);
}
