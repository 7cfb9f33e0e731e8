// @hapi/nes: if a connection is lost between the client's hello and the answer, the client stops reconnecting.
// Exits 1 if the bug shows, and 0 if not.
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import Hapi from '@hapi/hapi';
import Nes from '@hapi/nes';

const hapi = Hapi.server({ host: '127.0.0.1', port: 0 });
await hapi.register(Nes);
await hapi.start();

// The relay resets the second connection when its hello arrives, which follows the HTTP upgrade.
const sockets = [];
const relay = createServer((socket) => {
  sockets.push(socket);
  const upstream = connect(hapi.info.port, '127.0.0.1');
  upstream.on('error', () => {}).pipe(socket);
  socket.on('error', () => {});
  let chunkCount = 0;
  socket.on('data', (chunk) => {
    chunkCount++;
    if (socket === sockets[1] && chunkCount === 2) socket.resetAndDestroy();
    else upstream.write(chunk);
  });
});
await once(relay.listen(0, '127.0.0.1'), 'listening');

const client = new Nes.Client(`ws://127.0.0.1:${relay.address().port}`);
client.onError = (error) => console.log(`onError: ${error.message}`);
client.onDisconnect = (willReconnect) => console.log(`onDisconnect: willReconnect is ${willReconnect}`);
await client.connect();
sockets[0].resetAndDestroy();

// By default, the client retries without a limit, and waits at most 5 s.
await sleep(15_000);
const hasBug = client.id === null;
const state = hasBug ? 'BUG: not connected' : 'OK: connected';
console.log(`${state} after 15 s; attempts to reconnect: ${sockets.length - 1}`);
process.exit(hasBug ? 1 : 0);
