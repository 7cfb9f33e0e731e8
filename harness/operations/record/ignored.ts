/** Counts messages that are not heartbeats of a peer, and logs their senders at a limited rate. */
import type { Ms } from '../../base/model/cluster.ts';
import { HOUR } from '../../base/util/units.ts';

/**
 * For each reason to ignore a message: the text to log, and the maximum number of senders to log per hour.
 */
const REASONS = {
  stray: { why: 'too few heartbeats in sequence', mostNamed: 1 },
  'not allowed': { why: 'not allowed by --peers', mostNamed: 10 },
  'too many peers': { why: 'the peer limit has been reached', mostNamed: 10 },
} as const;

export type IgnoreReason = keyof typeof REASONS;

export class IgnoredMessageCounter {
  /** The number of ignored messages, by reason. */
  readonly counts: Record<IgnoreReason, number> = { stray: 0, 'not allowed': 0, 'too many peers': 0 };
  readonly #say: (line: string, at: Ms) => void;
  readonly #named = new Map<IgnoreReason, { readonly since: Ms; readonly senders: Set<string> }>();

  constructor(say: (line: string, at: Ms) => void) {
    this.#say = say;
  }

  add(reason: IgnoreReason, sender: string, at: Ms, messages = 1): void {
    this.counts[reason] += messages;
    let named = this.#named.get(reason);
    if (!named || at - named.since >= HOUR) {
      named = { since: at, senders: new Set() };
      this.#named.set(reason, named);
    }
    const { why, mostNamed } = REASONS[reason];
    if (named.senders.has(sender) || named.senders.size === mostNamed) return;
    const isLast = named.senders.add(sender).size === mostNamed;
    this.#say(
      `ignores ${sender}: ${why}${isLast ? '. Similar senders will be counted but not logged for the next hour' : ''}`,
      at,
    );
  }
}
