import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { ProxyPortTakenError, ToxiproxyApiClient } from './client.ts';

test.each([
  [500, 'listen tcp 127.0.0.1:7000: bind: address already in use', true],
  [409, 'proxy already exists', false],
])('the answer %i "%s" means that the port is taken: %s', async (status, error, isTaken) => {
  const server = createServer((_, response) =>
    response.writeHead(status).end(JSON.stringify({ error, status })),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const control = new ToxiproxyApiClient(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  onTestFinished(() => {
    control.close();
    server.close();
  });
  const refusal = await control.client
    .createProxy({ name: 'link', listen: '127.0.0.1:7000', upstream: '127.0.0.1:7001' })
    .catch((thrown: unknown) => thrown);
  expect(refusal).toBeInstanceOf(Error);
  expect(refusal instanceof ProxyPortTakenError).toBe(isTaken);
});
