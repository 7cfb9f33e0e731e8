/** HTTP servers on loopback for tests of clients that use a proxy. */
import { once } from 'node:events';
import { createServer, type RequestListener, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { onTestFinished, vi } from 'vitest';

/** Starts a server that stops when the test ends. */
export async function startHttpServer(
  answer: RequestListener,
  host = '127.0.0.1',
): Promise<{ server: Server; port: number }> {
  const server = createServer(answer).listen(0, host);
  onTestFinished(() => {
    server.closeAllConnections();
    server.close();
  });
  await once(server, 'listening');
  return { server, port: (server.address() as AddressInfo).port };
}

/**
 * Starts a proxy that answers for every host itself, and names it in HTTP_PROXY and HTTPS_PROXY until the
 * test ends. `requested` holds the URLs that the proxy was asked for.
 */
export async function startEnvironmentProxy(
  answer: RequestListener,
): Promise<{ server: Server; port: number; requested: string[] }> {
  const requested: string[] = [];
  const { server, port } = await startHttpServer((request, response) => {
    requested.push(request.url!);
    answer(request, response);
  });
  for (const name of ['http_proxy', 'https_proxy', 'no_proxy', 'NO_PROXY', 'NODE_USE_ENV_PROXY'])
    vi.stubEnv(name, undefined);
  for (const name of ['HTTP_PROXY', 'HTTPS_PROXY']) vi.stubEnv(name, `http://127.0.0.1:${port}`);
  onTestFinished(() => void vi.unstubAllEnvs());
  return { server, port, requested };
}
