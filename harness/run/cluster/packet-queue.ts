/** Delays, loses, duplicates and holds back the packets of a link, whatever the packets contain. */
import type { Clock, LinkImpairment, Ms } from '../../base/model.ts';
import { type Distribution, parseDistribution } from '../../base/stats/distributions.ts';
import type { Rng } from '../../base/stats/random.ts';

/**
 * Maximum number of packets that a link holds at once. Further packets are dropped, as in a router. The value
 * is a judgement call: a larger queue loses fewer packets, but takes more memory.
 */
export const MAX_QUEUED_PACKETS = 4096;
/**
 * Maximum number of bytes that can queue on a bandwidth-limited link. Further packets are dropped. The value
 * is a judgement call: a larger queue means less loss, but longer delays.
 */
export const MAX_LINK_QUEUE_BYTES = 1 << 20;

interface QueuedPacket<Packet> {
  readonly packet: Packet;
  /** The delivery time, or Infinity while the link holds packets back. */
  due: Ms;
}

/**
 * A link that preserves packet order, as a cable and its queues do: real jitter comes from queueing, and TCP
 * would treat reordering as loss. Only the `reorder` fault, which delays individual packets, changes the
 * order.
 */
export class PacketQueue<Packet extends { readonly length: number }> {
  readonly #clock: Clock;
  readonly #random: Rng;
  readonly #deliver: (packet: Packet) => void;
  readonly #distributions = new Map<string, Distribution>();
  #impairment: LinkImpairment = {};
  /** The packets that await in-order delivery, oldest first. */
  #waiting: QueuedPacket<Packet>[] = [];
  #cancel: (() => void) | undefined;
  /** The number of duplicated or reordered packets in flight, which bypass the ordered queue. */
  #unorderedCount = 0;
  /** The time at which the last queued packet clears the bandwidth limit. */
  #busyUntil: Ms = 0;

  /** @param deliver Called with each packet that leaves the link. */
  constructor(clock: Clock, random: Rng, deliver: (packet: Packet) => void) {
    this.#clock = clock;
    this.#random = random;
    this.#deliver = deliver;
  }

  /**
   * Changes the impairment. Queued packets never wait longer than new packets would, so they arrive in a
   * burst when the link heals.
   */
  set(impairment: LinkImpairment): void {
    this.#impairment = impairment;
    const { cut, delay = 0, jitter = 0, rate = Infinity, draws = [] } = impairment;
    if (cut === 'refuse') this.#waiting = [];
    let transmittedAt = this.#clock.now();
    for (const queued of cut === 'hold' ? [] : this.#waiting) {
      transmittedAt += queued.packet.length / rate;
      // While random delays are active, a packet keeps the delay that was drawn for it.
      if (draws.length === 0 || queued.due === Infinity)
        queued.due = Math.min(queued.due, transmittedAt + delay + jitter);
    }
    this.#busyUntil = Math.min(this.#busyUntil, transmittedAt);
    this.#release();
  }

  /** Sends a packet through the link. The caller handles `refuse` and `reset`, which need a reply. */
  take(packet: Packet): void {
    const { cut, loss = 0, draws = [] } = this.#impairment;
    if (cut === 'drop') return;
    if (loss > 0 && this.#random.float() < loss) return;
    let orderedDelay = 0;
    let reorderDelay = 0;
    for (const { adds, share, law } of draws) {
      if (this.#random.float() >= share) continue;
      const time = this.#getDistribution(law).sample(this.#random);
      if (adds === 'copy') this.#sendUnordered(packet, this.#sampleDelay() + time);
      else if (share < 1) reorderDelay += time;
      else orderedDelay += time;
    }
    if (reorderDelay > 0) this.#sendUnordered(packet, this.#sampleDelay() + orderedDelay + reorderDelay);
    else this.#queue(packet, orderedDelay);
  }

  #queue(packet: Packet, extraDelay: Ms): void {
    const now = this.#clock.now();
    const { cut, rate = Infinity } = this.#impairment;
    const queued = this.#busyUntil > now ? (this.#busyUntil - now) * rate : 0;
    if (queued > MAX_LINK_QUEUE_BYTES || this.#isFull()) return;
    // `rate` is in kB/s, which equals bytes per millisecond.
    this.#busyUntil = Math.max(now, this.#busyUntil) + packet.length / rate;
    const earliest = this.#busyUntil + this.#sampleDelay() + extraDelay;
    const due = cut === 'hold' ? Infinity : Math.max(earliest, this.#waiting.at(-1)?.due ?? 0);
    if (due <= now) {
      this.#deliver(packet);
      return;
    }
    this.#waiting.push({ packet, due });
    if (this.#waiting.length === 1) this.#release();
  }

  #sendUnordered(packet: Packet, after: Ms): void {
    if (this.#isFull()) return;
    this.#unorderedCount++;
    this.#clock.at(this.#clock.now() + after, () => {
      this.#unorderedCount--;
      this.#deliver(packet);
    });
  }

  #isFull(): boolean {
    return this.#waiting.length + this.#unorderedCount >= MAX_QUEUED_PACKETS;
  }

  #sampleDelay(): Ms {
    const { delay = 0, jitter = 0 } = this.#impairment;
    return jitter === 0 ? delay : Math.max(0, delay + jitter * (2 * this.#random.float() - 1));
  }

  #getDistribution(text: string): Distribution {
    const distribution = this.#distributions.get(text) ?? parseDistribution(text);
    this.#distributions.set(text, distribution);
    return distribution;
  }

  /** Delivers the packets that are due, and sets a timer for the next packet. */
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
