/** What the TCP and UDP handles have in common: an owner, a local address, and a life cycle. */
import type { VirtualHost } from '../../network/host.ts';
import { captureCallSite, locateProgram } from '../call-site.ts';
import { getCurrentProcess } from '../current.ts';
import type { VirtualProcess } from '../process.ts';
import { refuse } from '../refuse.ts';
import { findHostAt, isOwnHostAlias, isWildcardAddress, type SocketAddress } from './addresses.ts';
import { countNewSocket } from './reconnect-loop.ts';
import { findRequestSite } from './request-sites.ts';

/** The ports that the processes of each host have bound, as `TCP port 80`. */
const boundPorts = new WeakMap<VirtualHost, Set<string>>();
/** The value of both `UV_TCP_IPV6ONLY` and `UV_UDP_IPV6ONLY`. */
const IPV6_ONLY_FLAG = 1;

export class SocketEndpoint {
  readonly owner: VirtualProcess;
  local: SocketAddress | undefined;
  isReferenced = true;
  isClosed = false;
  readonly #protocol: 'TCP' | 'UDP';
  readonly #onRelease: () => void;
  /** Node binds and connects in a later tick, when the program's own frames have left the stack. */
  readonly #createdAt = captureCallSite();

  /** @param onRelease frees what the handle holds on the network, when it is closed or its process ends */
  constructor(protocol: 'TCP' | 'UDP', onRelease: () => void) {
    this.owner = getCurrentProcess() ?? refuse('a socket outside of every node');
    countNewSocket(this.owner, this.#createdAt);
    this.#protocol = protocol;
    this.#onRelease = onRelease;
    // The code after a caught `process.exit()` still runs, and must not reach the network.
    if (this.owner.hasEnded) this.isClosed = true;
    else this.owner.handles.add(this);
  }

  get host(): VirtualHost {
    this.assertOwnerIsCurrent();
    return this.owner.host;
  }

  assertOwnerIsCurrent(): void {
    if (getCurrentProcess() !== this.owner) this.refuse('a socket that two nodes share');
  }

  /** Whether the handle keeps its process alive. As in libuv, only an active handle does. */
  isActive = (): boolean => true;

  hasRef(): boolean {
    return this.isReferenced && this.isActive();
  }

  /** Whether the handle waits for connections or datagrams from any peer. */
  isListening = (): boolean => false;

  acceptsPeers(): boolean {
    const isLoopback = this.hasFixedAddress && isOwnHostAlias(this.local!.address);
    return this.isListening() && !isLoopback;
  }

  /** Runs `work` in a later turn of the owner, unless the handle has been closed by then. */
  post(work: () => void): void {
    this.owner.post(() => {
      if (!this.isClosed) work();
    });
  }

  /** Sets the local address, with a free port if `port` is 0, and returns the port. */
  bind({ address, family, port }: SocketAddress, flags = 0): number {
    const { host } = this;
    if (findHostAt(host, address) !== host)
      this.refuse(`the local address ${address}, which this node does not have`);
    if (flags & IPV6_ONLY_FLAG) this.refuse('an IPv6-only socket');
    this.local = { address, family, port: port || host.allocatePort() };
    const ports = boundPorts.get(host) ?? new Set();
    boundPorts.set(host, ports.add(`${this.#protocol} port ${this.local.port}`));
    return this.local.port;
  }

  /** Whether the handle is bound to one address, rather than to all or to none. */
  get hasFixedAddress(): boolean {
    return this.local !== undefined && !isWildcardAddress(this.local.address);
  }

  /**
   * Returns the network address for a destination. A loopback port that the node has never bound belongs
   * to another program on the real machine, such as a database, so ECONNREFUSED would be a wrong answer.
   */
  route(address: string, port: number): string {
    const target = findHostAt(this.host, address);
    const protocolAndPort = `${this.#protocol} port ${port}`;
    if (!target) this.refuse(`the address ${address}, which is not a node`, address);
    if (isOwnHostAlias(address) && !boundPorts.get(this.host)?.has(protocolAndPort))
      this.#refuseLocalPort(protocolAndPort, address);
    return target.address;
  }

  /** A client that looks for its server on localhost can be simulated once it uses the server's address. */
  #refuseLocalPort(protocolAndPort: string, address: string): never {
    const server = this.host.network.findHost('server');
    if (server && boundPorts.get(server)?.has(protocolAndPort))
      this.refuse(
        `${protocolAndPort} of localhost, but the server has a host of its own`,
        address,
        'connect to the `host` and `port` that the client is given (in a command: {host} and {port})',
      );
    this.refuse(`${protocolAndPort} of localhost, which belongs to another program`, address);
  }

  /** Refuses, and names the line that created the socket or requested something from `destination`. */
  refuse(what: string, destination = '', fix?: string): never {
    const hasProgramFrame = locateProgram(this.#createdAt) !== undefined;
    return refuse(what, hasProgramFrame ? this.#createdAt : findRequestSite(this.owner, destination), fix);
  }

  release(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.owner.handles.delete(this);
    this.#onRelease();
  }
}
