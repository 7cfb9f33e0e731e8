/** The listening TCP sockets of a host, and the choice among those that share a port. */
import type { TcpConnection } from './tcp.ts';

export interface TcpListener {
  /** Whether the socket has `SO_REUSEPORT`. */
  readonly reusesPort: boolean;
  accept(connection: TcpConnection): void;
}

export class TcpListeners {
  readonly #listeners = new Map<number, readonly TcpListener[]>();

  has(port: number): boolean {
    return this.#listeners.has(port);
  }

  /** @returns a function that removes the listener, or undefined if the port is in use */
  add(port: number, listener: TcpListener): (() => void) | undefined {
    const others = this.#listeners.get(port) ?? [];
    if (others.some(({ reusesPort }) => !reusesPort || !listener.reusesPort)) return undefined;
    this.#listeners.set(port, [...others, listener]);
    return () => {
      const remaining = this.#listeners.get(port)?.filter((other) => other !== listener) ?? [];
      if (remaining.length > 0) this.#listeners.set(port, remaining);
      else this.#listeners.delete(port);
    };
  }

  /** As in Linux, `SO_REUSEPORT` spreads the connections over all listeners of a port. */
  find({ localPort, remotePort }: TcpConnection): TcpListener | undefined {
    const listeners = this.#listeners.get(localPort);
    return listeners?.[remotePort % listeners.length];
  }
}
