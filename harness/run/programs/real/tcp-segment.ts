/** Reads and builds the TCP segments of IPv4 packets. */
import {
  fillChecksum,
  IP_HEADER_BYTES,
  IP_PROTOCOL_TCP,
  isFragment,
  readIpHeaderLength,
  readIpProtocol,
  writeIpHeader,
} from './packet.ts';

export const TCP_FLAGS = { fin: 1, syn: 2, reset: 4, push: 8, ack: 16 } as const;

const TCP_HEADER_BYTES = 20;
const MAX_WINDOW = 0xffff;

export interface TcpAddress {
  /** The four bytes of the IP address. */
  readonly host: Buffer;
  readonly port: number;
}

export interface TcpSegment {
  readonly from: TcpAddress;
  readonly to: TcpAddress;
  readonly sequence: number;
  readonly ack: number;
  readonly flags: number;
  readonly data: Buffer;
}

export function hasTcpFlag({ flags }: TcpSegment, name: keyof typeof TCP_FLAGS): boolean {
  return (flags & TCP_FLAGS[name]) !== 0;
}

/** Returns the sequence number after a segment. A SYN and a FIN each take one. */
export function getSegmentEnd(segment: TcpSegment): number {
  const length =
    segment.data.length + Number(hasTcpFlag(segment, 'syn')) + Number(hasTcpFlag(segment, 'fin'));
  return (segment.sequence + length) >>> 0;
}

/** Returns how far one sequence number is ahead of another, although they wrap around. */
export function subtractSequences(a: number, b: number): number {
  return (a - b) | 0;
}

/** Returns undefined for another protocol, and for a fragment. */
export function parseTcpSegment(packet: Buffer): TcpSegment | undefined {
  if (readIpProtocol(packet) !== IP_PROTOCOL_TCP || isFragment(packet)) return undefined;
  const tcp = packet.subarray(readIpHeaderLength(packet), packet.readUInt16BE(2));
  return {
    from: { host: packet.subarray(12, 16), port: tcp.readUInt16BE(0) },
    to: { host: packet.subarray(16, 20), port: tcp.readUInt16BE(2) },
    sequence: tcp.readUInt32BE(4),
    ack: tcp.readUInt32BE(8),
    flags: tcp[13]!,
    data: tcp.subarray((tcp[12]! >> 4) * 4),
  };
}

/** Builds a packet without options. Linux accepts it even on a connection that uses timestamps. */
export function buildTcpPacket(segment: TcpSegment): Buffer {
  const { from, to, sequence, ack, flags, data } = segment;
  const packet = Buffer.alloc(IP_HEADER_BYTES + TCP_HEADER_BYTES + data.length);
  writeIpHeader(packet, IP_PROTOCOL_TCP, from.host, to.host);
  const tcp = packet.subarray(IP_HEADER_BYTES);
  tcp.writeUInt16BE(from.port, 0);
  tcp.writeUInt16BE(to.port, 2);
  tcp.writeUInt32BE(sequence >>> 0, 4);
  tcp.writeUInt32BE(ack >>> 0, 8);
  tcp[12] = (TCP_HEADER_BYTES / 4) << 4;
  tcp[13] = flags;
  tcp.writeUInt16BE(hasTcpFlag(segment, 'reset') ? 0 : MAX_WINDOW, 14);
  data.copy(tcp, TCP_HEADER_BYTES);
  fillChecksum(packet);
  return packet;
}
