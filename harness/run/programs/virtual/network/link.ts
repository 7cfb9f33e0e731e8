/** One direction of the path between two virtual hosts. */

import type { Ms } from '../../../../base/model/cluster.ts';
import type { LinkImpairment } from '../../../../base/model/fault.ts';
import type { Rng } from '../../../../base/stats/random.ts';
import {
  type CombinedImpairment,
  combineForHandshakes,
  combineImpairments,
  dropsEverything,
  withoutBandwidthLimit,
} from '../../../../catalogue/faults/combine.ts';
import { PacketQueue } from '../../../cluster/packet-queue.ts';
import { addRoundedDelay, type EventQueue } from '../../../cluster/simulated/event-queue.ts';
import { isHttpRequest } from '../../event-log/message-labels.ts';
import { NetworkEvent, type NetworkEventHeap } from './event-heap.ts';
import {
  buildResetInPlaceOf,
  buildResetReply,
  isTcpPacket,
  type TcpPacket,
  type VirtualPacket,
} from './packet.ts';

/**
 * The base delay varies by this share in each direction (a judgement call). Without jitter, a heartbeat and a
 * timer with the same period would tie for ever, and the same one would always win.
 */
const BASE_JITTER_SHARE = 0.1;

/** A host, as its links use it. */
export interface LinkEnd {
  readonly network: { readonly queue: EventQueue; readonly events: NetworkEventHeap };
  readonly name: string;
  readonly address: string;
  readonly isPowered: boolean;
  getLinkTo(peer: LinkEnd): VirtualLink;
  countPacket(to: LinkEnd, packet: VirtualPacket): void;
  receive(packet: VirtualPacket, from: LinkEnd): void;
}

/** Sees the TCP packets of a link. */
export interface PacketInterceptor {
  /** Returns true if it has taken a packet that a host is sending. */
  intercept(packet: TcpPacket, link: VirtualLink): boolean;
  discardsOnArrival(packet: TcpPacket): boolean;
}

interface TravellingPacket {
  readonly packet: VirtualPacket;
  readonly arrivesAt: Ms;
}

/**
 * A packet first passes the impairments, and then travels for the base delay. The link is the event of its
 * next arrival, so packets keep their order.
 */
export class VirtualLink extends NetworkEvent {
  readonly from: LinkEnd;
  readonly to: LinkEnd;
  /** When the link last stopped holding packets back, or Infinity while it holds them. */
  heldUntil: Ms = 0;
  interceptor: PacketInterceptor | undefined;
  /** Whether a connection has begun with a request in plain HTTP/1. */
  hasCarriedHttp = false;
  readonly #events: NetworkEventHeap;
  readonly #baseDelay: Ms;
  readonly #jitterRandom: Rng;
  readonly #impaired: PacketQueue<VirtualPacket>;
  /**
   * The path of bare ACKs while the bandwidth is limited. They skip its queue, as in a router that
   * prioritises them, so that a backlog in one direction does not stall the other.
   */
  readonly #prioritised: PacketQueue<VirtualPacket>;
  /** The path of SYNs and SYN-ACKs while an impairment spares them. */
  readonly #handshakes: PacketQueue<VirtualPacket>;
  #sparesHandshakes = false;
  readonly #impairments = new Set<LinkImpairment>();
  readonly #travelling: TravellingPacket[] = [];
  #impairment: CombinedImpairment = {};

  constructor(from: LinkEnd, to: LinkEnd, baseDelay: Ms, random: Rng) {
    super();
    this.from = from;
    this.to = to;
    this.#events = from.network.events;
    this.#baseDelay = baseDelay;
    this.#jitterRandom = random.fork('jitter');
    const travel = (packet: VirtualPacket): void => this.travel(packet);
    this.#impaired = new PacketQueue(from.network.queue, random.fork('faults'), travel, { getConnection });
    this.#prioritised = new PacketQueue(from.network.queue, random.fork('acks'), travel, { getConnection });
    this.#handshakes = new PacketQueue(from.network.queue, random.fork('syns'), travel, { getConnection });
  }

  get reverse(): VirtualLink {
    return this.to.getLinkTo(this.from);
  }

  /** Adds an impairment, and returns a function that removes it. */
  impair(impairment: LinkImpairment): () => void {
    // Copy the impairment, because two fault events may share one object and the set compares by identity.
    const added = { ...impairment };
    this.#impairments.add(added);
    this.#applyImpairments();
    return () => {
      this.#impairments.delete(added);
      this.#applyImpairments();
    };
  }

  send(packet: VirtualPacket): void {
    if (!this.from.isPowered) return;
    this.from.countPacket(this.to, packet);
    if (packet.data && isTcpPacket(packet) && packet.sequence === 0)
      this.hasCarriedHttp ||= isHttpRequest(packet.data);
    const { cut, reset, rate } = this.#impairment;
    if (dropsEverything(this.#impairment)) return;
    if (
      cut !== 'refuse' &&
      this.interceptor &&
      isTcpPacket(packet) &&
      this.interceptor.intercept(packet, this)
    )
      return;
    if (cut === 'refuse' || (reset && packet.data !== undefined)) this.#reject(packet);
    else if (rate !== undefined && packet.kind === 'ack') this.#prioritised.take(packet);
    else if (this.#sparesHandshakes && (packet.kind === 'syn' || packet.kind === 'syn-ack'))
      this.#handshakes.take(packet);
    else this.#impaired.take(packet);
  }

  happen(): void {
    const { packet } = this.#travelling.shift()!;
    const next = this.#travelling[0];
    if (next) this.#events.put(next.arrivesAt, this);
    if (this.interceptor && isTcpPacket(packet) && this.interceptor.discardsOnArrival(packet)) return;
    this.to.receive(packet, this.from);
  }

  #applyImpairments(): void {
    this.#impairment = combineImpairments(this.#impairments);
    const isHolding = this.#impairment.cut === 'hold' && !dropsEverything(this.#impairment);
    if (isHolding) this.heldUntil = Infinity;
    else this.heldUntil = Math.min(this.heldUntil, this.#events.now());
    this.#impaired.set(this.#impairment);
    this.#prioritised.set(withoutBandwidthLimit(this.#impairment));
    const ofHandshakes = combineForHandshakes(this.#impairments);
    this.#sparesHandshakes = ofHandshakes !== undefined;
    this.#handshakes.set(ofHandshakes ?? this.#impairment);
  }

  /** Resets the packet's connection at both ends. A datagram has no connection, and is only lost. */
  #reject(packet: VirtualPacket): void {
    if (!isTcpPacket(packet) || packet.kind === 'reset') return;
    this.reverse.travel(buildResetReply(packet));
    if (packet.kind !== 'syn') this.travel(buildResetInPlaceOf(packet));
  }

  /** Carries a packet without the impairments. */
  travel(packet: VirtualPacket): void {
    const delay = this.#baseDelay * (1 + BASE_JITTER_SHARE * (2 * this.#jitterRandom.float() - 1));
    const arrivesAt = addRoundedDelay(this.#events.now(), delay);
    this.#travelling.push({ packet, arrivesAt });
    if (this.#travelling.length === 1) this.#events.put(arrivesAt, this);
  }
}

/** All datagrams count as one connection, so that they keep their order. */
function getConnection(packet: VirtualPacket): number {
  return isTcpPacket(packet) ? packet.endId : -1;
}
