/** Applies delay, loss, bandwidth limits and other impairments to the IP packets of a link. */
import type { Clock } from '../../../base/model/cluster.ts';
import type { Rng } from '../../../base/stats/random.ts';
import { type CombinedImpairment, dropsEverything } from '../../../catalogue/faults/combine.ts';
import { PacketQueue } from '../../cluster/packet-queue.ts';
import { IP_PROTOCOL_TCP, readIpProtocol, readTcpPorts } from './packet.ts';
import { buildRefusalPackets, buildResetPackets, hasTcpPayload } from './refusal.ts';

/** Answers the packets that the impairment rejects, and leaves all others to a `PacketQueue`. */
export class ImpairedLink {
  readonly #queue: PacketQueue<Buffer>;
  readonly #deliver: (packet: Buffer) => void;
  #impairment: CombinedImpairment = {};

  /**
   * @param deliver Called with each packet that leaves the link, and with replies to the sender, such as TCP
   * resets.
   */
  constructor(clock: Clock, random: Rng, deliver: (packet: Buffer) => void) {
    this.#queue = new PacketQueue(clock, random, deliver, { getConnection: readTcpPorts });
    this.#deliver = deliver;
  }

  /** Whether packets are under way. */
  get isBusy(): boolean {
    return this.#queue.size > 0;
  }

  set(impairment: CombinedImpairment): void {
    this.#impairment = impairment;
    this.#queue.set(impairment);
  }

  /** Sends a packet through the link. The packet's checksum must already be filled in. */
  take(packet: Buffer): void {
    const { cut, reset } = this.#impairment;
    if (dropsEverything(this.#impairment)) return;
    if (cut === 'refuse') {
      for (const answer of buildRefusalPackets(packet)) this.#deliver(answer);
      return;
    }
    // A datagram has no connection to reset, so it is dropped, like TCP data.
    if (reset && (readIpProtocol(packet) !== IP_PROTOCOL_TCP || hasTcpPayload(packet))) {
      for (const answer of buildResetPackets(packet)) this.#deliver(answer);
      return;
    }
    this.#queue.take(packet);
  }
}
