import { expect, test } from 'vitest';
import { readRemotePort } from './role-remote-port.ts';

test.each([
  4711,
  '4711',
  '127.0.0.1:4711',
  '[::ffff:127.0.0.1]:4711',
  "('127.0.0.1', 4711)",
  { remotePort: 4711 },
  { _socket: { remotePort: 4711 } },
  { request: { socket: { remotePort: 4711 } } },
])('%j has the remote port 4711', (connection) => {
  expect(readRemotePort(connection)).toBe(4711);
});

test('any other value has no remote port', () => {
  const cycle: { socket?: object } = {};
  cycle.socket = cycle;
  const closed = {
    get socket(): never {
      throw new Error('closed');
    },
  };
  for (const connection of ['', '127.0.0.1', 'session-4711', null, { port: 4711 }, cycle, closed])
    expect(readRemotePort(connection)).toBeUndefined();
});
