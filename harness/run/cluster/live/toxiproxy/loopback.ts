import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import type { ToxiproxyApiClient } from './client.ts';

const LOOPBACK = '127.0.0.1';
/**
 * A judgement call. A proxy on another interface is refused at once, so only a silent port takes this long.
 */
const CONNECT_TIMEOUT_MS = 5000;

/**
 * Returns whether a connection through a proxy of the server comes back to this process. A server in another
 * container answers API calls, but opens its proxies on its own loopback interface. Rejects if a call fails.
 */
export async function sharesLoopback({ client }: ToxiproxyApiClient): Promise<boolean> {
  let hasArrived = false;
  const upstream = createServer((socket) => {
    hasArrived = true;
    socket.destroy();
  });
  await once(upstream.listen(0, LOOPBACK), 'listening');
  try {
    const proxy = await client.createProxy({
      name: `flatline-${randomUUID()}`,
      listen: `${LOOPBACK}:0`,
      upstream: `${LOOPBACK}:${(upstream.address() as AddressInfo).port}`,
    });
    await connectUntilClosed(Number(proxy.listen.split(':').at(-1)));
    await proxy.remove();
    return hasArrived;
  } finally {
    upstream.close();
  }
}

/**
 * Connects without sending data: if the proxy is on another host, its port may belong to any program here.
 */
async function connectUntilClosed(port: number): Promise<void> {
  const socket = connect({ host: LOOPBACK, port, signal: AbortSignal.timeout(CONNECT_TIMEOUT_MS) });
  await once(socket.resume(), 'close').catch(() => undefined);
}
