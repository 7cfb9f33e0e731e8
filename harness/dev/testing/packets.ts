/**
 * Builds IPv4 packets from 10.0.0.1:5000 to 10.0.0.2:7000 without checksums, in the form in which the kernel
 * passes them to the relay.
 */

export const SYN = 2;
export const RST = 4;
export const ACK = 16;

interface Segment {
  readonly data?: string;
  readonly flags?: number;
  readonly seq?: number;
  readonly ack?: number;
}

export function buildTestTcpPacket({ data = '', flags = ACK, seq = 1000, ack = 2000 }: Segment = {}): Buffer {
  const tcp = Buffer.alloc(20);
  tcp.writeUInt16BE(5000, 0);
  tcp.writeUInt16BE(7000, 2);
  tcp.writeUInt32BE(seq, 4);
  tcp.writeUInt32BE(ack, 8);
  tcp[12] = 0x50;
  tcp[13] = flags;
  return buildIpPacket(6, tcp, data);
}

export function buildTestUdpPacket(data: string): Buffer {
  const udp = Buffer.alloc(8);
  udp.writeUInt16BE(5000, 0);
  udp.writeUInt16BE(7000, 2);
  udp.writeUInt16BE(8 + data.length, 4);
  return buildIpPacket(17, udp, data);
}

function buildIpPacket(protocol: number, header: Buffer, data: string): Buffer {
  const ip = Buffer.alloc(20);
  ip[0] = 0x45;
  ip.writeUInt16BE(20 + header.length + data.length, 2);
  ip[8] = 64;
  ip[9] = protocol;
  ip.set([10, 0, 0, 1, 10, 0, 0, 2], 12);
  return Buffer.concat([ip, header, Buffer.from(data)]);
}
