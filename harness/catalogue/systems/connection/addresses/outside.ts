/** Sees each connection and datagram with which a real process leaves its own sockets. */
import dgram from 'node:dgram';
import net, { type AddressInfo } from 'node:net';
import { formatSocketTarget, meansThisMachine } from './rules.ts';
import { holdSocket } from './stand-in-sockets.ts';
import { findCallback, wrapMethod } from './wrap-method.ts';

export type OutsidePolicy =
  | { readonly kind: 'refuse'; refuse(address: string): Error }
  | { readonly kind: 'report'; report(address: string): void; getTestedPort(): number | undefined };

interface ConnectOptions {
  readonly host?: unknown;
  readonly port?: unknown;
  readonly path?: unknown;
}

/** Call this before `applyAddressRules`, so that it sees only what the rules let through. */
export function watchOutsideAddresses(policy: OutsidePolicy): void {
  watchConnections(policy);
  watchDatagrams(policy);
}

function isTestedPort(policy: OutsidePolicy, port: number | undefined): boolean {
  return policy.kind === 'report' && port !== undefined && port === policy.getTestedPort();
}

/** Returns undefined for the other end of the test, and for a port of this process. */
function formatIfOutside(
  options: ConnectOptions,
  ownPorts: ReadonlySet<number>,
  policy: OutsidePolicy,
): string | undefined {
  if (options.path) return String(options.path);
  const host = typeof options.host === 'string' && options.host !== '' ? options.host : 'localhost';
  const port = Number(options.port);
  const isInside = isTestedPort(policy, port) || (meansThisMachine(host) && ownPorts.has(port));
  return isInside ? undefined : formatSocketTarget({ host, port });
}

/** Reads `(options)`, `(path)` and `(port, host)`. */
function readConnectOptions([first, host]: readonly unknown[]): ConnectOptions {
  if (typeof first === 'object' && first !== null) return first;
  return Number.isNaN(Number(first)) ? { path: first } : { port: first, host };
}

function watchConnections(policy: OutsidePolicy): void {
  const ownPorts = new Set<number>();
  wrapMethod(net.Server.prototype, 'listen', (_values, listen, self) => {
    const server = self as net.Server;
    const addPort = (): void => void ownPorts.add((server.address() as AddressInfo | null)?.port ?? 0);
    server.prependOnceListener('listening', addPort);
    listen();
    addPort();
    return server;
  });
  wrapMethod(net.Socket.prototype, 'connect', (values, connect, self) => {
    const socket = self as net.Socket;
    const address = formatIfOutside(readConnectOptions(values.flat()), ownPorts, policy);
    if (address === undefined) return connect();
    if (policy.kind === 'report') {
      socket.once('connect', () => policy.report(address));
      return connect();
    }
    const error = policy.refuse(address);
    holdSocket(socket);
    setImmediate(() => socket.destroy(error));
    return socket;
  });
}

function watchDatagrams(policy: OutsidePolicy): void {
  const ownPorts = new Set<number>();
  const boundPorts = new WeakMap<dgram.Socket, number>();
  wrapMethod(dgram.Socket.prototype, 'bind', (_values, bind, self) => {
    const socket = self as dgram.Socket;
    socket.prependOnceListener('listening', () => {
      const { port } = socket.address();
      ownPorts.add(port);
      boundPorts.set(socket, port);
    });
    return bind();
  });
  wrapMethod(dgram.Socket.prototype, 'send', (values, send, self) => {
    const socket = self as dgram.Socket;
    // The server answers its clients from the tested port.
    if (isTestedPort(policy, boundPorts.get(socket))) return send();
    const address = formatIfOutside(readDestination(socket, values), ownPorts, policy);
    if (address === undefined) return send();
    if (policy.kind === 'report') {
      policy.report(`${address} (UDP)`);
      return send();
    }
    const error = policy.refuse(`${address} (UDP)`);
    const callback = findCallback(values);
    return callback && void setImmediate(callback, error);
  });
}

/** The port may follow an offset and a length, and a connected socket takes none. */
function readDestination(socket: dgram.Socket, values: readonly unknown[]): ConnectOptions {
  const [port, host] = values.slice(typeof values[2] === 'number' ? 3 : 1);
  if (typeof port === 'number' || typeof port === 'string') return { port, host };
  const remote = socket.remoteAddress();
  return { port: remote.port, host: remote.address };
}
