/** What an impaired link does to single packets. */
import type { Clock, Impairment, Ms } from '../../../base/model.ts';
import { type Distribution, parseDistribution } from '../../../base/stats/distributions.ts';
import type { Rng } from '../../../base/stats/random.ts';
import { protocolOf, TCP } from './packet.ts';
import { carriesData, refusals, resets } from './refusal.ts';

/** Packets that can wait at once, for whatever reason. Beyond that, new ones are lost, as in a router. */
export const MOST_PACKETS = 4096;
/** Bytes that can wait for their turn on a slow link. */
export const MOST_QUEUED = 1 << 20;

interface Waiting {
  readonly packet: Buffer;
  /** Infinity while it is held back. */
  due: Ms;
}

/**
 * A link keeps the order of packets, as a cable and the queues along it do: real jitter comes from queues, and TCP would take
 * overtaken packets for lost ones. So a packet arrives no earlier than those before it. Only random delays of single packets (the fault
 * `reorder`) let others overtake.
 */
export class ImpairedLink {
  readonly #clock: Clock;
  readonly #random: Rng;
  readonly #deliver: (packet: Buffer) => void;
  readonly #laws = new Map<string, Distribution>();
  #impairment: Impairment = {};
  /** In the order of arrival. */
  #waiting: Waiting[] = [];
  #cancel: (() => void) | undefined;
  /** Packets on a way of their own. */
  #astray = 0;
  /** When the last packet has passed a slow link. */
  #busyUntil: Ms = 0;

  /** @param deliver called with each packet that leaves the link, and with answers to the sender */
  constructor(clock: Clock, random: Rng, deliver: (packet: Buffer) => void) {
    this.#clock = clock;
    this.#random = random;
    this.#deliver = deliver;
  }

  /** Packets that wait never wait longer than new ones would, so everything arrives in a burst when the link heals. */
  set(impairment: Impairment): void {
    this.#impairment = impairment;
    const { cut, delay = 0, jitter = 0, rate = Infinity, draws = [] } = impairment;
    if (cut === 'refuse') this.#waiting = [];
    let passed = this.#clock.now();
    for (const one of cut === 'hold' ? [] : this.#waiting) {
      passed += one.packet.length / rate;
      // a delay that was drawn is the packet's own
      if (draws.length === 0 || one.due === Infinity) one.due = Math.min(one.due, passed + delay + jitter);
    }
    this.#busyUntil = Math.min(this.#busyUntil, passed);
    this.#release();
  }

  /** The packet is complete, with its checksum. */
  take(packet: Buffer): void {
    const { cut, reset, loss = 0, draws = [] } = this.#impairment;
    if (cut === 'drop') return;
    if (cut === 'refuse') {
      for (const answer of refusals(packet)) this.#deliver(answer);
      return;
    }
    // a datagram has no connection to reset: it is lost like the data of one
    if (reset && (protocolOf(packet) !== TCP || carriesData(packet))) {
      for (const answer of resets(packet)) this.#deliver(answer);
      return;
    }
    if (loss > 0 && this.#random.float() < loss) return;
    let inOrder = 0;
    let alone = 0;
    for (const { adds, share, law } of draws) {
      if (this.#random.float() >= share) continue;
      const time = this.#law(law).sample(this.#random);
      if (adds === 'copy') this.#sendAstray(packet, this.#delay() + time);
      else if (share < 1) alone += time;
      else inOrder += time;
    }
    if (alone > 0) this.#sendAstray(packet, this.#delay() + inOrder + alone);
    else this.#queue(packet, inOrder);
  }

  #queue(packet: Buffer, more: Ms): void {
    const now = this.#clock.now();
    const { cut, rate = Infinity } = this.#impairment;
    const queued = this.#busyUntil > now ? (this.#busyUntil - now) * rate : 0;
    if (queued > MOST_QUEUED || this.#isFull()) return;
    // kilobytes per second are bytes per millisecond
    this.#busyUntil = Math.max(now, this.#busyUntil) + packet.length / rate;
    const earliest = this.#busyUntil + this.#delay() + more;
    const due = cut === 'hold' ? Infinity : Math.max(earliest, this.#waiting.at(-1)?.due ?? 0);
    if (due <= now) {
      this.#deliver(packet);
      return;
    }
    this.#waiting.push({ packet, due });
    if (this.#waiting.length === 1) this.#release();
  }

  #sendAstray(packet: Buffer, after: Ms): void {
    if (this.#isFull()) return;
    this.#astray++;
    this.#clock.at(this.#clock.now() + after, () => {
      this.#astray--;
      this.#deliver(packet);
    });
  }

  #isFull(): boolean {
    return this.#waiting.length + this.#astray >= MOST_PACKETS;
  }

  #delay(): Ms {
    const { delay = 0, jitter = 0 } = this.#impairment;
    return jitter === 0 ? delay : Math.max(0, delay + jitter * (2 * this.#random.float() - 1));
  }

  #law(text: string): Distribution {
    const known = this.#laws.get(text) ?? parseDistribution(text);
    this.#laws.set(text, known);
    return known;
  }

  /** Delivers what is due, and comes back for the rest. */
  #release(): void {
    this.#cancel?.();
    const now = this.#clock.now();
    const first = this.#waiting.findIndex(({ due }) => due > now);
    const due = this.#waiting.splice(0, first < 0 ? this.#waiting.length : first);
    for (const { packet } of due) this.#deliver(packet);
    const next = this.#waiting[0]?.due ?? Infinity;
    this.#cancel = next === Infinity ? undefined : this.#clock.at(next, () => this.#release());
  }
}
