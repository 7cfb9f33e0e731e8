import { expect, test } from 'vitest';
import { parseReceivedPackets } from './counters.ts';
import { computePayloadBytes } from './node-meter.ts';

const DEVICES = `
   v11:    9000      90    0    0    0     0          0         0      500       5
    v1:    1140      10    0    0    0     0          0         0      700       7
`;

test('a device’s packets count without Ethernet headers and IPv6', () => {
  expect(parseReceivedPackets('v1', DEVICES, '')).toEqual({ packets: 10, bytes: 1000 });
  const ipv6 = 'Ip6InReceives \t2\nIp6InOctets \t112\n';
  expect(parseReceivedPackets('v1', DEVICES, ipv6)).toEqual({ packets: 8, bytes: 888 });
});

test.each([
  ['UDP', 10, 720],
  ['TCP', 0, 480],
  ['both', 5, 600],
  ['UDP, with more datagrams on loopback', 50, 720],
])('the payload of 10 packets of 100 bytes over %s', (_, datagrams, payload) => {
  expect(computePayloadBytes({ packets: 10, bytes: 1000 }, datagrams)).toBe(payload);
});
