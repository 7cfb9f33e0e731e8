// reconnecting-websocket with ws: when `connectionTimeout` passes, there is an uncaught exception, although the
// application listens for errors.
// Exits 1 if the bug shows, and 0 if not.
import { once } from 'node:events';
import { createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import ReconnectingWebSocket from 'reconnecting-websocket';
import WebSocket from 'ws';

// The server never answers the handshake.
const server = createServer();
await once(server.listen(0, '127.0.0.1'), 'listening');

const socket = new ReconnectingWebSocket(`ws://127.0.0.1:${server.address().port}`, [], { WebSocket });
socket.addEventListener('error', ({ message }) => console.log(`error event: ${message}`));
process.on('uncaughtException', (error) => {
  console.log(`BUG: uncaught exception: ${error.message}`);
  process.exit(1);
});

// The default timeout is 4 s.
await sleep(8000);
console.log('OK: no uncaught exception');
process.exit(0);
