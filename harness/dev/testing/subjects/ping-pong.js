// A connection system that exchanges a ping and a pong each interval, over one of four transports.
// TLS needs `localhost.key` and `localhost.crt` beside this file.
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import http from 'node:http';
import http2 from 'node:http2';
import net from 'node:net';
import tls from 'node:tls';

// `transport` is an index into TRANSPORTS.
export const settings = { interval: 100, timeout: 5000, transport: 0 };
export const watchers = ['client'];

const WEBSOCKET_GUID = '258EAFA5-E914-47DA-95CA-C5AB0DC85B11';
const WEBSOCKET_PING = Buffer.from([0x89, 0]);

const ignore = () => {};
const read = (name) => readFileSync(new URL(name, import.meta.url));

function answerPings(socket) {
  socket.on('error', ignore).on('data', () => socket.write('pong1234'));
}

function sendPings(socket, interval) {
  setInterval(() => socket.write('ping1234'), interval);
  return socket.on('error', ignore).resume();
}

function acceptWebSocket({ headers }, socket, interval) {
  const accept = createHash('sha1')
    .update(`${headers['sec-websocket-key']}${WEBSOCKET_GUID}`)
    .digest('base64');
  socket.on('error', ignore).resume();
  socket.write(
    `HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Accept: ${accept}\r\n\r\n`,
  );
  setInterval(() => socket.write(WEBSOCKET_PING), interval);
}

const TRANSPORTS = [
  {
    createServer: () => net.createServer(answerPings),
    connect: ({ host, port }, interval) => once(sendPings(net.connect(port, host), interval), 'connect'),
  },
  {
    createServer: () =>
      tls.createServer({ key: read('localhost.key'), cert: read('localhost.crt') }, answerPings),
    connect({ host, port }, interval) {
      const socket = tls.connect({ host, port, ca: read('localhost.crt'), servername: 'localhost' });
      return once(sendPings(socket, interval), 'secureConnect');
    },
  },
  {
    createServer: () => http2.createServer().on('sessionError', ignore),
    async connect({ host, port }, interval) {
      const session = http2.connect(`http://${host}:${port}`).on('error', ignore);
      await once(session, 'connect');
      setInterval(() => session.ping(ignore), interval);
    },
  },
  {
    createServer: (interval) =>
      http.createServer().on('upgrade', (request, socket) => acceptWebSocket(request, socket, interval)),
    connect: ({ host, port }) => once(new WebSocket(`ws://${host}:${port}`), 'open'),
  },
];

export async function server({ host, port }, { interval, transport }) {
  await once(TRANSPORTS[transport].createServer(interval).listen(port, host), 'listening');
}

export async function client(context, { interval, transport }) {
  await TRANSPORTS[transport].connect(context, interval);
  context.up('connection');
}
