/** Finds the last words of a server that a client may take as an order to stay away. */
import type { EventOfKind, WriteContent } from '../../../base/event-log.ts';
import type { Ms, NodeId } from '../../../base/model/cluster.ts';
import type { TimeSpan } from '../../../trace/timeline.ts';

// RFC 6455, section 7.4.
const NORMAL_CLOSURE = 1000;
const FIRST_APPLICATION_CODE = 3000;
/** After this many messages of one size, another is a heartbeat or data. A judgement call. */
const MIN_ROUTINE_MESSAGES = 2;

export class GoodbyeFinder {
  readonly #latestByConnection = new Map<number, EventOfKind<'goodbye'>>();
  /** By connection and size. */
  readonly #messageCounts = new Map<string, number>();

  /** Takes a write of the server. */
  addContent(client: NodeId, connection: number, at: Ms, { sizes, closeCode }: WriteContent): void {
    const goodbye = { kind: 'goodbye', node: 'server', peer: client, connection, at } as const;
    for (const size of sizes) {
      const key = `${connection} ${size}`;
      const count = this.#messageCounts.get(key) ?? 0;
      this.#messageCounts.set(key, count + 1);
      if (count < MIN_ROUTINE_MESSAGES) this.#latestByConnection.set(connection, goodbye);
    }
    if (closeCode !== undefined && (closeCode === NORMAL_CLOSURE || closeCode >= FIRST_APPLICATION_CODE))
      this.#latestByConnection.set(connection, { ...goodbye, closeCode });
  }

  list(deployments: readonly TimeSpan[]): EventOfKind<'goodbye'>[] {
    return [...this.#latestByConnection.values()].filter(({ at }) =>
      deployments.some(({ from, until }) => from <= at && at < until),
    );
  }
}
