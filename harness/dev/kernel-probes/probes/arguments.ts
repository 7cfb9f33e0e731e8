/** Probes of the arguments that Node's modules pass on unchecked, so that the native handles convert them. */
import type dgram from 'node:dgram';
import { once } from 'node:events';
import net from 'node:net';
import { inspect } from 'node:util';
import { describeOutcome, ignore, type KernelProbe, type KernelProbes, type ProbeEnd } from '../probe-end.ts';

/** The values lie outside the declared types on purpose. */
type Attempt = (value: never, end: ProbeEnd) => unknown;

/** Logs the result or the error of the attempt for each value, one after another. */
function tryEach(values: readonly unknown[], attempt: Attempt): KernelProbe {
  return {
    server: (end) => end.serveQuietly(),
    client: async (end) => {
      for (const value of values) {
        const outcome = await (async () => String(await attempt(value as never, end)))().catch(
          describeOutcome,
        );
        end.log(`${inspect(value, { breakLength: Infinity })}: ${outcome}`);
      }
    },
  };
}

/** Binds a UDP socket, and closes it after `use`. */
async function useBoundSocket(
  socket: dgram.Socket,
  options: dgram.BindOptions,
  use: (socket: dgram.Socket) => unknown,
): Promise<unknown> {
  try {
    await once(socket.bind(options), 'listening');
    return await use(socket);
  } finally {
    socket.close();
  }
}

/** Tries an option of a UDP socket with each value, after the socket is bound. */
function tryOption(
  values: readonly unknown[],
  set: (socket: dgram.Socket, value: never) => unknown,
): KernelProbe {
  return tryEach(values, (value, end) =>
    useBoundSocket(end.createUdpSocket(), {}, (socket) => set(socket, value)),
  );
}

function sendDatagram(socket: dgram.Socket, port: number, address: string): Promise<string> {
  return new Promise((resolve) =>
    socket.send('x', port, address, (error) => resolve(describeOutcome(error))),
  );
}

function connectDatagrams(socket: dgram.Socket, port: number, address: string): Promise<string> {
  return new Promise((resolve) =>
    socket.connect(port, address, (error?: Error) =>
      resolve(error ? describeOutcome(error) : inspect(socket.remoteAddress(), { breakLength: Infinity })),
    ),
  );
}

/** The server's address in each family, and in several spellings. */
const SERVER_ADDRESSES = ['10.0.0.1', '::ffff:10.0.0.1', '::FFFF:a00:1'];
const DESTINATIONS = ['udp4', 'udp6'].flatMap((type) =>
  SERVER_ADDRESSES.map((address) => ({ type, address })),
);
const BUFFER_SIZES = [1, 10_000, 2 ** 31 - 1, 2 ** 31];
const TTLS = [-2, -1, 0, 1, 1.9, 255, 256, Number.NaN, 2 ** 32 + 1];
const MIN_EPHEMERAL_PORT = 32_768;

export const ARGUMENT_PROBES: KernelProbes = {
  'udp-bind-port': tryEach(
    ['6001', ' 6002\n', '0x1773', 6004.9, 65_536 + 6005, 6006 - 65_536, [6007], 'x', null],
    (port, end) =>
      useBoundSocket(end.createUdpSocket(), { port }, (socket) => {
        const bound = socket.address().port;
        return bound < MIN_EPHEMERAL_PORT ? bound : 'ephemeral';
      }),
  ),
  'udp-bind-address': tryEach(
    [
      { type: 'udp4', address: '::' },
      { type: 'udp6', address: '0.0.0.0' },
      { type: 'udp6', address: '0:0:0:0:0:0:0:0' },
      { type: 'udp6', address: '::FFFF:a00:2' },
    ],
    ({ type, address }, end) =>
      useBoundSocket(end.createUdpSocket({ type }), { address }, (socket) => socket.address().address),
  ),
  'udp-send-address': tryEach(DESTINATIONS, ({ type, address }, end) =>
    useBoundSocket(end.createUdpSocket({ type }), {}, (socket) =>
      sendDatagram(socket, String(end.port) as never, address),
    ),
  ),
  'udp-connect-address': tryEach(DESTINATIONS, ({ type, address }, end) =>
    useBoundSocket(end.createUdpSocket({ type }), {}, (socket) =>
      connectDatagrams(socket, '6100' as never, address),
    ),
  ),
  'udp-ttl': tryOption(TTLS, (socket, ttl) => socket.setTTL(ttl)),
  'udp-multicast-ttl': tryOption(TTLS, (socket, ttl) => socket.setMulticastTTL(ttl)),
  'udp-receive-buffer': tryOption(BUFFER_SIZES, (socket, bytes) => {
    socket.setRecvBufferSize(bytes);
    return socket.getRecvBufferSize();
  }),
  'udp-send-buffer': tryOption(BUFFER_SIZES, (socket, bytes) => {
    socket.setSendBufferSize(bytes);
    return socket.getSendBufferSize();
  }),
  'udp-options-unbound': tryEach(
    [
      'setTTL',
      'setMulticastTTL',
      'setBroadcast',
      'setMulticastLoopback',
      'setRecvBufferSize',
      'getSendBufferSize',
      'address',
    ],
    (method: string, end) => {
      const socket = end.createUdpSocket();
      return Reflect.apply(Reflect.get(socket, method), socket, [1]);
    },
  ),
  'tcp-listen-address': tryEach(
    [
      { port: '6201', host: '0:0:0:0:0:0:0:0' },
      { port: '0x183a', host: '::FFFF:a00:2' },
      { port: 6203, host: '0.0.0.0', backlog: '5' },
    ],
    async (options: net.ListenOptions) => {
      const server = net.createServer().listen(options);
      await once(server, 'listening');
      return inspect(server.address(), { breakLength: Infinity });
    },
  ),
  'tcp-connect-address': tryEach(
    [
      ...SERVER_ADDRESSES.map((host) => ({ host })),
      { localAddress: '::' },
      { host: '::ffff:10.0.0.1', localAddress: '0.0.0.0' },
    ],
    async (options, end) => {
      const socket = end.dialQuietly(options);
      await once(socket, 'connect');
      return `${socket.localAddress} to ${socket.remoteAddress}`;
    },
  ),
  'tcp-write-encoding': {
    server: (end) =>
      end.serveQuietly(async (socket) => end.log(Buffer.concat(await socket.toArray()).toString('hex'))),
    client: async (end) => {
      const socket = end.dialQuietly().on('data', ignore);
      await once(socket, 'connect');
      const writeAll = (): void => {
        for (const encoding of ['utf8', 'latin1', 'ascii', 'ucs2', 'hex', 'base64'] as const)
          socket.write('a1é€\ud800', encoding);
        socket.write(new Uint16Array([1, 2, 3]).subarray(1) as never);
      };
      writeAll();
      socket.cork();
      writeAll();
      socket.end();
    },
  },
};

/** Calls `setKeepAlive` with each list of arguments, on an open connection. */
function probeKeepAlive(...calls: readonly unknown[][]): KernelProbe {
  return {
    server: (end) => end.serveQuietly(),
    client: async (end) => {
      const socket = end.dial();
      await once(socket, 'connect');
      for (const args of calls) Reflect.apply(socket.setKeepAlive, socket, args);
    },
  };
}

/** These need a link that drops everything from second 5 on. The time of the error shows the settings. */
export const KEEPALIVE_ARGUMENT_PROBES: KernelProbes = {
  'string-delay': probeKeepAlive([1, '6000']),
  'no-delay': probeKeepAlive([true]),
  'delay-below-a-second': probeKeepAlive([true, 500]),
  'earlier-delay-is-kept': probeKeepAlive([true, 6000], [true]),
  'earlier-delay-outlasts-off': probeKeepAlive([true, 6000], [false], [true]),
  'negative-delay': probeKeepAlive([true, 6000], [true, -6000]),
  'delay-too-long': probeKeepAlive([true, 6000], [true, 40_000_000]),
  off: probeKeepAlive([true, 6000], [false]),
  'no-delay-before-connect': {
    server: (end) => end.serveQuietly(),
    client: (end) => end.dial().setKeepAlive(true),
  },
  'no-delay-as-option': {
    server: (end) => end.serveQuietly(),
    client: (end) => end.dial({ keepAlive: true }),
  },
};
