// @hocuspocus/provider with ws: destroy() during an attempt to connect causes an uncaught exception.
// Exits 1 if the bug shows, and 0 if not.
import { once } from 'node:events';
import { createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { HocuspocusProvider } from '@hocuspocus/provider';
import WebSocket from 'ws';

// The server has not answered the handshake yet.
const server = createServer();
await once(server.listen(0, '127.0.0.1'), 'listening');

const provider = new HocuspocusProvider({
  url: `ws://127.0.0.1:${server.address().port}`,
  name: 'document',
  WebSocketPolyfill: WebSocket,
});
await once(server, 'connection');

process.on('uncaughtException', (error) => {
  console.log(`BUG: uncaught exception after destroy(): ${error.message}`);
  process.exit(1);
});
try {
  provider.destroy();
} catch (error) {
  console.log(`destroy() threw an error that the application can catch: ${error.message}`);
}
await sleep(2000);
console.log('OK: no uncaught exception');
process.exit(0);
