// A connection system on plain TCP. Both ends ping, and drop a connection that stays silent for an interval
// plus a timeout. It is healthy by default, and each boolean setting plants one bug.
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { createInterface } from 'node:readline';

export const settings = {
  interval: 500,
  timeout: 500,
  // The silence is never checked.
  neverChecks: false,
  // Sending counts as a sign of life.
  sendingPostpones: false,
  // Messages of the application do not count as signs of life.
  onlyPongsCount: false,
  // After a stall, the check runs before the waiting data is read.
  checksBeforeReading: false,
  // The silence is measured with Date.now().
  usesWallClock: false,
  // The check of a closed connection keeps running, and drops the next one.
  leaksTimer: false,
  // The client connects only once.
  neverReconnects: false,
  // Only the first connection of a process is checked.
  checksOnce: false,
  // Data on any connection counts as a sign of life on all.
  sharesLastHeard: false,
};

const RECONNECT_DELAY_MS = 100;
const CHECKS_PER_TIMEOUT = 10;

let newestSocket;
let lastHeardFromAny = 0;

function watch(socket, { up, down }, options) {
  const now = options.usesWallClock ? () => Date.now() : () => performance.now();
  let lastHeard = now();
  let isUp = false;
  const isChecked = !options.neverChecks && !(options.checksOnce && newestSocket);
  newestSocket = socket;

  function send(text) {
    if (options.sendingPostpones) lastHeard = now();
    socket.write(`data ${text}\n`);
  }

  function check() {
    if (options.sharesLastHeard) lastHeard = Math.max(lastHeard, lastHeardFromAny);
    if (!isChecked || now() - lastHeard <= options.interval + options.timeout) return;
    clearInterval(checks);
    const victim = options.leaksTimer ? newestSocket : socket;
    down(victim, 'heartbeat timeout');
    victim.destroy();
  }

  const pings = setInterval(() => socket.write('ping\n'), options.interval);
  const checks = setInterval(
    options.checksBeforeReading ? check : () => setImmediate(check),
    options.timeout / CHECKS_PER_TIMEOUT,
  );

  const lines = createInterface({ input: socket });
  lines.on('error', () => {});
  lines.on('line', (line) => {
    if (!options.onlyPongsCount || !line.startsWith('data')) lastHeard = now();
    lastHeardFromAny = now();
    if (line === 'ping') socket.write('pong\n');
    if (line === 'hello' && !isUp) {
      isUp = true;
      up(socket, send);
    }
  });
  socket.on('error', () => {});
  socket.on('close', () => {
    clearInterval(pings);
    if (!options.leaksTimer) clearInterval(checks);
    down(socket, 'closed');
  });
  socket.setNoDelay(true);
  socket.write('hello\n');
}

export async function server(context, options) {
  const listener = createServer((socket) => watch(socket, context, options));
  await once(listener.listen(context.port, context.host), 'listening');
}

export function client(context, options) {
  const socket = connect(context.port, context.host);
  watch(socket, context, options);
  if (!options.neverReconnects)
    socket.on('close', () => setTimeout(client, RECONNECT_DELAY_MS, context, options));
}
