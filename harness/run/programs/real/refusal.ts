/**
 * Builds the replies that a host sends for an unknown connection or a closed port: TCP resets and ICMP
 * errors.
 */
import {
  computeInternetChecksum,
  IP_HEADER_BYTES,
  IP_PROTOCOL_ICMP,
  IP_PROTOCOL_UDP,
  isFragment,
  readIpHeaderLength,
  readIpProtocol,
  writeIpHeader,
} from './packet.ts';
import {
  buildTcpPacket,
  getSegmentEnd,
  hasTcpFlag,
  parseTcpSegment,
  TCP_FLAGS,
  type TcpSegment,
} from './tcp-segment.ts';

const NO_DATA = Buffer.alloc(0);

/**
 * Returns the RST packets that break a TCP packet's connection at both ends. Returns none for a packet
 * without data, such as a SYN or a bare ACK.
 */
export function buildResetPackets(packet: Buffer): Buffer[] {
  return hasTcpPayload(packet) ? buildRefusalPackets(packet) : [];
}

/**
 * Returns the packets that reject a packet: RSTs for a new or existing TCP connection, or ICMP port
 * unreachable for UDP.
 */
export function buildRefusalPackets(packet: Buffer): Buffer[] {
  if (isFragment(packet)) return [];
  if (readIpProtocol(packet) === IP_PROTOCOL_UDP) return [buildPortUnreachable(packet)];
  const segment = parseTcpSegment(packet);
  if (!segment || hasTcpFlag(segment, 'reset')) return [];
  const answer = buildRawResetReply(segment);
  if (hasTcpFlag(segment, 'syn')) return [answer];
  return [answer, buildTcpPacket({ ...segment, flags: TCP_FLAGS.reset | TCP_FLAGS.ack, data: NO_DATA })];
}

export function hasTcpPayload(packet: Buffer): boolean {
  return Boolean(parseTcpSegment(packet)?.data.length);
}

/** Builds the RST with which a host answers a segment of a connection that it does not know (RFC 9293). */
export function buildRawResetReply(segment: TcpSegment): Buffer {
  const reply = { from: segment.to, to: segment.from, data: NO_DATA };
  if (hasTcpFlag(segment, 'ack'))
    return buildTcpPacket({ ...reply, sequence: segment.ack, ack: 0, flags: TCP_FLAGS.reset });
  const flags = TCP_FLAGS.reset | TCP_FLAGS.ack;
  return buildTcpPacket({ ...reply, sequence: 0, ack: getSegmentEnd(segment), flags });
}

/** Builds an ICMP port-unreachable message (type 3, code 3) that quotes the start of the packet (RFC 792). */
function buildPortUnreachable(packet: Buffer): Buffer {
  const quoted = packet.subarray(0, readIpHeaderLength(packet) + 8);
  const answer = Buffer.alloc(IP_HEADER_BYTES + 8 + quoted.length);
  writeIpHeader(answer, IP_PROTOCOL_ICMP, packet.subarray(16, 20), packet.subarray(12, 16));
  answer[IP_HEADER_BYTES] = 3;
  answer[IP_HEADER_BYTES + 1] = 3;
  quoted.copy(answer, IP_HEADER_BYTES + 8);
  answer.writeUInt16BE(computeInternetChecksum(answer, IP_HEADER_BYTES, answer.length), IP_HEADER_BYTES + 2);
  return answer;
}
