// graphql-ws: a client that is disposed of while it waits to retry still opens the next connection.
// Exits 1 if the bug shows, and 0 if not.
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { createClient } from 'graphql-ws/client';
import WebSocket, { WebSocketServer } from 'ws';

const server = new WebSocketServer({ host: '127.0.0.1', port: 0 });
await once(server, 'listening');
let connectionCount = 0;
server.on('connection', (socket) => {
  connectionCount++;
  socket.once('message', () => socket.send(JSON.stringify({ type: 'connection_ack' })));
});

const client = createClient({
  url: `ws://127.0.0.1:${server.address().port}`,
  webSocketImpl: WebSocket,
  lazy: false,
});
await new Promise((resolve) => client.on('connected', resolve));
for (const socket of server.clients) socket.terminate();
await new Promise((resolve) => client.on('closed', resolve));

// The first retry comes after 1.3 to 4 s.
await sleep(200);
client.dispose().catch(() => {});
connectionCount = 0;
await sleep(6000);

const hasBug = connectionCount > 0;
console.log(`${hasBug ? 'BUG' : 'OK'}: new connections within 6 s of dispose(): ${connectionCount}`);
process.exit(hasBug ? 1 : 0);
