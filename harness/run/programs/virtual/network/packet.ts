/** The packets of the virtual network. */
import type { Ms } from '../../../../base/model/cluster.ts';
import { MTU, TCP_HEADERS } from '../../../../base/wire.ts';

export const MAX_SEGMENT_BYTES = MTU - TCP_HEADERS;
/** The IP and ICMP headers of an error, which are followed by the start of the packet that caused it. */
const ICMP_HEADERS = 28;
/** RFC 1812, section 4.3.2.3. */
const MAX_ICMP_ERROR_BYTES = 576;

/** The sequence numbers from `start` up to, but without, `end`. */
export interface SequenceRange {
  readonly start: number;
  readonly end: number;
}

interface BasePacket {
  /** The size on the wire in bytes, with headers. */
  readonly length: number;
  readonly fromPort: number;
  readonly toPort: number;
}

export interface UdpPacket extends BasePacket {
  readonly kind: 'datagram';
  readonly data: Buffer;
}

/** The ICMP error with which a host answers a datagram for a closed port. */
interface PortUnreachablePacket extends BasePacket {
  readonly kind: 'port-unreachable';
  readonly data: undefined;
}

/** Sequence numbers count the bytes of a stream from 0. A FIN counts as one byte, and a SYN as none. */
export interface TcpPacket extends BasePacket {
  /** A `probe` asks for an `ack`, for keepalive or because the receive window is closed. */
  readonly kind: 'syn' | 'syn-ack' | 'data' | 'fin' | 'ack' | 'probe' | 'reset';
  /** The `id` of the connection end that the packet is for. */
  readonly endId: number;
  readonly sequence: number;
  readonly data: Buffer | undefined;
  /** The sequence number that the sender expects next. */
  readonly ack: number;
  /** The first sequence number that the sender has no room for. */
  readonly windowEnd: number;
  /** The data that the sender holds beyond a missing segment. */
  readonly selectiveAcks: readonly SequenceRange[];
  /** The timestamp option (RFC 7323). */
  readonly sentAt: Ms;
  /** The `sentAt` of the packet that this packet acknowledges. */
  readonly echo: Ms;
}

export type VirtualPacket = TcpPacket | UdpPacket | PortUnreachablePacket;

export function isTcpPacket(packet: VirtualPacket): packet is TcpPacket {
  return packet.kind !== 'datagram' && packet.kind !== 'port-unreachable';
}

/**
 * The two ends of a connection have the ids 2n and 2n + 1. Ids are never reused, so a packet of an old
 * connection cannot be mistaken for one of a new connection between the same ports.
 */
export function getOppositeEndId(endId: number): number {
  return endId ^ 1;
}

export function buildPortUnreachableReply({ length, fromPort, toPort }: UdpPacket): PortUnreachablePacket {
  return {
    kind: 'port-unreachable',
    length: Math.min(ICMP_HEADERS + length, MAX_ICMP_ERROR_BYTES),
    fromPort: toPort,
    toPort: fromPort,
    data: undefined,
  };
}

/** Builds the reset with which the receiver of `packet` rejects it. */
export function buildResetReply(packet: TcpPacket): TcpPacket {
  return {
    ...buildResetInPlaceOf(packet),
    fromPort: packet.toPort,
    toPort: packet.fromPort,
    endId: getOppositeEndId(packet.endId),
  };
}

/** Builds a reset that seems to come from the sender of `packet`. */
export function buildResetInPlaceOf(packet: TcpPacket): TcpPacket {
  return { ...packet, kind: 'reset', length: packet.length - (packet.data?.length ?? 0), data: undefined };
}
