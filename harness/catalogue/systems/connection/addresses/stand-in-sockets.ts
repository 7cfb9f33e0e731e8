/** Lets a socket act as if it had connected, or had failed to, without any network below it. */
import type { Socket } from 'node:net';
import type { Ms } from '../../../../base/model/cluster.ts';
import { formatSocketTarget, type SocketTarget } from './rules.ts';

/** Without a delay, a program that repeats a request at once would never let virtual time pass. */
const ROUND_TRIP_TIME_MS: Ms = 100;
const REQUEST_LINE = /^([A-Z-]+) (\S+) HTTP\/1\.[01]\r\n/;
/** The default limit of Node.js for the head of a request. */
const MAX_REQUEST_LINE_BYTES = 16 * 1024;
const RESPONSE_BODY = '{}';
const RESPONSE_HEAD = [
  'HTTP/1.1 200 OK',
  'Content-Type: application/json',
  `Content-Length: ${RESPONSE_BODY.length}`,
  // The next request may be for a WebSocket, which needs a real connection.
  'Connection: close',
  '\r\n',
].join('\r\n');

/** Leaves the socket connecting. */
export function holdSocket(socket: Socket): void {
  Reflect.set(socket, 'connecting', true);
}

export function refuseSocket(
  socket: Socket,
  target: SocketTarget,
  reason = 'flatline lets nothing leave the machine',
): void {
  const message = `connect ECONNREFUSED ${formatSocketTarget(target)} (${reason})`;
  const details = { code: 'ECONNREFUSED', address: target.host, port: target.port };
  holdSocket(socket);
  afterRoundTrip(socket, () => socket.destroy(Object.assign(new Error(message), details)));
}

/**
 * Answers one HTTP request with 200 and `{}`.
 * @param onRequest gets the method and the target from the request line
 */
export function answerOnSocket(socket: Socket, onRequest: (method: string, target: string) => void): void {
  let received: string | undefined = '';
  const receive = (text: string): void => {
    const [, method, target] = REQUEST_LINE.exec(text) ?? [];
    received = method === undefined ? text : undefined;
    if (method === undefined && text.length < MAX_REQUEST_LINE_BYTES) return;
    if (method === undefined || method === 'CONNECT') return void socket.destroy();
    onRequest(method, target!);
    afterRoundTrip(socket, () => {
      socket.push(method === 'HEAD' ? RESPONSE_HEAD : RESPONSE_HEAD + RESPONSE_BODY);
      socket.push(null);
    });
  };
  socket._read = () => undefined;
  socket._write = (chunk: Buffer | string, _encoding, done) => {
    if (received !== undefined) receive(received + chunk.toString());
    done();
  };
  Reflect.set(socket, '_writev', null);
  holdSocket(socket);
  process.nextTick(() => {
    if (socket.destroyed) return;
    Reflect.set(socket, 'connecting', false);
    socket.emit('connect');
    socket.emit('ready');
  });
}

function afterRoundTrip(socket: Socket, work: () => void): void {
  const timer = setTimeout(work, ROUND_TRIP_TIME_MS);
  socket.once('close', () => clearTimeout(timer));
}
