/** The program that `runSelfTest` runs on two nodes. Each line that it prints proves one part of the runtime. */
import { spawnSync } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { createServer as createHttpServer, get, type IncomingMessage } from 'node:http';
import { connect, createServer } from 'node:net';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

const ECHO_PORT = 7;
const HTTP_PORT = 80;
/** More than the send buffer holds, so that the write has to wait. */
const LARGE_WRITE_BYTES = 300_000;
const HOUR_MS = 3_600_000;

/** A module that the nodes share would run only once, and in one role. */
const role = process.argv[2];
console.log(`modules ${role}`);

if (role === 'server') serve();
else void (role === 'client' ? probe() : spawnSync(process.execPath, ['--version']));

function serve(): void {
  createServer((socket) => socket.pipe(socket)).listen(ECHO_PORT);
  const echo = createSocket('udp4').bind(ECHO_PORT);
  echo.on('message', (data, { port, address }) => echo.send(data, port, address));
  createHttpServer((request, response) => response.end(request.url)).listen(HTTP_PORT);
}

async function probe(): Promise<void> {
  const wallStart = Date.now();
  const monotonicStart = performance.now();
  await sleep(HOUR_MS);
  const elapsed = [Date.now() - wallStart, performance.now() - monotonicStart];
  console.log(`timers ${elapsed.map((time) => Math.round(time / 1000)).join(' ')}`);

  const echo = await text(connect(ECHO_PORT, 'server').end('x'.repeat(LARGE_WRITE_BYTES)));
  console.log(`TCP ${echo.length}`);

  const socket = createSocket('udp4');
  socket.send('echo', ECHO_PORT, 'server');
  console.log(`UDP ${await new Promise((resolve) => socket.once('message', resolve))}`);
  socket.close();

  const response = await new Promise<IncomingMessage>((resolve) =>
    get(`http://server:${HTTP_PORT}/echo`, { agent: false }, resolve),
  );
  console.log(`HTTP ${await text(response)}`);
  console.log(`Date ${Math.abs(Date.now() - Date.parse(response.headers.date ?? '')) < 2000}`);

  const slowClient = connect(HTTP_PORT, 'server');
  slowClient.write('GET / HTTP/1.1\r\n');
  console.log((await text(slowClient)).split('\r\n')[0]);
}
