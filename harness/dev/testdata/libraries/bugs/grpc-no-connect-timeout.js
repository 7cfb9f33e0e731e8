// @grpc/grpc-js: if a connection is accepted but never answered, the channel makes no other attempt, although
// new connections would work. gRPC's backoff protocol gives the first attempt 20 s.
// Exits 1 if the bug shows, and 0 if not.
import { once } from 'node:events';
import { createServer as createHttp2Server } from 'node:http2';
import { createServer } from 'node:net';
import grpc from '@grpc/grpc-js';

const backend = createHttp2Server();
let connectionCount = 0;
const server = createServer((socket) => {
  connectionCount++;
  if (connectionCount > 1) backend.emit('connection', socket);
});
await once(server.listen(0, '127.0.0.1'), 'listening');

const client = new grpc.Client(`127.0.0.1:${server.address().port}`, grpc.credentials.createInsecure(), {
  'grpc.keepalive_time_ms': 1000,
  'grpc.keepalive_timeout_ms': 1000,
  'grpc.keepalive_permit_without_calls': 1,
  'grpc.enable_http_proxy': 0,
});
client.waitForReady(Date.now() + 45_000, (error) => {
  if (error) console.log(`BUG: the channel is not ready after 45 s; attempts to connect: ${connectionCount}`);
  else console.log(`OK: the channel is ready; attempts to connect: ${connectionCount}`);
  process.exit(error ? 1 : 0);
});
