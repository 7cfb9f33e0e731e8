import { expect, test, vi } from 'vitest';
import { ReportedConnections } from './role-connections.ts';

const DEAF_LISTENER = { onEvent() {}, onUnmatchedDown() {}, onNotice() {}, now: () => 0 };

test.each([
  ['an object', {}],
  ['a name', 'first'],
])('down() is unmatched only if up() never got the value and a connection is up: %s', (_, first) => {
  const onUnmatchedDown = vi.fn();
  const connections = new ReportedConnections({ ...DEAF_LISTENER, onUnmatchedDown });
  connections.down('failed handshake');
  connections.up(first);
  connections.down(first);
  connections.up('second');
  connections.down(first);
  expect(onUnmatchedDown).toHaveBeenCalledTimes(0);

  connections.down('other');
  expect(onUnmatchedDown).toHaveBeenCalledTimes(1);
});

/** Returns the connections of a client whose `send` throws once it has taken `capacity` messages. */
function connectBoundedQueue(capacity: number) {
  const onNotice = vi.fn();
  const connections = new ReportedConnections({ ...DEAF_LISTENER, onNotice });
  const queue: string[] = [];
  const send = vi.fn((text: string) => {
    if (queue.length >= capacity) throw new Error('queue is full');
    queue.push(text);
  });
  connections.up('first', send);
  return { connections, send, onNotice };
}

test('a send that throws has refused its message, also on the next connection', () => {
  const { connections, send, onNotice } = connectBoundedQueue(2);
  connections.startTraffic({ bytes: 1, burst: 5 });
  connections.down('first');
  connections.up('second', send);
  connections.startTraffic({ bytes: 1, burst: 1 });
  expect(send).toHaveBeenCalledTimes(6);
  expect(onNotice).toHaveBeenCalledWith(expect.objectContaining({ id: 'send-refused' }));
});

test('the error of a send that has never accepted a message stays uncaught', () => {
  const { connections } = connectBoundedQueue(0);
  expect(() => connections.startTraffic({ bytes: 1, burst: 1 })).toThrow('queue is full');
});
