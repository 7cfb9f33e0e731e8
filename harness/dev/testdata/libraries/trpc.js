import { once } from 'node:events';
import { createTRPCClient, createWSClient, wsLink } from '@trpc/client';
import { initTRPC } from '@trpc/server';
import { applyWSSHandler } from '@trpc/server/adapters/ws';
import { observable } from '@trpc/server/observable';
import WebSocket, { WebSocketServer } from 'ws';

export const settings = { interval: 5000, timeout: 5000, lazy: true };

export async function server({ host, port, up, down }, { interval, timeout }) {
  const t = initTRPC.create();
  const router = t.router({ events: t.procedure.subscription(() => observable(() => {})), say: t.procedure.input(String).mutation(() => 1) });
  const wss = new WebSocketServer({ host, port });
  applyWSSHandler({ wss, router, keepAlive: { enabled: true, pingMs: interval, pongWaitMs: timeout } });
  wss.on('connection', (socket) => { up(socket); socket.on('close', () => down(socket)); });
  await once(wss, 'listening');
}

export function client({ host, port, up, down }, { interval, timeout, lazy }) {
  const ws = createWSClient({
    url: `ws://${host}:${port}`, WebSocket, lazy: { enabled: lazy, closeMs: 1000 }, retryDelayMs: () => 500,
    keepAlive: { enabled: true, intervalMs: interval, pongTimeoutMs: timeout },
    onOpen: () => up(ws, (text) => trpc.say.mutate(text).catch(() => {})), onClose: () => down(ws),
  });
  const trpc = createTRPCClient({ links: [wsLink({ client: ws })] });
  const subscription = trpc.events.subscribe(undefined, {});
  return () => { subscription.unsubscribe(); ws.close(); };
}
