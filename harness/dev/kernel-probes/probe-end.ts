/** What a probe can do at one of its two ends. All times are in seconds since the start of the group. */
import dgram from 'node:dgram';
import net from 'node:net';

export type ProbeSide = 'server' | 'client';

/** A pair of small programs. The server starts at second 0, and the client at second 1. */
export type KernelProbe = Partial<Record<ProbeSide, (end: ProbeEnd) => unknown>>;
export type KernelProbes = Readonly<Record<string, KernelProbe>>;

interface ProbeEndOptions {
  readonly name: string;
  readonly side: ProbeSide;
  /** The address and the port of the server. */
  readonly host: string;
  readonly port: number;
  /** The value of `Date.now()` at second 0. */
  readonly startedAt: number;
}

type SocketListener = (socket: net.Socket) => unknown;
type DialOptions = Partial<net.TcpNetConnectOpts>;

const MAX_LOGGED_BYTES = 20;
const HEARTBEAT = Buffer.alloc(20, 'a');

export function ignore(): void {}

/** Returns the system call and the code of an error, such as `read ECONNRESET`, or `ok` without an error. */
export function describeOutcome(outcome: unknown): string {
  if (!outcome) return 'ok';
  const { syscall, code, name, cause } = outcome as NodeJS.ErrnoException;
  const causeCode = (cause as NodeJS.ErrnoException | undefined)?.code;
  return [syscall, causeCode ?? code ?? name].filter(Boolean).join(' ');
}

/** Writes 20 bytes at each interval, until the socket closes. */
export function writeHeartbeats(socket: net.Socket, intervalMs: number): net.Socket {
  const timer = setInterval(() => socket.write(HEARTBEAT), intervalMs);
  return socket.on('close', () => clearInterval(timer));
}

export class ProbeEnd {
  readonly host: string;
  readonly port: number;
  readonly #options: ProbeEndOptions;

  constructor(options: ProbeEndOptions) {
    this.host = options.host;
    this.port = options.port;
    this.#options = options;
  }

  get now(): number {
    return (Date.now() - this.#options.startedAt) / 1000;
  }

  at(second: number, work: () => unknown): void {
    setTimeout(work, Math.max(0, (second - this.now) * 1000));
  }

  log(text: string): void {
    const { name, side } = this.#options;
    console.log(`${name} ${side} ${this.now.toFixed(3)} ${text}`);
  }

  /** Returns a callback that logs the label and the outcome. */
  logOutcome(label: string): (error?: unknown) => void {
    return (error) => this.log(`${label} ${describeOutcome(error)}`);
  }

  /** Logs the events of a socket, but does not read from it. */
  logEvents(socket: net.Socket): net.Socket {
    for (const event of ['connect', 'end', 'finish', 'timeout', 'drain'])
      socket.on(event, () => this.log(event));
    return socket.on('error', this.logOutcome('error')).on('close', (failed) => this.log(`close ${failed}`));
  }

  logData(socket: net.Socket): net.Socket {
    return socket.on('data', (data) => this.log(`data ${data.length > MAX_LOGGED_BYTES ? 'many' : data}`));
  }

  write(socket: net.Socket, data: string | Buffer): boolean {
    return socket.write(data, this.logOutcome('written'));
  }

  /** Listens, and logs the events and the data of each connection. */
  serve(onSocket: SocketListener = ignore, options: net.ServerOpts = {}): net.Server {
    return this.serveQuietly((socket) => onSocket(this.logData(this.logEvents(socket))), options);
  }

  /** Listens, and logs the events of each connection, but does not read from it. */
  serveWithoutReading(onSocket: SocketListener): net.Server {
    return this.serveQuietly((socket) => onSocket(this.logEvents(socket)), { pauseOnConnect: true });
  }

  /** Listens, and logs nothing. By default, it discards all input. */
  serveQuietly(onSocket?: SocketListener, options: net.ServerOpts = {}): net.Server {
    const server = net.createServer(options, (socket) => {
      socket.on('error', ignore);
      if (onSocket) onSocket(socket);
      else socket.resume();
    });
    return server.listen(this.port);
  }

  /** Connects, and logs the events and the data of the connection. */
  dial(options: DialOptions = {}): net.Socket {
    return this.logData(this.logEvents(this.dialQuietly(options)));
  }

  dialQuietly(options: DialOptions = {}): net.Socket {
    return net.connect({ host: this.host, port: this.port, ...options }).on('error', ignore);
  }

  /** Creates a UDP socket that logs its errors. */
  createUdpSocket(options: Partial<dgram.SocketOptions> = {}): dgram.Socket {
    return dgram.createSocket({ type: 'udp4', ...options }).on('error', this.logOutcome('error'));
  }
}
