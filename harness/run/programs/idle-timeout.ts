/** The idle timeout of a proxy, which closes each connection that carries no data for a time. */
import type { Ms } from '../../base/model/cluster.ts';

/**
 * Data that follows a restart within this share of the limit does not restart the timeout again. That is the
 * `NGX_TIMER_LAZY_DELAY` of nginx, 300 ms, at its default limit of 60 s. A ping every 60 s is therefore too
 * late, although its pong makes the silence a little shorter.
 */
const LAZY_RESTART_SHARE = 0.005;
/** Half of the resolution of virtual time, so that rounding cannot decide a silence of exactly the limit. */
const ROUNDING_ERROR_MS: Ms = 0.0005;

export interface IdleTimeoutNetwork<Connection> {
  now(): Ms;
  /** Returns a function that cancels the call. */
  schedule(delay: Ms, call: () => void): () => void;
  listConnections(): Connection[];
  /** Sends a FIN to both ends, unless the connection is over or has a fate. */
  closeIdleConnection(connection: Connection): void;
}

export class IdleTimeout<Connection> {
  readonly #network: IdleTimeoutNetwork<Connection>;
  readonly #limit: Ms;
  /** The connections in the order in which they will be due. */
  readonly #restartedAt = new Map<Connection, Ms>();
  #cancelCheck: (() => void) | undefined;

  /** The silence of the connections that are open counts from now. */
  constructor(network: IdleTimeoutNetwork<Connection>, limit: Ms) {
    this.#network = network;
    this.#limit = limit;
    for (const connection of network.listConnections()) this.restart(connection);
  }

  /** Called when a connection opens or carries data. Data that comes exactly at the limit is too late. */
  restart(connection: Connection): void {
    const now = this.#network.now();
    const restartedAt = this.#restartedAt.get(connection);
    if (restartedAt !== undefined) {
      if (this.#isDue(restartedAt) || now - restartedAt < LAZY_RESTART_SHARE * this.#limit) return;
      this.#restartedAt.delete(connection);
    }
    this.#restartedAt.set(connection, now);
    this.#cancelCheck ??= this.#network.schedule(this.#limit, () => this.#check());
  }

  stop(): void {
    this.#cancelCheck?.();
  }

  #isDue(restartedAt: Ms): boolean {
    return this.#network.now() - restartedAt >= this.#limit - ROUNDING_ERROR_MS;
  }

  #check(): void {
    for (const [connection, restartedAt] of this.#restartedAt) {
      if (!this.#isDue(restartedAt)) {
        const delay = restartedAt + this.#limit - this.#network.now();
        this.#cancelCheck = this.#network.schedule(delay, () => this.#check());
        return;
      }
      this.#restartedAt.delete(connection);
      this.#network.closeIdleConnection(connection);
    }
    this.#cancelCheck = undefined;
  }
}
