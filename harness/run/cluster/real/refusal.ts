/**
 * Builds the replies that a host sends for an unknown connection or a closed port: TCP resets and ICMP
 * errors.
 */
import {
  computeInternetChecksum,
  fillChecksum,
  IP_PROTOCOL_ICMP,
  IP_PROTOCOL_TCP,
  IP_PROTOCOL_UDP,
  isFragment,
  readIpHeaderLength,
  readIpProtocol,
} from './packet.ts';

const FIN = 1;
const SYN = 2;
const RST = 4;
const ACK = 16;
const HEADER_BYTES = 20;

/**
 * Returns the RST packets that break a TCP packet's connection at both ends. Returns none for a packet
 * without data, such as a SYN or a bare ACK.
 */
export function buildResetPackets(packet: Buffer): Buffer[] {
  return hasTcpPayload(packet) ? buildResets(packet) : [];
}

/**
 * Returns the packets that reject a packet: RSTs for a new or existing TCP connection, or ICMP port
 * unreachable for UDP.
 */
export function buildRefusalPackets(packet: Buffer): Buffer[] {
  if (isFragment(packet)) return [];
  if (readIpProtocol(packet) === IP_PROTOCOL_UDP) return [buildPortUnreachable(packet)];
  return readIpProtocol(packet) === IP_PROTOCOL_TCP ? buildResets(packet) : [];
}

export function hasTcpPayload(packet: Buffer): boolean {
  return readIpProtocol(packet) === IP_PROTOCOL_TCP && !isFragment(packet) && readPayloadLength(packet) > 0;
}

function buildResets(packet: Buffer): Buffer[] {
  const flags = readTcpFlags(packet);
  if (flags & RST) return [];
  const answer = buildReset(packet, 'receiver');
  return flags & SYN ? [answer] : [answer, buildReset(packet, 'sender')];
}

/**
 * Builds an RST packet that appears to come from the given end of the connection, and goes to the other end.
 */
function buildReset(packet: Buffer, end: 'sender' | 'receiver'): Buffer {
  const tcpOffset = readIpHeaderLength(packet);
  const reset = Buffer.alloc(2 * HEADER_BYTES);
  const flags = readTcpFlags(packet);
  writeHeader(reset, packet, IP_PROTOCOL_TCP, end === 'receiver');
  if (end === 'sender') {
    // Copy the ports, the sequence number and the acknowledgement number from the original packet.
    packet.copy(reset, HEADER_BYTES, tcpOffset, tcpOffset + 12);
    reset[HEADER_BYTES + 13] = RST | ACK;
  } else {
    packet.copy(reset, HEADER_BYTES, tcpOffset + 2, tcpOffset + 4);
    packet.copy(reset, HEADER_BYTES + 2, tcpOffset, tcpOffset + 2);
    if (flags & ACK) packet.copy(reset, HEADER_BYTES + 4, tcpOffset + 8, tcpOffset + 12);
    else {
      const length = readPayloadLength(packet) + (flags & (SYN | FIN) ? 1 : 0);
      reset.writeUInt32BE((packet.readUInt32BE(tcpOffset + 4) + length) >>> 0, HEADER_BYTES + 8);
    }
    reset[HEADER_BYTES + 13] = flags & ACK ? RST : RST | ACK;
  }
  reset[HEADER_BYTES + 12] = (HEADER_BYTES / 4) << 4;
  fillChecksum(reset);
  return reset;
}

/** Builds an ICMP port-unreachable message (type 3, code 3) that quotes the start of the packet (RFC 792). */
function buildPortUnreachable(packet: Buffer): Buffer {
  const quoted = packet.subarray(0, readIpHeaderLength(packet) + 8);
  const answer = Buffer.alloc(HEADER_BYTES + 8 + quoted.length);
  writeHeader(answer, packet, IP_PROTOCOL_ICMP, true);
  answer[HEADER_BYTES] = 3;
  answer[HEADER_BYTES + 1] = 3;
  quoted.copy(answer, HEADER_BYTES + 8);
  answer.writeUInt16BE(computeInternetChecksum(answer, HEADER_BYTES, answer.length), HEADER_BYTES + 2);
  return answer;
}

/**
 * Writes an IPv4 header without options, using the addresses of `packet`. `isReply` swaps source and
 * destination.
 */
function writeHeader(target: Buffer, packet: Buffer, protocol: number, isReply: boolean): void {
  target[0] = 0x45;
  target.writeUInt16BE(target.length, 2);
  target[8] = 64;
  target[9] = protocol;
  packet.copy(target, isReply ? 16 : 12, 12, 16);
  packet.copy(target, isReply ? 12 : 16, 16, 20);
  target.writeUInt16BE(computeInternetChecksum(target, 0, HEADER_BYTES), 10);
}

function readTcpFlags(packet: Buffer): number {
  return packet[readIpHeaderLength(packet) + 13]!;
}

function readPayloadLength(packet: Buffer): number {
  const tcpOffset = readIpHeaderLength(packet);
  return packet.readUInt16BE(2) - tcpOffset - (packet[tcpOffset + 12]! >> 4) * 4;
}
