import { expect, test } from 'vitest';
import { buildKeepAlive, StreamReader, TestNetwork } from '../../../../dev/testing/virtual-network.ts';

const PING = Buffer.from('ping');
const HOUR = 3_600_000;

/** Returns whether a new connection carries data. */
function connectsAgain(net) {
  const [client, server] = net.establish();
  const reader = new StreamReader(server);
  client.write(PING);
  net.advance(10);
  return reader.bytes === PING.length;
}

test('close sends one FIN to each end, and the data in flight is lost', () => {
  const net = new TestNetwork();
  const ends = net.establish();
  const readers = ends.map((end) => new StreamReader(end));
  ends[0].write(PING);
  net.impair({ middlebox: { does: 'close' } })();
  net.advance(HOUR);
  expect(readers.map(({ finCount, bytes }) => [finCount, bytes])).toEqual([
    [1, 0],
    [1, 0],
  ]);
  expect(ends.map(({ error }) => error)).toEqual([undefined, undefined]);
  for (const end of ends) end.close();
  net.advance(10);
  expect([net.client.connectionCount, net.server.connectionCount]).toEqual([0, 0]);
  expect(connectsAgain(net)).toBe(true);
});

test.each([
  ['close', 1],
  ['hang', 0],
])('%s accepts a new connection that the server never sees', (does, finCount) => {
  const net = new TestNetwork();
  const undo = net.impair({ middlebox: { does } });
  const client = net.connect();
  const reader = new StreamReader(client);
  net.advance(10);
  undo();
  client.write(PING);
  net.advance(HOUR);
  expect([client.isEstablished, client.error, reader.finCount]).toEqual([true, undefined, finCount]);
  expect(net.accepted).toEqual([]);
  expect(connectsAgain(net)).toBe(true);
});

test('a forgotten connection times out as on a dead link, while new ones work', () => {
  const net = new TestNetwork();
  const [client] = net.establish();
  net.impair({ middlebox: { does: 'forget' } })();
  client.write(PING);
  expect(connectsAgain(net)).toBe(true);
  net.advance(HOUR);
  expect(client.error).toBe('ETIMEDOUT');
});

test.each([
  [900, 12],
  [1100, 0],
])('a NAT with a limit of 1 s, and a message every %i ms, passes %i bytes', (gap, bytes) => {
  const net = new TestNetwork();
  const [client, server] = net.establish();
  const reader = new StreamReader(server);
  net.impair({ middlebox: { does: 'expire', idle: 1000 } });
  for (let sent = 0; sent < 3; sent++) {
    net.advance(gap);
    client.write(PING);
  }
  net.advance(10);
  expect(reader.bytes).toBe(bytes);
});

test.each([
  [999, 12, 0],
  [1000, 0, 1],
])('a proxy with a limit of 1 s, and a message every %i ms, passes %i bytes', (gap, bytes, finCount) => {
  const net = new TestNetwork();
  const ends = net.establish();
  const readers = ends.map((end) => new StreamReader(end));
  net.impair({ middlebox: { does: 'close-idle', idle: 1000 } });
  for (let sent = 0; sent < 3; sent++) {
    net.advance(gap);
    ends[0].write(PING);
  }
  net.advance(10);
  expect(readers[1].bytes).toBe(bytes);
  expect(readers.map((reader) => reader.finCount)).toEqual([finCount, finCount]);
});

test('a proxy closes each idle connection at its own time, despite TCP keepalive', () => {
  const net = new TestNetwork();
  const stop = net.impair({ middlebox: { does: 'close-idle', idle: 5000 } });
  const readers = [0, 1, 2].map(() => {
    const [client] = net.establish();
    client.setKeepAlive(buildKeepAlive(1000));
    net.advance(1000);
    return new StreamReader(client);
  });
  net.advance(2500);
  expect(readers.map(({ finCount }) => finCount)).toEqual([1, 0, 0]);
  net.advance(1000);
  stop();
  net.advance(10_000);
  expect(readers.map(({ finCount }) => finCount)).toEqual([1, 1, 0]);
});

test.each([
  ['reset', 'ECONNRESET', 0],
  ['close', undefined, 1],
  ['forget', undefined, 0],
])('truncate delivers half a message before its %s', (ending, error, finCount) => {
  const net = new TestNetwork();
  const [client, server] = net.establish();
  const reader = new StreamReader(server);
  net.impair({ middlebox: { does: 'truncate', ending } });
  client.write(PING);
  net.advance(1000);
  expect([String(reader.data), server.error, reader.finCount]).toEqual(['pi', error, finCount]);
});
