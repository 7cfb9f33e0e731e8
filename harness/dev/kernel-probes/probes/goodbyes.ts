/** Probes of the less common ways to end an exchange, on a healthy link. */
import type { KernelProbes } from '../probe-end.ts';
import { dialTls, serveTls } from '../web.ts';

export const GOODBYE_PROBES: KernelProbes = {
  'reset-after-end': {
    server: (end) => end.serve(undefined, { allowHalfOpen: true }),
    client: (end) => {
      const socket = end.dial().end();
      end.at(3, () => socket.resetAndDestroy());
    },
  },
  'reset-after-peer-ended': {
    server: (end) =>
      end.serve((socket) => end.at(3, () => socket.resetAndDestroy()), { allowHalfOpen: true }),
    client: (end) => end.dial().end(),
  },
  'write-after-end-and-reset': {
    server: (end) =>
      end.serveQuietly((socket) => {
        socket.end();
        end.at(2, () => socket.resetAndDestroy());
      }),
    client: (end) => {
      const socket = end.dial({ allowHalfOpen: true });
      end.at(3, () => end.write(socket, 'x'));
    },
  },
  'destroy-after-two-writes': {
    server: (end) =>
      end.serveQuietly((socket) => socket.resume().on('end', () => end.log(`read ${socket.bytesRead}`))),
    client: (end) => {
      const socket = end.dialQuietly();
      end.at(2, () => {
        socket.write('first');
        socket.write('second');
        socket.destroy();
      });
    },
  },
  'tls-end': {
    server: (end) => serveTls(end, (socket) => end.logData(end.logEvents(socket))),
    client: (end) => {
      const socket = dialTls(end);
      end.at(3, () => socket.end('bye'));
    },
  },
  'tls-reset': {
    server: (end) => serveTls(end).on('connection', (socket) => end.at(3, () => socket.resetAndDestroy())),
    client: dialTls,
  },
  'udp-disconnect': {
    server: (end) => {
      const stranger = end.createUdpSocket();
      end
        .createUdpSocket()
        .bind(end.port)
        .on('message', (_data, { address, port }) => {
          for (const second of [2, 4]) end.at(second, () => stranger.send(`${second}`, port, address));
        });
    },
    client: (end) => {
      const socket = end.createUdpSocket().on('message', (data) => end.log(`message ${data}`));
      socket.bind(end.port, () => socket.connect(end.port, end.host, () => socket.send('hello')));
      end.at(3, () => socket.disconnect());
    },
  },
  'udp-empty-and-largest': {
    server: (end) =>
      end
        .createUdpSocket()
        .on('message', ({ length }) => end.log(`${length} bytes`))
        .bind(end.port),
    client: (end) => {
      const socket = end.createUdpSocket();
      end.at(2, () => socket.send(Buffer.alloc(0), end.port, end.host));
      end.at(3, () => socket.send(Buffer.alloc(65_507), end.port, end.host));
    },
  },
};
