/** Pairs the events `sent` and `delivered` of a live trial, to find how long each message took. */
import type { Link, Ms } from '../../../base/model/cluster.ts';
import type { MessageTransit } from '../../../catalogue/faults/arrivals/earliest.ts';
import type { NetworkObservation } from '../event-log/recorder.ts';

interface SentMessage {
  readonly message: number;
  readonly sentAt: Ms;
  readonly bytes: number;
  readonly isBeforeHandshake: boolean;
}

export class TransitMatcher {
  readonly #onTransit: (link: Link, transit: MessageTransit) => void;
  /** The messages under way, by sender and connection. Each datagram counts as a connection of its own. */
  readonly #underWay = new Map<string, SentMessage[]>();
  /** The connections that have reached the server. */
  readonly #accepted = new Set<string>();

  constructor(onTransit: (link: Link, transit: MessageTransit) => void) {
    this.#onTransit = onTransit;
  }

  /** Takes the observations of each link in the order of time. */
  add({ at, action, node, peer, key }: NetworkObservation): void {
    if (action.kind === 'open' && node === 'server') this.#accepted.add(key!);
    if (action.kind !== 'sent' && action.kind !== 'delivered') return;
    const link = action.kind === 'sent' ? { from: node, to: peer } : { from: peer, to: node };
    const stream = `${link.from} ${link.to} ${key ?? action.message}`;
    const sent = this.#underWay.get(stream) ?? [];
    if (action.kind === 'sent') {
      const isBeforeHandshake = key !== undefined && !this.#accepted.has(key);
      sent.push({ message: action.message, sentAt: at, bytes: action.bytes, isBeforeHandshake });
      this.#underWay.set(stream, sent);
      return;
    }
    while (sent[0] && sent[0].message <= action.message) {
      const { sentAt, bytes, isBeforeHandshake } = sent.shift()!;
      this.#onTransit(link, {
        sentAt,
        arrivedAt: at,
        bytes,
        connection: key ?? 'datagrams',
        isBeforeHandshake,
      });
    }
    if (sent.length === 0) this.#underWay.delete(stream);
  }
}
