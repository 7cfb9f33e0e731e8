import { expect, test } from 'vitest';
import { buildTestTcpPacket, buildTestUdpPacket } from '../../../dev/testing/packets.ts';
import { computeInternetChecksum, fillChecksum, formatSourceAndDestination } from './packet.ts';

test('the example of RFC 1071 has its checksum', () => {
  const bytes = Buffer.from('0001f203f4f5f6f7', 'hex');
  expect(computeInternetChecksum(bytes, 0, bytes.length)).toBe(0xffff - 0xddf2);
});

/** Verifies a checksum as a receiver would. The result is 0 if the packet is intact. */
function sumAtReceiver(packet: Buffer): number {
  const pseudo = Buffer.alloc(12);
  packet.copy(pseudo, 0, 12, 20);
  pseudo[9] = packet[9]!;
  pseudo.writeUInt16BE(packet.length - 20, 10);
  const all = Buffer.concat([pseudo, packet.subarray(20)]);
  return computeInternetChecksum(all, 0, all.length);
}

test.each([
  ['TCP', buildTestTcpPacket({ data: 'seven b' })],
  ['UDP', buildTestUdpPacket('odd')],
  ['UDP without data', buildTestUdpPacket('')],
])('a receiver accepts the checksum of %s', (_, packet) => {
  expect(sumAtReceiver(packet)).not.toBe(0);
  fillChecksum(packet);
  expect(sumAtReceiver(packet)).toBe(0);
});

test('fragments are complete, and stay as they are', () => {
  const packet = buildTestUdpPacket('first part');
  packet.writeUInt16BE(0x2000, 6);
  const before = Buffer.from(packet);
  fillChecksum(packet);
  expect(packet).toEqual(before);
});

test('a route is named by its addresses', () => {
  expect(formatSourceAndDestination(buildTestUdpPacket('x'))).toBe('10.0.0.1 10.0.0.2');
});
