import { expect, test } from 'vitest';
import { hasExternalListener } from './listening.ts';

const HEADER =
  '  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode';

test.each([
  ['a TCP server on all addresses', 'tcp', '00000000:1F90 00000000:0000 0A', true],
  ['a TCP server on its own address', 'tcp', '0100000A:1F90 00000000:0000 0A', true],
  ['a TCP server with IPv6', 'tcp6', `${'0'.repeat(32)}:1F90 ${'0'.repeat(32)}:0000 0A`, true],
  ['a bound UDP socket', 'udp', '0200000A:1B58 00000000:0000 07', true],
  ['a TCP client', 'tcp', '0200000A:C350 0100000A:1F90 01', false],
  ['a connected UDP socket', 'udp', '0200000A:C350 0100000A:1B58 01', false],
  ['a debugger on loopback', 'tcp', '0100007F:240D 00000000:0000 0A', false],
  ['the same with IPv6', 'tcp6', `${'0'.repeat(24)}01000000:240D ${'0'.repeat(32)}:0000 0A`, false],
] as const)('%s', (_, table, socket, accepts) => {
  expect(hasExternalListener(table, `${HEADER}\n   0: ${socket} 00000000:00000000\n`)).toBe(accepts);
});
