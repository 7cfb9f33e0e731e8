/** The UDP ports of a host, and the choice among the sockets that share one. */

/** How a socket allows others to bind its port: not at all, by `SO_REUSEADDR`, or by `SO_REUSEPORT`. */
export type PortSharing = 'exclusive' | 'reuse-address' | 'reuse-port';

export interface DatagramSocket {
  readonly sharing: PortSharing;
  /** Returns the only peer that the socket hears, or undefined if it is not connected. */
  getPeer(): { readonly address: string; readonly port: number } | undefined;
  receive(data: Buffer, address: string, port: number): void;
  /** Called on a connected socket when its peer's host reports that the port is closed. */
  receiveRefusal(): void;
}

export class UdpPorts {
  /** The sockets of each port, in the order in which they were bound. */
  readonly #sockets = new Map<number, readonly DatagramSocket[]>();
  readonly #everBound = new Set<number>();
  readonly #strayCounts = new Map<number, number>();

  /**
   * The undelivered datagrams of each port that was never bound. Other ports miss some while a node restarts.
   */
  get strayCounts(): ReadonlyMap<number, number> {
    return this.#strayCounts;
  }

  countUndelivered(port: number): void {
    if (!this.#everBound.has(port)) this.#strayCounts.set(port, (this.#strayCounts.get(port) ?? 0) + 1);
  }

  isBound(port: number): boolean {
    return this.#sockets.has(port);
  }

  /** Whether a socket on the port takes datagrams from any peer. */
  isListening(port: number): boolean {
    return this.#sockets.get(port)?.some((socket) => !socket.getPeer()) ?? false;
  }

  /** @returns a function that unbinds the socket, or undefined if the port is in use */
  bind(port: number, socket: DatagramSocket): (() => void) | undefined {
    const others = this.#sockets.get(port) ?? [];
    if (others.some(({ sharing }) => sharing === 'exclusive' || sharing !== socket.sharing)) return undefined;
    this.#sockets.set(port, [...others, socket]);
    this.#everBound.add(port);
    this.#strayCounts.delete(port);
    return () => {
      const remaining = this.#sockets.get(port)?.filter((other) => other !== socket) ?? [];
      if (remaining.length > 0) this.#sockets.set(port, remaining);
      else this.#sockets.delete(port);
    };
  }

  findConnected(port: number, peerAddress: string, peerPort: number): DatagramSocket | undefined {
    return this.#sockets.get(port)?.findLast((socket) => {
      const peer = socket.getPeer();
      return peer?.address === peerAddress && peer.port === peerPort;
    });
  }

  /**
   * As in Linux, a socket that is connected to the sender comes first. Of the others, the newest gets the
   * datagram, except that `SO_REUSEPORT` spreads the senders over all of them.
   */
  findReceiver(port: number, fromAddress: string, fromPort: number): DatagramSocket | undefined {
    const connected = this.findConnected(port, fromAddress, fromPort);
    if (connected) return connected;
    const unconnected = this.#sockets.get(port)?.filter((socket) => !socket.getPeer()) ?? [];
    const newest = unconnected.at(-1);
    return newest?.sharing === 'reuse-port' ? unconnected[fromPort % unconnected.length] : newest;
  }
}
