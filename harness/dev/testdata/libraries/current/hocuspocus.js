// The provider renews its awareness every 15 s, and the server sends that back. Both ends give up after 30 s of
// silence, which is the default of the provider.
import { HocuspocusProvider } from '@hocuspocus/provider';
import { Server } from '@hocuspocus/server';
import WebSocket from 'ws';

export const settings = { interval: 15_000, timeout: 15_000 };

export async function server({ host, port, up, down }, { interval, timeout }) {
  const hocuspocus = new Server({
    address: host,
    port,
    quiet: true,
    stopOnSignals: false,
    timeout: interval + timeout,
    async connected({ socketId, connection }) {
      up(socketId, (text) => connection.sendStateless(text));
    },
    async onDisconnect({ socketId }) {
      down(socketId, 'disconnect');
    },
  });
  await hocuspocus.listen();
  return () => hocuspocus.destroy();
}

export function client({ host, port, up, down }, { interval, timeout }) {
  const provider = new HocuspocusProvider({
    url: `ws://${host}:${port}`,
    name: 'document',
    WebSocketPolyfill: WebSocket,
    messageReconnectTimeout: interval + timeout,
    onConnect: () => up(provider, (text) => provider.sendStateless(text)),
    onDisconnect: ({ event }) => down(provider, `closed ${event.code}`),
  });
  provider.setAwarenessField('user', { name: 'Ada' });
  return () => {
    provider.destroy();
    provider.document.destroy();
  };
}
