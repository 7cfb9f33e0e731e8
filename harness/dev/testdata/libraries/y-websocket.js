import { once } from 'node:events';
import WebSocket, { WebSocketServer } from 'ws';
import { WebsocketProvider } from 'y-websocket';
import * as Y from 'yjs';

// Fixed in the library: awareness is renewed every 15 s, and 30 s of silence end the connection.
export const settings = { interval: 15000, timeout: 15000 };
export const watchers = ['client'];

const SYNC = 0;
const AWARENESS = 1;
const SYNC_STEP_1 = 0;
const EMPTY_SYNC_STEP_2 = Uint8Array.of(SYNC, 1, 2, 0, 0);

export async function server({ host, port }) {
  const stub = new WebSocketServer({ host, port });
  // Like the real server, it sends awareness updates back, and completes the sync, which resets the backoff.
  stub.on('connection', (socket) => {
    socket.on('error', () => {});
    socket.on('message', (data) => {
      const [type, step] = data;
      if (type === AWARENESS) socket.send(data);
      if (type === SYNC && step === SYNC_STEP_1) socket.send(EMPTY_SYNC_STEP_2);
    });
  });
  await once(stub, 'listening');
}

export function client({ host, port, up, down }) {
  const doc = new Y.Doc();
  const provider = new WebsocketProvider(`ws://${host}:${port}`, 'room', doc, { WebSocketPolyfill: WebSocket, disableBc: true });
  provider.on('status', ({ status }) => {
    if (status === 'connected') up(provider, (text) => doc.getMap().set('key', text));
    if (status === 'disconnected') down(provider);
  });
  return () => { provider.destroy(); doc.destroy(); };
}
