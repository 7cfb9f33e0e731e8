// A connection system on plain TCP that prints what its sockets see: `up`, and the first sign of each
// connection's end. Both ends send beats, and drop a connection that is silent for an interval plus a
// timeout.
import { once } from 'node:events';
import { connect, createServer } from 'node:net';

export const settings = {
  interval: 250,
  timeout: 1750,
  reconnects: true,
  clientChecks: true,
  serverChecks: true,
  // The server's sockets have no listener for errors.
  ignoresErrors: false,
  // A silent peer is sent a FIN, and the connection counts as up until the peer has answered it.
  closesGracefully: false,
  // After a stall, the check runs before the waiting data is read.
  checksBeforeReading: false,
  // The silence is measured with Date.now().
  usesWallClock: false,
  // Messages of the application do not count as signs of life.
  onlyBeatsCount: false,
  // A beat that is half a timeout late ends the connection.
  isImpatient: false,
  // There are no beats and no checks.
  isIdle: false,
  usesKeepalive: false,
  // The client also uploads this many bytes on a second connection, from the first message on.
  uploadBytes: 0,
  // The client also prints when TCP has connected.
  printsConnect: false,
  // After SIGTERM, the server closes its port and its connections, and exits two seconds later.
  drains: false,
};

const RECONNECT_DELAY_MS = 200;
const HANDSHAKE_TIMEOUT_MS = 1500;
const CHECK_PERIOD_MS = 50;
const KEEPALIVE_DELAY_MS = 1000;
const UPLOAD_MARK = 'U';

function watch(socket, role, { up, down, host, port }, options) {
  const now = options.usesWallClock ? () => Date.now() : () => performance.now();
  const maxSilence = options.isImpatient ? options.timeout / 2 : options.interval + options.timeout;
  let lastHeard = now();
  let beats;
  let checks;
  let cause;
  let hasUploaded = false;

  function noteEnd(sign) {
    if (!cause) console.log(sign);
    cause ??= sign;
  }

  function check() {
    if (now() - lastHeard <= maxSilence) return;
    noteEnd('timeout');
    clearInterval(beats);
    if (options.closesGracefully) socket.end();
    else socket.destroy();
  }

  function send(text) {
    if (options.uploadBytes > 0 && !hasUploaded) {
      hasUploaded = true;
      connect(port, host)
        .on('error', () => {})
        .write(UPLOAD_MARK.repeat(options.uploadBytes));
    }
    socket.write(text);
    if (socket.writableLength > 0) console.log('backpressure');
  }

  function begin() {
    clearTimeout(handshake);
    console.log('up');
    up(socket, send);
    if (options.usesKeepalive) socket.setKeepAlive(true, KEEPALIVE_DELAY_MS);
    if (options.isIdle) return;
    beats = setInterval(() => socket.write('B'), options.interval);
    if (options[`${role}Checks`])
      checks = setInterval(options.checksBeforeReading ? check : () => setImmediate(check), CHECK_PERIOD_MS);
  }

  const handshake = setTimeout(() => {
    noteEnd('handshake timeout');
    socket.destroy();
  }, HANDSHAKE_TIMEOUT_MS);

  socket.setNoDelay(true);
  socket.on('data', (data) => {
    if (data.includes(UPLOAD_MARK)) clearTimeout(handshake);
    if (!options.onlyBeatsCount || data.includes('B') || data.includes('H')) lastHeard = now();
    if (!data.includes('H')) return;
    if (role === 'server') socket.write('H');
    begin();
  });
  socket.on('end', () => noteEnd('FIN'));
  if (role === 'client' || !options.ignoresErrors) socket.on('error', ({ code }) => noteEnd(code));
  socket.on('close', () => {
    clearTimeout(handshake);
    clearInterval(beats);
    clearInterval(checks);
    down(socket, cause);
  });
}

export async function server(context, options) {
  const listener = createServer((socket) => {
    watch(socket, 'server', context, options);
    if (options.drains) process.once('SIGTERM', () => setTimeout(() => socket.end(), 100));
  });
  if (options.drains)
    process.once('SIGTERM', () => {
      listener.close();
      setTimeout(() => process.exit(), 2000);
    });
  await once(listener.listen(context.port, context.host), 'listening');
}

export function client(context, options) {
  const socket = connect(context.port, context.host);
  watch(socket, 'client', context, options);
  socket.write('H');
  if (options.printsConnect) socket.on('connect', () => console.log('connect'));
  if (options.reconnects) socket.on('close', () => setTimeout(client, RECONNECT_DELAY_MS, context, options));
}
