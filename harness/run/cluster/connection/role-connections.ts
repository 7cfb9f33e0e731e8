/** Tracks the connections that the user's code reports with `up()` and `down()`, and sends traffic on them. */
import { getErrorMessage } from '../../../base/util/errors.ts';
import type { RoleEvent, RoleTraffic } from './role-messages.ts';
import { readRemotePort } from './role-remote-port.ts';

type Send = (text: string) => unknown;

export class ReportedConnections {
  readonly #open = new Map<unknown, { readonly id: number; send: Send | undefined }>();
  readonly #onEvent: (event: RoleEvent) => void;
  #nextId = 0;
  /** While this is set, `up()` is ignored. */
  isMuted = false;

  constructor(onEvent: (event: RoleEvent) => void) {
    this.#onEvent = onEvent;
  }

  up(connection: unknown, sender?: Send): void {
    if (this.isMuted) return;
    // `up` can be an event listener, whose second argument is not a function.
    const send = typeof sender === 'function' ? sender : undefined;
    const known = this.#open.get(connection);
    if (known) {
      known.send = send ?? known.send;
      return;
    }
    const id = this.#nextId++;
    this.#open.set(connection, { id, send });
    this.#report('up', id, '', send, readRemotePort(connection));
  }

  down(connection: unknown, reason?: unknown): void {
    const known = this.#open.get(connection);
    if (!known) return;
    this.#open.delete(connection);
    this.#report('down', known.id, getErrorMessage(reason ?? ''), known.send);
  }

  /** Returns a function that stops the traffic. */
  startTraffic({ bytes, perSecond = 0, burst = 0 }: RoleTraffic): () => void {
    const text = 'x'.repeat(bytes);
    const sendOnAll = (): void => {
      for (const { send } of this.#open.values()) send?.(text);
    };
    for (let sent = 0; sent < burst; sent++) sendOnAll();
    const timer = perSecond > 0 ? setInterval(sendOnAll, 1000 / perSecond) : undefined;
    return () => clearInterval(timer);
  }

  #report(
    kind: RoleEvent['kind'],
    connection: number,
    reason: string,
    send: Send | undefined,
    remotePort?: number,
  ): void {
    const event = { kind, connection, at: process.hrtime.bigint(), reason, canSend: send !== undefined };
    this.#onEvent(remotePort === undefined ? event : { ...event, remotePort });
  }
}
