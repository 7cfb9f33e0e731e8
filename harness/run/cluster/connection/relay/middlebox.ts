/** A load balancer, a proxy or a NAT in the relays of a link, which ends single connections. */
import type { MiddleboxAction, Ms } from '../../../../base/model.ts';
import type { ConnectionRole } from '../../../../catalogue/systems/connection/define.ts';
import type { RelayedConnection } from './connection.ts';

interface RunningAction {
  readonly action: MiddleboxAction;
  /** The roles whose messages may be truncated. */
  readonly senders: readonly ConnectionRole[];
  readonly since: Ms;
  passedMessages: number;
}

export class RelayMiddlebox {
  readonly #listConnections: () => RelayedConnection[];
  readonly #running = new Map<number, RunningAction>();
  readonly #lastSentAt = new WeakMap<RelayedConnection, Ms>();

  constructor(listConnections: () => RelayedConnection[]) {
    this.#listConnections = listConnections;
  }

  start(id: number, action: MiddleboxAction, senders: readonly ConnectionRole[]): void {
    this.#running.set(id, { action, senders, since: performance.now(), passedMessages: 0 });
    if (action.does === 'expire' || action.does === 'truncate') return;
    for (const connection of this.#listConnections()) connection.end(action.does);
  }

  stop(id: number): void {
    const action = this.#running.get(id)?.action;
    this.#running.delete(id);
    if (action?.does !== 'truncate') return;
    for (const connection of this.#listConnections()) connection.end(action.ending);
  }

  /** Ends a new connection, if an action takes new ones over. */
  accept(connection: RelayedConnection): void {
    this.#lastSentAt.set(connection, performance.now());
    for (const { action } of this.#running.values())
      if (action.does === 'close' || action.does === 'hang') connection.end(action.does);
  }

  /** Called before a connection forwards what a program has sent. May end the connection. */
  inspect(connection: RelayedConnection, sender: ConnectionRole, data: Buffer | undefined): void {
    const now = performance.now();
    const lastSentAt = this.#lastSentAt.get(connection) ?? now;
    this.#lastSentAt.set(connection, now);
    for (const [id, running] of this.#running) {
      const { action, senders, since } = running;
      if (action.does === 'expire' && now - Math.max(since, lastSentAt) > action.idle)
        connection.end('forget');
      if (action.does !== 'truncate' || !data || !senders.includes(sender)) continue;
      if (running.passedMessages++ < (action.skip ?? 0)) continue;
      this.#running.delete(id);
      connection.endAfter(sender, data.subarray(0, Math.ceil(data.length / 2)), action.ending);
      for (const other of this.#listConnections()) if (other !== connection) other.end(action.ending);
    }
  }
}
