/** The program that `runSelfTest` runs on two nodes. Each line that it prints proves one part of the runtime. */
import { spawnSync } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { createServer as createHttpServer, get } from 'node:http';
import { connect, createServer } from 'node:net';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

const ECHO_PORT = 7;
const HTTP_PORT = 80;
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

  console.log(`TCP ${await text(connect(ECHO_PORT, 'server').end('echo'))}`);

  const socket = createSocket('udp4');
  socket.send('echo', ECHO_PORT, 'server');
  console.log(`UDP ${await new Promise((resolve) => socket.once('message', resolve))}`);
  socket.close();

  get(`http://server:${HTTP_PORT}/echo`, { agent: false }, async (response) => {
    console.log(`HTTP ${await text(response)}`);
  });
}
