/**
 * Decides which senders on a port are peers. A sender must be allowed, and must have sent a few heartbeats in
 * sequence. The caller supplies all times.
 */
import type { Ms, NodeId } from '../../base/model/cluster.ts';
import { MINUTE } from '../../base/util/units.ts';
import type { AllowedPeers } from './allowed-peers.ts';
import type { IgnoredMessageCounter } from './ignored.ts';
import { type HeartbeatFields, parseAddressHost, parseHeartbeat } from './receiver.ts';

/**
 * The number of consecutive heartbeats after which a sender is accepted as a peer, so that a stray packet
 * raises no alert. More are required without sequence numbers, because a client that retries looks like a
 * sender of heartbeats. The values are judgement calls.
 */
const HEARTBEATS_TO_ADMIT = { numbered: 3, unnumbered: 10 };
/**
 * Messages without sequence numbers that arrive closer together than this count as one, such as the lines of
 * an HTTP request. A quarter of the heartbeat interval applies if that is shorter.
 */
const MIN_SPACING_MS: Ms = 20;
/**
 * A sender that is not yet accepted as a peer is forgotten after this much silence, or after
 * `FORGET_AFTER_INTERVALS` intervals if that is longer.
 */
const FORGET_AFTER_MS = 10 * MINUTE;
const FORGET_AFTER_INTERVALS = 10;
/** A sender that is not yet accepted as a peer is logged as ignored after this many intervals of silence. */
const LOG_AFTER_INTERVALS = 10;
const MAX_QUOTE_BYTES = 40;
/**
 * The most senders to track that are not yet accepted as peers, to limit memory. A real node is still
 * accepted unless this many unknown senders appear between two of its heartbeats.
 */
const MAX_PENDING_SENDERS = 10_000;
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
class PendingSender {
  readonly held: Arrival[] = [];
  latest: Arrival;
  sendsHeartbeats = false;
  /** The latest message that counted towards accepting the sender as a peer. */
  #counted: Arrival;
  #inOrder = 1;

  constructor(first: Arrival) {
    this.latest = first;
    this.#counted = first;
  }

  /**
   * Counts a message towards accepting its sender as a peer.
   * @param minSpacing a message without a sequence number is not counted if it follows the last counted
   * message sooner than this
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
  /** The senders that are not yet accepted as peers, ordered from least to most recently heard. */
  readonly #pendingSenders = new Map<string, PendingSender>();

  constructor(options: GateOptions) {
    this.#options = options;
  }

  /** The number of senders that have not yet sent enough heartbeats to be accepted or refused as peers. */
  get newcomers(): number {
    return [...this.#pendingSenders.values()].filter(({ sendsHeartbeats }) => !sendsHeartbeats).length;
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
    const sender = this.#pendingSenders.get(key) ?? new PendingSender(arrival);
    this.#pendingSenders.delete(key);
    this.#pendingSenders.set(key, sender);
    sender.heard(arrival, Math.min(MIN_SPACING_MS, interval / 4));
    sender.held.push(arrival);
    if (sender.sendsHeartbeats) {
      const released = sender.held.splice(0);
      if (isAllowed) return released;
      ignored.add('not allowed', describeSender(arrival), at, released.length);
    } else if (sender.held.length > MAX_HELD_MESSAGES)
      ignored.add('stray', describeSender(sender.held.shift()!), at);
    if (this.#pendingSenders.size > MAX_PENDING_SENDERS) this.forgetSilent(at);
    return [];
  }

  /**
   * Forgets the senders that are not accepted as peers and have long been silent. If too many remain, it
   * forgets the least recently heard too. It also logs the least recently heard of the rest if that sender
   * has fallen silent.
   */
  forgetSilent(now: Ms): void {
    const since = now - Math.max(FORGET_AFTER_MS, FORGET_AFTER_INTERVALS * this.#options.interval);
    for (const [key, { latest }] of this.#pendingSenders) {
      if (latest.at > since && this.#pendingSenders.size <= MAX_PENDING_SENDERS) break;
      this.#forget(key, now);
    }
    const [oldest] = this.#pendingSenders.values();
    if (
      oldest &&
      oldest.held.length > 0 &&
      now - oldest.latest.at > LOG_AFTER_INTERVALS * this.#options.interval
    )
      this.#options.ignored.add('stray', describeSender(oldest.latest), now, 0);
  }

  /** Counts the messages of all senders that were never accepted as peers as ignored. */
  end(now: Ms): void {
    for (const key of this.#pendingSenders.keys()) this.#forget(key, now);
  }

  #forget(key: string, now: Ms): void {
    const { held, latest } = this.#pendingSenders.get(key)!;
    this.#pendingSenders.delete(key);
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
