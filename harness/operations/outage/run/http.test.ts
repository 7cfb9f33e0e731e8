import { once } from 'node:events';
import { expect, test, vi } from 'vitest';
import { parseUrlWithCredentials } from '../../../base/secrets/address.ts';
import { startEnvironmentProxy, startHttpServer } from '../../../dev/testing/http-proxy.ts';
import { createHttpWriter } from './http.ts';

const never = new AbortController().signal;

const createWriter = (address: string) =>
  createHttpWriter('POST', parseUrlWithCredentials(address, 'flag --write'));

test('opens a new connection for each write, so that a balancer can move it', async () => {
  const { server, port } = await startHttpServer((_, response) => response.end());
  let connections = 0;
  server.on('connection', () => connections++);
  const writer = createWriter(`http://127.0.0.1:${port}/{n}`);
  for (const number of [1, 2, 3, 4, 5]) await writer.write(number, never);
  expect(connections).toBe(5);
});

test('a failed write names its cause', async () => {
  const { server, port } = await startHttpServer((_, response) => response.end());
  await once(server.close(), 'close');
  await expect(createWriter(`http://127.0.0.1:${port}`).write(1, never)).rejects.toThrow(
    `connect ECONNREFUSED 127.0.0.1:${port}`,
  );
});

test('a response that is cut off is a failed write', async () => {
  const { port } = await startHttpServer(({ socket }) =>
    socket.end('HTTP/1.1 200 OK\r\ncontent-length: 10\r\n\r\nhalf'),
  );
  await expect(createWriter(`http://127.0.0.1:${port}`).write(1, never)).rejects.toThrow(
    'the connection closed during the response',
  );
});

test('takes an IPv6 address, and a password without a user', async () => {
  const received: unknown[] = [];
  const { port } = await startHttpServer(({ url, headers }, response) => {
    received.push(url, headers.authorization);
    response.end();
  });
  // An IPv4-mapped address also works on a machine whose loopback has no IPv6 address.
  await createWriter(`http://:secret@[::ffff:127.0.0.1]:${port}/orders/{n}`).write(7, never);
  expect(received).toEqual(['/orders/7', `Basic ${btoa(':secret')}`]);
});

test('uses a proxy only with NODE_USE_ENV_PROXY=1', async () => {
  const { requested } = await startEnvironmentProxy((_, response) => response.end());
  const { port } = await startHttpServer((_, response) => response.end());
  // This spelling of loopback is not exempt from proxies.
  const address = `http://[::ffff:7f00:1]:${port}`;
  await createWriter(`${address}/{n}`).write(1, never);
  vi.stubEnv('NODE_USE_ENV_PROXY', '1');
  await createWriter(`${address}/{n}`).write(2, never);
  expect(requested).toEqual([`${address}/2`]);
});
