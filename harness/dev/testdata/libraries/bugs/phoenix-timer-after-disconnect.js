// phoenix: after a join has timed out, a timer outlives leave() and disconnect(), and keeps the process alive.
// Exits 1 if the bug shows, and 0 if not.
import { once } from 'node:events';
import { Socket } from 'phoenix';
import WebSocket, { WebSocketServer } from 'ws';

// The server accepts the connection, and does not answer the join.
const server = new WebSocketServer({ host: '127.0.0.1', port: 0 });
await once(server, 'listening');

const socket = new Socket(`ws://127.0.0.1:${server.address().port}/socket`, { transport: WebSocket });
const channel = socket.channel('room:lobby');
socket.connect();
await new Promise((resolve) => channel.join().receive('timeout', resolve));

channel.leave();
socket.disconnect();
server.close();
await once(server, 'close');

const closedAt = performance.now();
process.once('beforeExit', () => {
  const seconds = (performance.now() - closedAt) / 1000;
  const hasBug = seconds > 5;
  console.log(`${hasBug ? 'BUG' : 'OK'}: the process lived for ${seconds.toFixed(1)} s after its last socket`);
  process.exitCode = hasBug ? 1 : 0;
});
