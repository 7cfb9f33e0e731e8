/** Decides who of all that reach a port is a peer: whoever is allowed, and has sent a few heartbeats in order. Uses no clock. */
import type { Ms, NodeId } from '../../base/model.ts';
import { MINUTE } from '../../base/util/units.ts';
import type { AllowedPeers } from './allowed-peers.ts';
import type { Ignored } from './ignored.ts';
import { type HeartbeatFields, hostOf, parseHeartbeat } from './receiver.ts';

/** So many make a peer. Without numbers it takes more, because a client that tries again looks the same. */
const IN_ORDER = { numbered: 3, unnumbered: 10 };
/** What has no numbers and comes closer together is one message, such as the lines of a request. */
const APART: Ms = 20;
/** A newcomer is forgotten after so long a silence, or after so many intervals if that is longer. */
const PATIENCE = 10 * MINUTE;
const PATIENT_INTERVALS = 10;
/** A stray is named sooner: after so many intervals of silence. */
const NAMED_AFTER = 10;
const LONGEST_QUOTE = 40;
/** These limit memory. A node gets in unless so many strangers come between two of its heartbeats. */
const MOST_NEWCOMERS = 10_000;
const MOST_HELD = 64;

interface Arrival {
  readonly heartbeat: HeartbeatFields;
  readonly source: string;
  readonly at: Ms;
  /** How it begins, if it is malformed. */
  quote?: string;
}

interface GateOptions {
  readonly interval: Ms;
  /** Default: everybody. */
  readonly allowed?: AllowedPeers | undefined;
  readonly ignored: Ignored;
  isPeer(name: NodeId): boolean;
}

/** A sender that is no peer yet. */
class Newcomer {
  readonly held: Arrival[] = [];
  latest: Arrival;
  sendsHeartbeats = false;
  /** The latest one that counted. */
  #counted: Arrival;
  #inOrder = 1;

  constructor(first: Arrival) {
    this.latest = first;
    this.#counted = first;
  }

  /** @param apart what comes sooner, and has no number, does not count */
  heard(arrival: Arrival, apart: Ms): void {
    this.latest = arrival;
    if (this.sendsHeartbeats) return;
    const seq = arrival.heartbeat.seq;
    const before = this.#counted.heartbeat.seq;
    const isNumbered = seq !== undefined && before !== undefined;
    if (isNumbered ? seq === before : arrival.at - this.#counted.at < apart) return;
    this.#inOrder = isNumbered && seq < before ? 1 : this.#inOrder + 1;
    this.#counted = arrival;
    this.sendsHeartbeats = this.#inOrder >= (isNumbered ? IN_ORDER.numbered : IN_ORDER.unnumbered);
  }
}

export class Gate {
  readonly #options: GateOptions;
  /** Whoever was heard last is at the end. */
  readonly #newcomers = new Map<string, Newcomer>();

  constructor(options: GateOptions) {
    this.#options = options;
  }

  /** Senders of which nobody knows yet whether they send heartbeats. */
  get newcomers(): number {
    return [...this.#newcomers.values()].filter(({ sendsHeartbeats }) => !sendsHeartbeats).length;
  }

  /**
   * Returns the heartbeats of a peer, in order: this one, after those that had to wait for it. Empty for anybody else.
   * @param bytes a datagram or a line
   * @param source the sender's address and port, its name if the heartbeat has none
   */
  received(bytes: Uint8Array, source: string, at: Ms): Arrival[] {
    const { allowed, ignored, isPeer, interval } = this.#options;
    const arrival: Arrival = { heartbeat: parseHeartbeat(bytes), source, at };
    const name = arrival.heartbeat.peer ?? source;
    const isAllowed = !allowed || (allowed.hasName(name) && allowed.hasAddress(hostOf(source)));
    if (isAllowed && isPeer(name)) return [arrival];
    if (arrival.heartbeat.malformed) arrival.quote = quoteOf(bytes);
    // no name has a space, so a stranger never speaks for a peer of the same name
    const key = isAllowed ? name : `${name} refused`;
    const newcomer = this.#newcomers.get(key) ?? new Newcomer(arrival);
    this.#newcomers.delete(key);
    this.#newcomers.set(key, newcomer);
    newcomer.heard(arrival, Math.min(APART, interval / 4));
    newcomer.held.push(arrival);
    if (newcomer.sendsHeartbeats) {
      const all = newcomer.held.splice(0);
      if (isAllowed) return all;
      ignored.add('not allowed', senderOf(arrival), at, all.length);
    } else if (newcomer.held.length > MOST_HELD) ignored.add('stray', senderOf(newcomer.held.shift()!), at);
    if (this.#newcomers.size > MOST_NEWCOMERS) this.forgetSilent(at);
    return [];
  }

  /** Names a newcomer that has fallen silent. Forgets those that stay so, and the oldest beyond the limit. */
  forgetSilent(now: Ms): void {
    const since = now - Math.max(PATIENCE, PATIENT_INTERVALS * this.#options.interval);
    for (const [key, { latest }] of this.#newcomers) {
      if (latest.at > since && this.#newcomers.size <= MOST_NEWCOMERS) break;
      this.#forget(key, now);
    }
    const [oldest] = this.#newcomers.values();
    if (oldest && oldest.held.length > 0 && now - oldest.latest.at > NAMED_AFTER * this.#options.interval)
      this.#options.ignored.add('stray', senderOf(oldest.latest), now, 0);
  }

  /** Whoever is no peer by now was a stray. */
  end(now: Ms): void {
    for (const key of this.#newcomers.keys()) this.#forget(key, now);
  }

  #forget(key: string, now: Ms): void {
    const { held, latest } = this.#newcomers.get(key)!;
    this.#newcomers.delete(key);
    if (held.length > 0) this.#options.ignored.add('stray', senderOf(latest), now, held.length);
  }
}

function senderOf({ heartbeat: { peer }, source, quote }: Arrival): string {
  if (peer !== undefined) return `${peer} at ${hostOf(source)}`;
  return quote === undefined ? source : `${source}, which sent "${quote}"`;
}

/** Strangers write it, so nothing of it may steer a terminal. */
function quoteOf(bytes: Uint8Array): string {
  const text = Buffer.from(bytes.subarray(0, LONGEST_QUOTE)).toString('latin1').trim();
  return text.replace(/[^ -~]/g, '?');
}
