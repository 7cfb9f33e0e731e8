import { once } from 'node:events';
import { expect, test } from 'vitest';
import { startHttpServer } from '../../dev/testing/http-proxy.ts';
import type { NameLookup } from '../util/shared-lookup.ts';
import { sendHttpRequest } from './request.ts';

test('names the cause for each address of a host that refuses connections', async () => {
  const { server, port } = await startHttpServer((_, response) => response.end());
  await once(server.close(), 'close');
  const addresses = ['127.0.0.1', '127.0.0.2'].map((address) => ({ address, family: 4 }));
  const lookup: NameLookup = (_, __, answer) => setImmediate(answer, null, addresses);
  const { signal } = new AbortController();
  await expect(sendHttpRequest(new URL(`http://db.test:${port}`), { signal, lookup })).rejects.toThrow(
    `connect ECONNREFUSED 127.0.0.1:${port}, connect ECONNREFUSED 127.0.0.2:${port}`,
  );
});
