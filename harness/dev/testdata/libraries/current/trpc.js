// A tRPC subscription over a WebSocket, with `keepAlive` at both ends.
import { once } from 'node:events';
import { createTRPCClient, createWSClient, wsLink } from '@trpc/client';
import { initTRPC } from '@trpc/server';
import { applyWSSHandler } from '@trpc/server/adapters/ws';
import { observable } from '@trpc/server/observable';
import WebSocket, { WebSocketServer } from 'ws';

// The defaults of the server.
export const settings = { interval: 30_000, timeout: 5000 };

export async function server({ host, port, up, down }, { interval, timeout }) {
  const { router, procedure } = initTRPC.create();
  const sockets = new WebSocketServer({ host, port });
  applyWSSHandler({
    wss: sockets,
    router: router({
      events: procedure.subscription(() => observable(() => {})),
      say: procedure.input(String).mutation(() => 'ok'),
    }),
    keepAlive: { enabled: true, pingMs: interval, pongWaitMs: timeout },
  });
  sockets.on('connection', (socket) => {
    // The traffic answers a request that does not exist, so the client reads and ignores it.
    up(socket, (data) => socket.send(JSON.stringify({ id: 'none', result: { type: 'data', data } })));
    socket.on('close', () => down(socket));
  });
  await once(sockets, 'listening');
  return () => {
    sockets.close();
    for (const socket of sockets.clients) socket.terminate();
  };
}

export function client({ host, port, up, down }, { interval, timeout }) {
  const connection = createWSClient({
    url: `ws://${host}:${port}`,
    WebSocket,
    keepAlive: { enabled: true, intervalMs: interval, pongTimeoutMs: timeout },
    onOpen: () => up(connection, (text) => trpc.say.mutate(text).catch(() => {})),
    onClose: () => down(connection),
  });
  const trpc = createTRPCClient({ links: [wsLink({ client: connection })] });
  const subscription = trpc.events.subscribe(undefined, { onData() {} });
  return () => {
    subscription.unsubscribe();
    return connection.close();
  };
}
