/** Turns the `up()` and `down()` calls of one end into its opinion of the other end. */
import type { Ms, Opinion } from '../../../base/model.ts';

/** An end trusts its peer while it has a current connection. */
export class ConnectionOpinion {
  readonly #overlap: Ms;
  readonly #onChange: (opinion: Opinion, at: Ms) => void;
  /** The current connections, with the time at which each came up. */
  readonly #current = new Map<number, Ms>();
  /** The connections that came up while the link was silent. */
  readonly #postponed = new Set<number>();

  /**
   * @param overlap A new connection replaces those that are older than this, so that a dead connection that
   * nobody has closed yet cannot hide the loss of its successor.
   */
  constructor(overlap: Ms, onChange: (opinion: Opinion, at: Ms) => void) {
    this.#overlap = overlap;
    this.#onChange = onChange;
  }

  get isConnected(): boolean {
    return this.#current.size > 0;
  }

  up(connection: number, at: Ms): void {
    const wasConnected = this.isConnected;
    for (const [other, since] of this.#current) if (at - since > this.#overlap) this.#current.delete(other);
    this.#current.set(connection, at);
    if (!wasConnected) this.#onChange('trust', at);
  }

  /**
   * Remembers a connection that came up while the link was silent. Toxiproxy accepts such a connection, which
   * a network would not, so it counts only from the heal.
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
    if (this.#current.delete(connection) && !this.isConnected) this.#onChange('suspect', at);
  }
}
