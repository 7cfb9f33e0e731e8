/** Decides on each connection and datagram with which a real process leaves its own sockets. */
import dgram from 'node:dgram';
import net, { type AddressInfo } from 'node:net';
import { hostname, networkInterfaces } from 'node:os';
import { ALLOW_HOST_ADVICE, ALLOWED_HOSTS_VARIABLE } from '../../../../base/programs/side-effects.ts';
import { formatSocketTarget, meansThisMachine, type SocketTarget } from './rules.ts';
import { holdSocket, refuseSocket } from './stand-in-sockets.ts';
import { findCallback, wrapMethod } from './wrap-method.ts';

/** A live program reaches this machine and the hosts that the user has allowed. */
interface LivePolicy {
  readonly kind: 'live';
  /** Gets each address of this machine that is not part of the test. */
  onReached(address: string): void;
  onRefused(address: string): void;
  /** Returns where the server listens, or the client connects. */
  getTested(): SocketTarget | undefined;
}

export type OutsidePolicy = { readonly kind: 'refuse'; refuse(address: string): Error } | LivePolicy;

/** Read before the program runs, which may load variables of its own. */
const ALLOWED_HOSTS = (process.env[ALLOWED_HOSTS_VARIABLE] ?? '').toLowerCase().split(/[\s,]+/);

type Destination =
  /** The other end of the test, a port of this process, or an allowed host. */
  | { readonly kind: 'expected' }
  | { readonly kind: 'this-machine'; readonly address: string }
  | { readonly kind: 'other-machine'; readonly address: string; readonly target: SocketTarget };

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

function findTested(policy: OutsidePolicy): SocketTarget | undefined {
  return policy.kind === 'live' ? policy.getTested() : undefined;
}

/** Judges by the name, because a lookup would leave the machine too. */
function isThisMachine(host: string): boolean {
  if (meansThisMachine(host) || host.endsWith('.localhost') || host === hostname().toLowerCase()) return true;
  return Object.values(networkInterfaces()).some((addresses) =>
    addresses?.some(({ address }) => address === host),
  );
}

function classifyDestination(
  options: ConnectOptions,
  ownPorts: ReadonlySet<number>,
  policy: OutsidePolicy,
): Destination {
  if (options.path) return { kind: 'this-machine', address: String(options.path) };
  const host =
    typeof options.host === 'string' && options.host !== '' ? options.host.toLowerCase() : 'localhost';
  const target = { host, port: Number(options.port) };
  const address = formatSocketTarget(target);
  const tested = findTested(policy);
  if (policy.kind === 'live' && ALLOWED_HOSTS.includes(host)) return { kind: 'expected' };
  if (host !== tested?.host && !isThisMachine(host)) return { kind: 'other-machine', address, target };
  const isExpected = target.port === tested?.port || ownPorts.has(target.port);
  return isExpected ? { kind: 'expected' } : { kind: 'this-machine', address };
}

/** Reads `(options)`, `(path)` and `(port, host)`. */
export function readSocketOptions([first, host]: readonly unknown[]): ConnectOptions {
  if (typeof first === 'object' && first !== null) return first;
  return typeof first === 'string' && Number.isNaN(Number(first)) ? { path: first } : { port: first, host };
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
    const destination = classifyDestination(readSocketOptions(values.flat()), ownPorts, policy);
    if (destination.kind === 'expected') return connect();
    const { address } = destination;
    if (policy.kind === 'live' && destination.kind === 'other-machine') {
      policy.onRefused(address);
      refuseSocket(socket, destination.target, `refused by flatline; ${ALLOW_HOST_ADVICE}`);
      return socket;
    }
    if (policy.kind === 'live') {
      socket.once('connect', () => policy.onReached(address));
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
    const tested = findTested(policy);
    if (tested && boundPorts.get(socket) === tested.port) return send();
    const destination = classifyDestination(readDestination(socket, values), ownPorts, policy);
    if (destination.kind === 'expected') return send();
    const address = `${destination.address} (UDP)`;
    if (policy.kind === 'live' && destination.kind === 'this-machine') {
      policy.onReached(address);
      return send();
    }
    if (policy.kind === 'live') policy.onRefused(address);
    // A datagram may get lost, so a live program sees no error.
    const error = policy.kind === 'live' ? null : policy.refuse(address);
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
