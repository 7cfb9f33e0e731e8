import { expect, test } from 'vitest';
import { computeWireCost } from './wire.ts';

test.for([
  ['oneshot', 64, 8, 496],
  ['stream', 64, 2, 168],
  ['datagram', 64, 1, 92],
  // These cases are the largest payload that fits into one packet, and one byte more.
  ['oneshot', 1448, 8, 1880],
  ['oneshot', 1449, 9, 1933],
  ['stream', 1448, 2, 1552],
  ['stream', 1449, 3, 1605],
  ['datagram', 1472, 1, 1500],
  ['datagram', 1473, 2, 1521],
  // A payload of 6400 bytes takes five TCP segments and three ACKs.
  ['stream', 6400, 8, 6816],
] as const)(
  '%s carries %i bytes in %i packets of %i bytes in all',
  ([transport, payload, packets, bytes]) => {
    expect(computeWireCost(transport, payload)).toEqual({ packets, bytes });
  },
);
