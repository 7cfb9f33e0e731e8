/** Reads IPv4 packets that carry TCP or UDP, and fills in their checksums. */

export const IP_PROTOCOL_TCP = 6;
export const IP_PROTOCOL_UDP = 17;
export const IP_PROTOCOL_ICMP = 1;

/** The size of a header without options. */
export const IP_HEADER_BYTES = 20;

const SOURCE_OFFSET = 12;
const DESTINATION_OFFSET = 16;
/** The offset of the checksum field within the TCP or UDP header, by protocol number. */
const CHECKSUM_OFFSETS: Readonly<Record<number, number>> = { [IP_PROTOCOL_TCP]: 16, [IP_PROTOCOL_UDP]: 6 };

export function readIpProtocol(packet: Buffer): number {
  return packet[9]!;
}

/** Returns a packet's source and destination addresses, as in `10.0.0.1 10.0.0.2`. */
export function formatSourceAndDestination(packet: Buffer): string {
  return `${readAddress(packet, SOURCE_OFFSET)} ${readAddress(packet, DESTINATION_OFFSET)}`;
}

export function readIpHeaderLength(packet: Buffer): number {
  return (packet[0]! & 15) * 4;
}

/** Returns both ports of a TCP segment as one number, and 0 for any other packet. */
export function readTcpPorts(packet: Buffer): number {
  const isSegment = readIpProtocol(packet) === IP_PROTOCOL_TCP && !isFragment(packet);
  return isSegment ? packet.readUInt32BE(readIpHeaderLength(packet)) : 0;
}

/** Returns whether a packet is a fragment of a larger IP packet. */
export function isFragment(packet: Buffer): boolean {
  return (packet.readUInt16BE(6) & 0x3fff) !== 0;
}

/**
 * Fills in the TCP or UDP checksum. On virtual devices, the kernel offloads the checksum to a network card
 * that does not exist. Fragments already have their checksum.
 */
export function fillChecksum(packet: Buffer): void {
  const protocol = readIpProtocol(packet);
  const field = CHECKSUM_OFFSETS[protocol];
  if (field === undefined || isFragment(packet)) return;
  const start = readIpHeaderLength(packet);
  const end = packet.readUInt16BE(2);
  packet.writeUInt16BE(0, start + field);
  let sum = protocol + end - start;
  // The checksum also covers the source and destination addresses (the pseudo-header).
  for (let at = SOURCE_OFFSET; at < SOURCE_OFFSET + 8; at += 2) sum += packet.readUInt16BE(at);
  // A checksum of 0 would mean "no checksum", so it is sent as 0xffff.
  packet.writeUInt16BE(computeInternetChecksum(packet, start, end, sum) || 0xffff, start + field);
}

/** Writes an IPv4 header without options at the start of a new packet. */
export function writeIpHeader(packet: Buffer, protocol: number, source: Buffer, destination: Buffer): void {
  packet[0] = 0x45;
  packet.writeUInt16BE(packet.length, 2);
  packet[8] = 64;
  packet[9] = protocol;
  source.copy(packet, SOURCE_OFFSET);
  destination.copy(packet, DESTINATION_OFFSET);
  packet.writeUInt16BE(computeInternetChecksum(packet, 0, IP_HEADER_BYTES), 10);
}

/** Computes the Internet checksum (RFC 1071). */
export function computeInternetChecksum(bytes: Buffer, start: number, end: number, sum = 0): number {
  let total = sum;
  for (let at = start; at < end - 1; at += 2) total += (bytes[at]! << 8) | bytes[at + 1]!;
  if ((end - start) % 2) total += bytes[end - 1]! << 8;
  while (total > 0xffff) total = (total & 0xffff) + (total >>> 16);
  return ~total & 0xffff;
}

function readAddress(packet: Buffer, at: number): string {
  return `${packet[at]}.${packet[at + 1]}.${packet[at + 2]}.${packet[at + 3]}`;
}
