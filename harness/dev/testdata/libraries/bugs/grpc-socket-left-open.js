// @grpc/grpc-js: after a keepalive timeout, the client's socket stays open until the dead server closes it.
// Exits 1 if the bug shows, and 0 if not.
import { subscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { createServer as createHttp2Server } from 'node:http2';
import { connect, createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import grpc from '@grpc/grpc-js';

const backend = createHttp2Server();
await once(backend.listen(0, '127.0.0.1'), 'listening');

// The relay stands for a server that freezes: it then stops answering, and leaves its socket open.
let freeze;
const relay = createServer({ allowHalfOpen: true }, (socket) => {
  const upstream = connect(backend.address().port, '127.0.0.1');
  socket.pipe(upstream).pipe(socket);
  freeze = () => {
    socket.unpipe(upstream);
    upstream.unpipe(socket);
  };
});
await once(relay.listen(0, '127.0.0.1'), 'listening');

let clientSocket;
subscribe('net.client.socket', ({ socket }) => {
  clientSocket ??= socket;
});
const client = new grpc.Client(`127.0.0.1:${relay.address().port}`, grpc.credentials.createInsecure(), {
  'grpc.keepalive_time_ms': 1000,
  'grpc.keepalive_timeout_ms': 1000,
  'grpc.enable_http_proxy': 0,
});
await promisify(client.waitForReady.bind(client))(Date.now() + 10_000);
const call = client.makeBidiStreamRequest('/test/Chat', Buffer.from, String);
await sleep(500);

freeze();
const [error] = await once(call, 'error', { signal: AbortSignal.timeout(10_000) });
console.log(`the call failed: ${error.message}`);
await sleep(35_000);

const hasBug = !clientSocket.destroyed;
console.log(hasBug ? 'BUG: the socket is still open 35 s later' : 'OK: the socket is closed');
process.exit(hasBug ? 1 : 0);
