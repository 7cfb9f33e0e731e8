/** Tests the relays on loopback. In place of Toxiproxy, the first relay connects straight to the second. */
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { pretendOperatingSystem } from '../../../../dev/testing/operating-system.ts';
import { LinkRelay } from './link-relay.ts';
import { UNIMPAIRED } from './stream.ts';

const HOST = '127.0.0.1';
const OPEN = {
  streams: { client: UNIMPAIRED, server: UNIMPAIRED },
  isRefusing: false,
  isServerListening: true,
};
const HELD = {
  ...OPEN,
  streams: { client: { ...UNIMPAIRED, isHeld: true }, server: { ...UNIMPAIRED, isHeld: true } },
};

async function listen(onConnection) {
  const server = createServer({ allowHalfOpen: true }, onConnection).listen(0, HOST);
  await once(server, 'listening');
  return server;
}

/** Returns a list that receives what a socket sees. */
function watch(socket) {
  const seen = [];
  socket.on('data', (data) => seen.push(String(data)));
  socket.on('end', () => seen.push('FIN')).on('error', ({ code }) => seen.push(code));
  onTestFinished(() => socket.destroy());
  return { socket, seen };
}

async function openLink() {
  const accepted = [];
  const server = await listen((socket) => accepted.push(watch(socket)));
  const probe = await listen();
  const ports = { client: probe.address().port, proxy: 0, server: server.address().port };
  await once(probe.close(), 'close');
  const relay = new LinkRelay();
  ports.proxy = await relay.open(ports);
  await relay.setCondition(OPEN);
  onTestFinished(() => {
    relay.close();
    server.close();
  });
  const dial = () => watch(connect({ host: HOST, port: ports.client, allowHalfOpen: true }));
  async function connectPair() {
    const count = accepted.length;
    const client = dial();
    await expect.poll(() => accepted.length).toBe(count + 1);
    return { client, server: accepted[count] };
  }
  return { relay, accepted, dial, connectPair };
}

test('a half-closed connection still carries data in the other direction', async () => {
  const { client, server } = await (await openLink()).connectPair();
  client.socket.end('request');
  await expect.poll(() => server.seen).toEqual(['request', 'FIN']);
  server.socket.end('reply');
  await expect.poll(() => client.seen).toEqual(['reply', 'FIN']);
});

test('a program’s RST arrives as an RST', async () => {
  const { client, server } = await (await openLink()).connectPair();
  client.socket.resetAndDestroy();
  await expect.poll(() => server.seen).toEqual(['ECONNRESET']);
});

test('after a reset of both ends, a new connection works at once', async () => {
  const { relay, connectPair } = await openLink();
  const old = await connectPair();
  relay.reset();
  const next = await connectPair();
  next.client.socket.write('hello');
  await expect
    .poll(() => [old.client.seen, old.server.seen, next.server.seen])
    .toEqual([['ECONNRESET'], ['ECONNRESET'], ['hello']]);
});

// Only Linux tells a close from a half-close.
test.runIf(process.platform === 'linux')(
  'a partition holds data and FINs, and the server never sees an attempt that was given up',
  async () => {
    const { relay, accepted, dial, connectPair } = await openLink();
    const { client, server } = await connectPair();
    await relay.setCondition(HELD);
    client.socket.end('held');
    const givenUp = dial().socket;
    givenUp.write('given up', () => givenUp.destroy());
    dial().socket.end('request');
    // Three handshakes of 112 bytes, three writes and three FINs.
    await expect.poll(() => relay.read().traffic.client.wireBytes).toBe(3 * 112 + 6 * 52 + 19);
    expect(server.seen).toEqual([]);
    await relay.setCondition(OPEN);
    await expect.poll(() => server.seen).toEqual(['held', 'FIN']);
    await expect.poll(() => accepted[1]?.seen).toEqual(['request', 'FIN']);
    await connectPair();
    expect(accepted.map(({ seen }) => seen)).toEqual([['held', 'FIN'], ['request', 'FIN'], []]);
  },
);

test.each([
  ['both directions', HELD],
  ['one direction', { ...HELD, streams: { ...HELD.streams, client: UNIMPAIRED } }],
])(
  'without /proc, the server never sees an attempt that was given up in a partition of %s',
  async (_, partition) => {
    pretendOperatingSystem('darwin');
    const { relay, accepted, dial, connectPair } = await openLink();
    await relay.setCondition(partition);
    const givenUp = dial().socket;
    givenUp.write('given up', () => givenUp.destroy());
    // One handshake of 112 bytes, one write and one FIN.
    await expect
      .poll(() => relay.read().traffic.client.wireBytes, { timeout: 10_000 })
      .toBe(112 + 2 * 52 + 8);
    await relay.setCondition(OPEN);
    await connectPair();
    expect(accepted.map(({ seen }) => seen)).toEqual([[]]);
  },
);

test('a connection is refused while the server is down', async () => {
  const { relay, dial } = await openLink();
  await relay.setCondition({ ...OPEN, isServerListening: false });
  const { seen } = dial();
  await expect.poll(() => seen).toEqual(['ECONNREFUSED']);
});

test('one end can send more than the relay buffers', async () => {
  const { client, server } = await (await openLink()).connectPair();
  const bytes = 16 * 2 ** 20;
  client.socket.write(Buffer.alloc(bytes));
  await expect.poll(() => server.socket.bytesRead).toBe(bytes);
});
