/** One direction of a link on the kernel network, with the faults that impair it. */
import type { Clock } from '../../../../base/model/cluster.ts';
import type { LinkImpairment } from '../../../../base/model/fault.ts';
import type { Rng } from '../../../../base/stats/random.ts';
import {
  type CombinedImpairment,
  combineForHandshakes,
  combineImpairments,
  withoutBandwidthLimit,
} from '../../../../catalogue/faults/combine.ts';
import { PacketQueue } from '../../../cluster/packet-queue.ts';
import { readTcpPorts } from '../../real/packet.ts';
import { hasTcpFlag, parseTcpSegment } from '../../real/tcp-segment.ts';

export class LinkDirection {
  /** All its impairments together. */
  impairment: CombinedImpairment = {};
  readonly #impairments = new Set<LinkImpairment>();
  readonly #queue: PacketQueue<Buffer>;
  /**
   * The path of bare ACKs while the bandwidth is limited. As in virtual time, they skip its queue, so that a
   * backlog in one direction does not stall the other.
   */
  readonly #prioritised: PacketQueue<Buffer>;
  /** The path of SYNs and SYN-ACKs while an impairment spares them. */
  readonly #handshakes: PacketQueue<Buffer>;
  #sparesHandshakes = false;

  constructor(clock: Clock, random: Rng, deliver: (packet: Buffer) => void) {
    this.#queue = new PacketQueue(clock, random.fork('faults'), deliver, { getConnection: readTcpPorts });
    this.#prioritised = new PacketQueue(clock, random.fork('acks'), deliver, { getConnection: readTcpPorts });
    this.#handshakes = new PacketQueue(clock, random.fork('syns'), deliver, { getConnection: readTcpPorts });
  }

  /** Returns a function that removes the impairment. */
  impair(impairment: LinkImpairment): () => void {
    // Copy the impairment, because two fault events may share one object and the set compares by identity.
    const added = { ...impairment };
    this.#impairments.add(added);
    this.#apply();
    return () => {
      this.#impairments.delete(added);
      this.#apply();
    };
  }

  carry(packet: Buffer, isBareAck: boolean): void {
    if (isBareAck && this.impairment.rate !== undefined) this.#prioritised.take(packet);
    else if (this.#sparesHandshakes && isHandshake(packet)) this.#handshakes.take(packet);
    else this.#queue.take(packet);
  }

  #apply(): void {
    this.impairment = combineImpairments(this.#impairments);
    this.#queue.set(this.impairment);
    this.#prioritised.set(withoutBandwidthLimit(this.impairment));
    const ofHandshakes = combineForHandshakes(this.#impairments);
    this.#sparesHandshakes = ofHandshakes !== undefined;
    this.#handshakes.set(ofHandshakes ?? this.impairment);
  }
}

function isHandshake(packet: Buffer): boolean {
  const segment = parseTcpSegment(packet);
  return segment !== undefined && hasTcpFlag(segment, 'syn');
}
