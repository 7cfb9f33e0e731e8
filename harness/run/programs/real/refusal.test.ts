import { expect, test } from 'vitest';
import { ACK, buildTestTcpPacket, buildTestUdpPacket, RST, SYN } from '../../../dev/testing/packets.ts';
import { computeInternetChecksum, formatSourceAndDestination } from './packet.ts';
import { buildRefusalPackets, buildResetPackets } from './refusal.ts';

const read = (packet: Buffer) => ({
  route: formatSourceAndDestination(packet),
  ports: [packet.readUInt16BE(20), packet.readUInt16BE(22)],
  seq: packet.readUInt32BE(24),
  ack: packet.readUInt32BE(28),
  flags: packet[33],
  headerSum: computeInternetChecksum(packet, 0, 20),
});

test('a new connection is refused as by a host on which nothing listens (RFC 9293, 3.10.7.1)', () => {
  expect(buildRefusalPackets(buildTestTcpPacket({ flags: SYN, seq: 1000, ack: 0 })).map(read)).toEqual([
    { route: '10.0.0.2 10.0.0.1', ports: [7000, 5000], seq: 0, ack: 1001, flags: RST | ACK, headerSum: 0 },
  ]);
});

test.each([buildRefusalPackets, buildResetPackets])(
  '%o breaks a connection at both ends, with the numbers they expect',
  (breaks) => {
    expect(breaks(buildTestTcpPacket({ data: 'beat', seq: 1000, ack: 2000 })).map(read)).toEqual([
      { route: '10.0.0.2 10.0.0.1', ports: [7000, 5000], seq: 2000, ack: 0, flags: RST, headerSum: 0 },
      {
        route: '10.0.0.1 10.0.0.2',
        ports: [5000, 7000],
        seq: 1000,
        ack: 2000,
        flags: RST | ACK,
        headerSum: 0,
      },
    ]);
  },
);

test('only what carries data is reset', () => {
  expect(buildResetPackets(buildTestTcpPacket({ flags: SYN }))).toEqual([]);
  expect(buildResetPackets(buildTestTcpPacket())).toEqual([]);
  expect(buildResetPackets(buildTestUdpPacket('x'))).toEqual([]);
});

test('nobody answers a reset', () => {
  expect(buildRefusalPackets(buildTestTcpPacket({ flags: RST }))).toEqual([]);
});

test('a refused datagram comes back as "port unreachable" (RFC 792)', () => {
  const [answer, ...others] = buildRefusalPackets(buildTestUdpPacket('beat'));
  expect(others).toEqual([]);
  expect(formatSourceAndDestination(answer!)).toBe('10.0.0.2 10.0.0.1');
  expect([answer![9], answer![20], answer![21]]).toEqual([1, 3, 3]);
  expect(computeInternetChecksum(answer!, 20, answer!.length)).toBe(0);
  expect(answer!.subarray(28)).toEqual(buildTestUdpPacket('beat').subarray(0, 28));
});
