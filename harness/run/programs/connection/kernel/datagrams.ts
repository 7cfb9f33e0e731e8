/** Reports the UDP datagrams that cross a link of the kernel network. */
import type { NetworkAction } from '../../../../base/event-log.ts';
import { readPayload } from '../../event-log/message-tap.ts';
import { IP_PROTOCOL_UDP, readIpHeaderLength, readIpProtocol } from '../../real/packet.ts';

const UDP_HEADER_BYTES = 8;
const FRAGMENT_OFFSET_MASK = 0x1fff;

export interface SentDatagram {
  readonly fromPort: number;
  readonly action: NetworkAction & { readonly kind: 'sent' };
}

export class DatagramWatch {
  readonly #keepsPayloads: boolean;
  readonly #numbers = new WeakMap<Buffer, number>();
  #count = 0;

  constructor(keepsPayloads: boolean) {
    this.#keepsPayloads = keepsPayloads;
  }

  /** Returns undefined unless the packet is a datagram, or the first fragment of one. */
  recordSent(packet: Buffer): SentDatagram | undefined {
    const isLaterFragment = (packet.readUInt16BE(6) & FRAGMENT_OFFSET_MASK) !== 0;
    if (readIpProtocol(packet) !== IP_PROTOCOL_UDP || isLaterFragment) return undefined;
    const udp = packet.subarray(readIpHeaderLength(packet));
    const message = ++this.#count;
    this.#numbers.set(packet, message);
    return {
      fromPort: udp.readUInt16BE(0),
      action: {
        kind: 'sent',
        message,
        bytes: udp.readUInt16BE(4) - UDP_HEADER_BYTES,
        ...(this.#keepsPayloads && { payload: readPayload(udp.subarray(UDP_HEADER_BYTES)) }),
      },
    };
  }

  recordArrival(packet: Buffer): NetworkAction | undefined {
    const message = this.#numbers.get(packet);
    return message === undefined ? undefined : { kind: 'delivered', message };
  }
}
