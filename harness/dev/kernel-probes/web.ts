/** Servers and clients of TLS, HTTP, HTTP/2 and WebSocket for probes. The clients log their events. */
import { createHash } from 'node:crypto';
import http from 'node:http';
import http2 from 'node:http2';
import type { Duplex } from 'node:stream';
import tls from 'node:tls';
import { readProbeCredentials } from './credentials.ts';
import { describeOutcome, ignore, type ProbeEnd } from './probe-end.ts';

/** RFC 6455, section 1.3. */
const WEBSOCKET_GUID = '258EAFA5-E914-47DA-95CA-C5AB0DC85B11';

export function serveTls(end: ProbeEnd, onSocket: (socket: tls.TLSSocket) => unknown = ignore): tls.Server {
  return tls
    .createServer(readProbeCredentials(), (socket) => onSocket(socket.on('error', ignore)))
    .listen(end.port);
}

export function dialTls(end: ProbeEnd): tls.TLSSocket {
  const socket = dialTlsQuietly(end).on('secureConnect', () => end.log('secure'));
  end.logData(end.logEvents(socket));
  return socket;
}

export function dialTlsQuietly(end: ProbeEnd): tls.TLSSocket {
  return tls.connect(end.port, end.host, { ca: readProbeCredentials().cert, servername: 'server' });
}

export function serveHttp(
  end: ProbeEnd,
  options: http.ServerOptions = {},
  onRequest: http.RequestListener = (_request, response) => response.end('hi'),
): http.Server {
  return http.createServer(options, onRequest).listen(end.port);
}

export function getWithHttp(end: ProbeEnd, options: http.RequestOptions = {}): http.ClientRequest {
  const request = http.get({ host: end.host, port: end.port, ...options }, (response) => {
    response.resume().on('end', () => end.log(`response reused=${request.reusedSocket}`));
  });
  request.on('error', (error) => end.log(`error ${describeOutcome(error)} reused=${request.reusedSocket}`));
  return request.on('timeout', () => {
    end.log('timeout');
    request.destroy();
  });
}

export async function getWithFetch(end: ProbeEnd, options: RequestInit = {}): Promise<void> {
  try {
    const response = await fetch(`http://${end.host}:${end.port}/`, options);
    await response.text();
    end.log('response');
  } catch (error) {
    end.log(`error ${describeOutcome(error)}`);
  }
}

/** Completes the opening handshake, and leaves the frames to `onSocket`. */
export function serveWebSocket(end: ProbeEnd, onSocket: (socket: Duplex) => unknown = ignore): void {
  serveHttp(end).on('upgrade', (request, socket) => {
    const accept = createHash('sha1')
      .update(`${request.headers['sec-websocket-key']}${WEBSOCKET_GUID}`)
      .digest('base64');
    const headers = ['Upgrade: websocket', 'Connection: Upgrade', `Sec-WebSocket-Accept: ${accept}`];
    socket.on('error', ignore).write(`HTTP/1.1 101 OK\r\n${headers.join('\r\n')}\r\n\r\n`);
    onSocket(socket);
  });
}

export function dialWebSocket(end: ProbeEnd): WebSocket {
  const socket = new WebSocket(`ws://${end.host}:${end.port}`);
  socket.addEventListener('open', () => end.log('open'));
  socket.addEventListener('error', () => end.log('error'));
  socket.addEventListener('close', ({ code }) => end.log(`close ${code}`));
  return socket;
}

export function serveHttp2(end: ProbeEnd): http2.Http2Server {
  const server = http2.createServer().on('session', (session) => session.on('error', ignore));
  return server.listen(end.port);
}

export function dialHttp2(end: ProbeEnd): http2.ClientHttp2Session {
  const session = http2.connect(`http://${end.host}:${end.port}`);
  for (const event of ['close', 'goaway', 'timeout']) session.on(event, () => end.log(event));
  return session.on('error', end.logOutcome('error'));
}
