import { once } from 'node:events';
import { Centrifuge } from 'centrifuge';
import WebSocket, { WebSocketServer } from 'ws';

export const settings = { interval: 25000, timeout: 10000 };
export const watchers = ['client'];

export async function server({ host, port }, { interval }) {
  const stub = new WebSocketServer({ host, port });
  stub.on('connection', (socket) => {
    const pings = setInterval(() => socket.send('{}'), interval);
    socket.on('error', () => {}).on('close', () => clearInterval(pings));
    socket.on('message', (data) => {
      for (const { id, connect } of String(data).split('\n').map((line) => JSON.parse(line))) {
        if (connect) socket.send(JSON.stringify({ id, connect: { client: 'c', ping: interval / 1000, pong: true } }));
      }
    });
  });
  await once(stub, 'listening');
}

export function client({ host, port, up, down }, { timeout }) {
  const c = new Centrifuge(`ws://${host}:${port}`, { websocket: WebSocket, maxServerPingDelay: timeout });
  c.on('connected', () => up(c, (text) => c.send(text).catch(() => {})));
  c.on('connecting', ({ reason }) => down(c, reason)).on('disconnected', ({ reason }) => down(c, reason));
  c.on('error', () => {});
  c.connect();
  return () => c.disconnect();
}
