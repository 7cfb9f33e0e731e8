/** Makes the sockets of Node.js follow a router. A redirected connection stays an ordinary socket. */
import { syncBuiltinESMExports } from 'node:module';
import net, { type Server, type Socket } from 'node:net';
import tls, { type ConnectionOptions } from 'node:tls';
import { isObject } from '../../../../base/util/objects.ts';
import { guardDatagrams, guardNameLookups, removeProxyVariables } from './guards.ts';
import { takeConnectionPurpose, watchConnectionPurposes } from './purposes.ts';
import { AddressRouter, type SocketRoute } from './router.ts';
import { type AddressReporter, type AddressRules, formatSocketTarget, type SocketTarget } from './rules.ts';
import { answerOnSocket, holdSocket, refuseSocket } from './stand-in-sockets.ts';

type RouterSource = () => AddressRouter | undefined;

/** The options of `connect()` and `listen()` that matter here. */
interface SocketOptions {
  readonly host?: string | undefined;
  readonly port?: unknown;
  readonly path?: string | undefined;
  readonly headers?: unknown;
}

/** The options that would not suit the address to which a connection is redirected. */
const WITHOUT_RESOLUTION = { lookup: undefined, family: undefined, localAddress: undefined };

/** Set while `tls.connect()` creates its socket, whose route it has chosen already. */
let routeOfNextSocket: SocketRoute | undefined;

/** Applies rules to this whole process. */
export function applyAddressRules(rules: AddressRules, report: AddressReporter): void {
  const router = new AddressRouter(rules, report);
  if (rules.isIsolated) removeProxyVariables(process.env);
  installAddressHooks(() => router);
}

/** @param getRouter returns the router of the process that is running, if it has one */
export function installAddressHooks(getRouter: RouterSource): void {
  watchConnectionPurposes(getRouter);
  hookListen(getRouter);
  hookConnect(getRouter);
  hookTlsConnect(getRouter);
  guardNameLookups(getRouter);
  guardDatagrams(getRouter);
  syncBuiltinESMExports();
}

/** Reads `(options)` and `(port, host)`. `net.connect()` passes its arguments on as one array. */
function readArguments(values: readonly unknown[]): { options: SocketOptions; callbacks: (() => void)[] } {
  const flat = values.flat();
  const [first, second] = flat;
  const callbacks = flat.filter((value): value is () => void => typeof value === 'function');
  if (typeof first === 'object' && first !== null) return { options: first, callbacks };
  return { options: typeof second === 'string' ? { port: first, host: second } : { port: first }, callbacks };
}

/** Returns undefined for a Unix socket, a handle, and a port that Node.js will reject. */
function readPort({ port }: SocketOptions): number | undefined {
  const value = typeof port === 'string' && port.trim() !== '' ? Number(port) : port;
  return typeof value === 'number' && Number.isInteger(value) && value >= 0 && value < 2 ** 16
    ? value
    : undefined;
}

function readTarget(options: SocketOptions): SocketTarget | undefined {
  const port = readPort(options);
  return port === undefined || options.path ? undefined : { host: options.host || 'localhost', port };
}

function hookListen(getRouter: RouterSource): void {
  const { listen } = net.Server.prototype;
  net.Server.prototype.listen = function (this: Server, ...values: unknown[]): Server {
    const { options, callbacks } = readArguments(values);
    const port = this.listening ? undefined : readPort(options);
    const moved =
      port === undefined ? undefined : getRouter()?.listeners.place(this, port, options.host || undefined);
    const movedValues = moved && [{ ...options, ipv6Only: false, ...moved }, ...callbacks];
    return Reflect.apply(listen, this, movedValues ?? values);
  };
}

function hookConnect(getRouter: RouterSource): void {
  const { connect } = net.Socket.prototype;
  net.Socket.prototype.connect = function (this: Socket, ...values: unknown[]): Socket {
    const router = getRouter();
    const { options, callbacks } = readArguments(values);
    const target = readTarget(options);
    if (!router || !target) return Reflect.apply(connect, this, values);
    const scheme = routeOfNextSocket ? 'https' : 'http';
    const route = routeOfNextSocket ?? router.route(target, takeConnectionPurpose(options));
    routeOfNextSocket = undefined;
    if (route.kind === 'unchanged') return Reflect.apply(connect, this, values);
    if (route.kind === 'redirected')
      return Reflect.apply(connect, this, [{ ...options, ...WITHOUT_RESOLUTION, ...route.to }, ...callbacks]);

    for (const callback of callbacks) this.once('connect', callback);
    if (route.kind === 'held') holdSocket(this);
    else if (route.kind === 'refused') refuseSocket(this, target);
    else {
      const origin = `${scheme}://${formatSocketTarget(target)}`;
      // A request to a proxy names its whole URL.
      answerOnSocket(this, (method, path) =>
        router.reportAnswer(method, path.startsWith('/') ? origin + path : path),
      );
    }
    return this;
  };
}

function hookTlsConnect(getRouter: RouterSource): void {
  const { connect } = tls;
  tls.connect = ((...values: unknown[]): Socket => {
    const router = getRouter();
    const { options: address, callbacks } = readArguments(values);
    // The options can also follow the port and the host.
    const options = { ...address, ...values.slice(1).find(isObject) } as ConnectionOptions & SocketOptions;
    const target = readTarget(options);
    if (!router || !target || options.socket) return Reflect.apply(connect, tls, values);
    const route = router.route(target, takeConnectionPurpose(options));
    const keepsTls = route.kind === 'unchanged' || (route.kind === 'redirected' && route.keepsTls);
    routeOfNextSocket = route;
    try {
      return keepsTls ? Reflect.apply(connect, tls, values) : connectWithoutTls(options, callbacks);
    } finally {
      routeOfNextSocket = undefined;
    }
  }) as typeof tls.connect;
}

/** Returns a plain socket with as much of a TLS socket as HTTP clients look at. */
function connectWithoutTls(options: ConnectionOptions, callbacks: readonly (() => void)[]): Socket {
  const offered = Array.isArray(options.ALPNProtocols) ? options.ALPNProtocols : [];
  const socket = Object.assign(net.connect(options as net.TcpNetConnectOpts), {
    encrypted: true,
    authorized: true,
    alpnProtocol: offered.includes('http/1.1') ? 'http/1.1' : (offered[0] ?? false),
    getPeerCertificate: () => ({}),
    getSession: () => undefined,
    isSessionReused: () => false,
    disableRenegotiation: () => undefined,
  });
  for (const callback of callbacks) socket.once('secureConnect', callback);
  return socket.once('connect', () => socket.emit('secureConnect'));
}
