/** Turns the `up()` and `down()` calls of one end into its opinion of the other end. */
import type { Ms, Opinion } from '../../../base/model/cluster.ts';

/** An end trusts its peer while it has a current connection. */
export class ConnectionOpinion {
  readonly #overlap: Ms;
  readonly #probation: Ms;
  readonly #onChange: (opinion: Opinion, at: Ms) => void;
  /** The current connections, with the time at which each came up. */
  readonly #current = new Map<number, Ms>();
  /** The open connections that were last replaced, with the time at which each came up. */
  readonly #replaced = new Map<number, Ms>();
  /** The connections that came up while the link was silent. */
  readonly #postponed = new Set<number>();

  /**
   * @param overlap A new connection replaces those that are older than this, so that a dead connection that
   * nobody has closed yet cannot hide the loss of its successor.
   * @param probation The replaced connections count again if the new one ends within this time, because it may
   * be a late handshake that the peer has long given up.
   */
  constructor(overlap: Ms, onChange: (opinion: Opinion, at: Ms) => void, probation: Ms = overlap) {
    this.#probation = probation;
    this.#overlap = overlap;
    this.#onChange = onChange;
  }

  get isConnected(): boolean {
    return this.#current.size > 0;
  }

  up(connection: number, at: Ms): void {
    const wasConnected = this.isConnected;
    if ([...this.#current.values()].some((since) => at - since > this.#overlap)) this.#replaced.clear();
    for (const [other, since] of this.#current) {
      if (at - since <= this.#overlap) continue;
      this.#current.delete(other);
      this.#replaced.set(other, since);
    }
    this.#current.set(connection, at);
    if (!wasConnected) this.#onChange('trust', at);
  }

  /**
   * Remembers a connection that came up while the link was silent. A proxy accepts such a connection, which a
   * network would not, so it counts only from the heal.
   */
  postpone(connection: number): void {
    this.#postponed.add(connection);
  }

  heal(at: Ms): void {
    for (const connection of this.#postponed) this.up(connection, at);
    this.#postponed.clear();
  }

  down(connection: number, at: Ms): void {
    this.#postponed.delete(connection);
    this.#replaced.delete(connection);
    const since = this.#current.get(connection);
    if (since === undefined) return;
    this.#current.delete(connection);
    if (this.isConnected) return;

    if (at - since <= this.#probation) {
      for (const [other, upAt] of this.#replaced) this.#current.set(other, upAt);
    }
    this.#replaced.clear();
    if (!this.isConnected) this.#onChange('suspect', at);
  }
}
