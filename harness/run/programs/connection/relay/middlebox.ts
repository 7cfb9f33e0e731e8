/** A load balancer, a proxy or a NAT in the relays of a link, which ends single connections. */
import type { MiddleboxAction } from '../../../../base/model/fault.ts';
import type { ConnectionRole } from '../../../../base/watching.ts';
import { isHttpRequest } from '../../event-log/message-labels.ts';
import { MiddleboxMachine, type Transmission, takeFirstHalf } from '../../middlebox-machine.ts';
import { scheduleMiddleboxCall } from '../middlebox-clock.ts';
import type { RelayedConnection } from './connection.ts';

export class RelayMiddlebox {
  readonly #listConnections: () => RelayedConnection[];
  readonly #machine = new MiddleboxMachine<RelayedConnection, ConnectionRole>({
    now: () => performance.now(),
    schedule: scheduleMiddleboxCall,
    listConnections: () => this.#listConnections(),
    closeIdleConnection: (connection) => {
      if (!connection.isCut && this.#listConnections().includes(connection)) connection.end('close');
    },
    endOpenConnections: (fate) => {
      for (const connection of this.#listConnections()) connection.end(fate);
    },
    hasCarriedHttp: () => this.#hasCarriedHttp,
  });
  readonly #stopById = new Map<number, () => void>();
  #hasCarriedHttp = false;

  constructor(listConnections: () => RelayedConnection[]) {
    this.#listConnections = listConnections;
  }

  start(id: number, action: MiddleboxAction, senders: readonly ConnectionRole[]): void {
    this.#stopById.set(id, this.#machine.start(action, senders));
  }

  stop(id: number): void {
    this.#stopById.get(id)?.();
    this.#stopById.delete(id);
  }

  /** Whether the middlebox accepts new connections in place of the server. Undefined if it leaves that to the server. */
  get acceptsConnections(): boolean | undefined {
    const decision = this.#machine.findGatewayDecision();
    return decision && decision.kind === 'respond';
  }

  /** Ends a new connection, if an action takes new ones over. */
  accept(connection: RelayedConnection): void {
    for (const fate of this.#machine.listFatesOfNewConnection()) connection.end(fate);
    if (!connection.isCut) this.#applyDecision(connection, 'client', 'opening');
  }

  /** Called before a connection forwards what a program has sent. May end the connection. */
  inspect(connection: RelayedConnection, sender: ConnectionRole, data: Buffer | undefined): void {
    if (data && sender === 'client') this.#hasCarriedHttp ||= isHttpRequest(data);
    this.#applyDecision(connection, sender, data ? 'message' : 'signal', data);
  }

  #applyDecision(
    connection: RelayedConnection,
    sender: ConnectionRole,
    transmission: Transmission,
    data?: Buffer,
  ): void {
    const decision = this.#machine.inspect(connection, sender, transmission);
    if (decision?.kind === 'end') connection.end(decision.fate);
    else if (decision?.kind === 'refuse') connection.reset();
    else if (decision?.kind === 'respond') connection.respondWith(decision.response);
    else if (decision?.kind === 'truncate') {
      if (!data) return;
      connection.endAfter(sender, takeFirstHalf(data), decision.ending);
      for (const other of this.#listConnections()) if (other !== connection) other.end(decision.ending);
    } else decision satisfies undefined;
  }
}
