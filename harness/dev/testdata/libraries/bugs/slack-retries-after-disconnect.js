// @slack/socket-mode: disconnect() does not stop the retries of the HTTP request that precedes a connection.
// Exits 1 if the bug shows, and 0 if not.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { SocketModeClient } from '@slack/socket-mode';

let requestCount = 0;
const server = createServer((request) => {
  requestCount++;
  request.socket.resetAndDestroy();
});
await once(server.listen(0, '127.0.0.1'), 'listening');

const client = new SocketModeClient({
  appToken: 'stub',
  logLevel: 'error',
  clientOptions: { slackApiUrl: `http://127.0.0.1:${server.address().port}/` },
});
client.start().catch(() => {});
await once(server, 'request');
await sleep(200);

await client.disconnect();
requestCount = 0;
await sleep(10_000);

const hasBug = requestCount > 0;
console.log(`${hasBug ? 'BUG' : 'OK'}: requests within 10 s of disconnect(): ${requestCount}`);
process.exit(hasBug ? 1 : 0);
