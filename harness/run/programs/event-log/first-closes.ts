/** Finds the end that began to close each connection, which the reports of `down()` do not always show. */
import type { EventOfKind } from '../../../base/event-log.ts';

type FirstClose = EventOfKind<'closed-first'>;

/** Bounds the size of a trace. */
const MAX_CONNECTIONS = 500;

export class FirstCloseFinder {
  readonly #byConnection = new Map<number, FirstClose>();

  /**
   * Records a close frame, a FIN, a reset or a call of `down()`. In a live trial, they can come out of order.
   */
  addClosing(closing: Omit<FirstClose, 'kind'>): void {
    const known = this.#byConnection.get(closing.connection);
    const isFirst = known ? closing.at < known.at : this.#byConnection.size < MAX_CONNECTIONS;
    if (isFirst) this.#byConnection.set(closing.connection, { kind: 'closed-first', ...closing });
  }

  list(): FirstClose[] {
    return [...this.#byConnection.values()];
  }
}
