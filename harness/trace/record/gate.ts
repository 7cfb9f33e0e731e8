/**
 * Decides which senders on a port are peers. A sender must be allowed, and must have sent a few heartbeats in
 * sequence. The caller supplies all times.
 */
import type { Ms, NodeId } from '../../base/model.ts';
import { MINUTE } from '../../base/util/units.ts';
import type { AllowedPeers } from './allowed-peers.ts';
import type { IgnoredMessageCounter } from './ignored.ts';
import { type HeartbeatFields, parseAddressHost, parseHeartbeat } from './receiver.ts';

/**
 * The number of heartbeats in sequence that admit a sender. More are required without sequence numbers,
 * because a client that retries looks the same.
 */
const HEARTBEATS_TO_ADMIT = { numbered: 3, unnumbered: 10 };
/** Unnumbered messages that arrive closer together than this count as one, such as the lines of a request. */
const MIN_SPACING_MS: Ms = 20;
/** A newcomer is forgotten after this much silence, or after `FORGET_AFTER_INTERVALS` if that is longer. */
const FORGET_AFTER_MS = 10 * MINUTE;
const FORGET_AFTER_INTERVALS = 10;
/** A stray sender is logged after this many intervals of silence, well before it is forgotten. */
const LOG_AFTER_INTERVALS = 10;
const MAX_QUOTE_BYTES = 40;
/**
 * Limits memory. A real node is still admitted unless this many unknown senders appear between two of its
 * heartbeats.
 */
const MAX_NEWCOMERS = 10_000;
const MAX_HELD_MESSAGES = 64;

interface Arrival {
  readonly heartbeat: HeartbeatFields;
  readonly source: string;
  readonly at: Ms;
  /** The start of the message, if the message is malformed. */
  quote?: string;
}

interface GateOptions {
  readonly interval: Ms;
  /** The allowlist from `--peers`. By default, every sender is allowed. */
  readonly allowed?: AllowedPeers | undefined;
  readonly ignored: IgnoredMessageCounter;
  isPeer(name: NodeId): boolean;
}

/** A sender that has not been admitted as a peer yet. */
class Newcomer {
  readonly held: Arrival[] = [];
  latest: Arrival;
  sendsHeartbeats = false;
  /** The latest arrival that counted towards admission. */
  #counted: Arrival;
  #inOrder = 1;

  constructor(first: Arrival) {
    this.latest = first;
    this.#counted = first;
  }

  /**
   * Counts a message towards admission.
   * @param minSpacing an unnumbered message that follows the last counted message sooner than this is not
   * counted
   */
  heard(arrival: Arrival, minSpacing: Ms): void {
    this.latest = arrival;
    if (this.sendsHeartbeats) return;
    const seq = arrival.heartbeat.seq;
    const before = this.#counted.heartbeat.seq;
    const isNumbered = seq !== undefined && before !== undefined;
    if (isNumbered ? seq === before : arrival.at - this.#counted.at < minSpacing) return;
    this.#inOrder = isNumbered && seq < before ? 1 : this.#inOrder + 1;
    this.#counted = arrival;
    this.sendsHeartbeats =
      this.#inOrder >= (isNumbered ? HEARTBEATS_TO_ADMIT.numbered : HEARTBEATS_TO_ADMIT.unnumbered);
  }
}

export class PeerAdmissionGate {
  readonly #options: GateOptions;
  /** The senders awaiting admission, ordered from least to most recently heard. */
  readonly #newcomers = new Map<string, Newcomer>();

  constructor(options: GateOptions) {
    this.#options = options;
  }

  /** The number of senders that have not yet sent enough heartbeats to be classified. */
  get newcomers(): number {
    return [...this.#newcomers.values()].filter(({ sendsHeartbeats }) => !sendsHeartbeats).length;
  }

  /**
   * Handles a message. If its sender is a peer, returns any heartbeats held back before admission, followed
   * by this heartbeat. For other senders, returns an empty array.
   * @param bytes a datagram or a line
   * @param source the sender's address and port, used as its name if the heartbeat has none
   */
  received(bytes: Uint8Array, source: string, at: Ms): Arrival[] {
    const { allowed, ignored, isPeer, interval } = this.#options;
    const arrival: Arrival = { heartbeat: parseHeartbeat(bytes), source, at };
    const name = arrival.heartbeat.peer ?? source;
    const isAllowed = !allowed || (allowed.hasName(name) && allowed.hasAddress(parseAddressHost(source)));
    if (isAllowed && isPeer(name)) return [arrival];
    if (arrival.heartbeat.malformed) arrival.quote = quoteSafely(bytes);
    // Names cannot contain spaces, so a refused sender never shares a key with a peer of the same name.
    const key = isAllowed ? name : `${name} refused`;
    const newcomer = this.#newcomers.get(key) ?? new Newcomer(arrival);
    this.#newcomers.delete(key);
    this.#newcomers.set(key, newcomer);
    newcomer.heard(arrival, Math.min(MIN_SPACING_MS, interval / 4));
    newcomer.held.push(arrival);
    if (newcomer.sendsHeartbeats) {
      const released = newcomer.held.splice(0);
      if (isAllowed) return released;
      ignored.add('not allowed', describeSender(arrival), at, released.length);
    } else if (newcomer.held.length > MAX_HELD_MESSAGES)
      ignored.add('stray', describeSender(newcomer.held.shift()!), at);
    if (this.#newcomers.size > MAX_NEWCOMERS) this.forgetSilent(at);
    return [];
  }

  /**
   * Forgets newcomers that have long been silent, and the oldest newcomers beyond the limit. Also logs the
   * oldest remaining newcomer if it has fallen silent.
   */
  forgetSilent(now: Ms): void {
    const since = now - Math.max(FORGET_AFTER_MS, FORGET_AFTER_INTERVALS * this.#options.interval);
    for (const [key, { latest }] of this.#newcomers) {
      if (latest.at > since && this.#newcomers.size <= MAX_NEWCOMERS) break;
      this.#forget(key, now);
    }
    const [oldest] = this.#newcomers.values();
    if (
      oldest &&
      oldest.held.length > 0 &&
      now - oldest.latest.at > LOG_AFTER_INTERVALS * this.#options.interval
    )
      this.#options.ignored.add('stray', describeSender(oldest.latest), now, 0);
  }

  /** Counts the messages of all senders that were never admitted as strays. */
  end(now: Ms): void {
    for (const key of this.#newcomers.keys()) this.#forget(key, now);
  }

  #forget(key: string, now: Ms): void {
    const { held, latest } = this.#newcomers.get(key)!;
    this.#newcomers.delete(key);
    if (held.length > 0) this.#options.ignored.add('stray', describeSender(latest), now, held.length);
  }
}

function describeSender({ heartbeat: { peer }, source, quote }: Arrival): string {
  if (peer !== undefined) return `${peer} at ${parseAddressHost(source)}`;
  return quote === undefined ? source : `${source}, which sent "${quote}"`;
}

/** Returns the start of a message as printable ASCII, so that untrusted input cannot control the terminal. */
function quoteSafely(bytes: Uint8Array): string {
  const text = Buffer.from(bytes.subarray(0, MAX_QUOTE_BYTES)).toString('latin1').trim();
  return text.replace(/[^ -~]/g, '?');
}
