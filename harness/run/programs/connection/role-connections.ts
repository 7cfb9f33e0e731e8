/**
 * Tracks the connections that the user's code reports with `up()` and `down()`, and sends traffic on them.
 */
import type { Ms } from '../../../base/model/cluster.ts';
import type { RoleNotice } from '../../../base/notice.ts';
import { getErrorMessage } from '../../../base/util/errors.ts';
import { repeatAtRate } from './repeat-at-rate.ts';
import type { RoleEvent, RoleTraffic } from './role-messages.ts';
import { readLocalPort, readRemotePort } from './role-remote-port.ts';
import { SendPromiseTracker } from './send-promises.ts';

type Send = (text: string) => unknown;

interface ConnectionListener {
  onEvent(event: RoleEvent): void;
  /** Called if `down()` gets a value that `up()` never got, while a connection is up. */
  onUnmatchedDown(): void;
  onNotice(notice: RoleNotice): void;
  /** Reads the clock of the event log. */
  now(): Ms;
}

/** Omits the error, whose text may differ for each message. */
const REFUSAL_NOTICE: RoleNotice = {
  id: 'send-refused',
  message: 'send() threw, so some messages of the application were left out',
  advice: 'if it does not refuse them on purpose, as a full queue does, log the error in your send()',
};

const isObjectOrFunction = (value: unknown): value is object => Object(value) === value;

export class ReportedConnections {
  readonly sends: SendPromiseTracker;
  readonly #open = new Map<unknown, { readonly id: number; send: Send | undefined }>();
  readonly #listener: ConnectionListener;
  /** Every value that was passed to `up()`. Objects are held weakly, so that closed sockets are freed. */
  readonly #seenObjects = new WeakSet<object>();
  readonly #seenPrimitives = new Set<unknown>();
  #nextId = 0;
  #hasAcceptedMessage = false;
  /** While this is set, `up()` is ignored. */
  isMuted = false;
  /** How often `up()` has been called, also for a connection that was up already. */
  upCalls = 0;

  constructor(listener: ConnectionListener) {
    this.sends = new SendPromiseTracker(listener.now);
    this.#listener = listener;
  }

  get isConnected(): boolean {
    return this.#open.size > 0;
  }

  up(connection: unknown, sender?: Send): void {
    if (isObjectOrFunction(connection)) this.#seenObjects.add(connection);
    else this.#seenPrimitives.add(connection);
    if (this.isMuted) return;
    this.upCalls++;
    // `up` can be an event listener, whose second argument is not a function.
    const send = typeof sender === 'function' ? sender : undefined;
    const known = this.#open.get(connection);
    if (known) {
      known.send = send ?? known.send;
      return;
    }
    const id = this.#nextId++;
    this.#open.set(connection, { id, send });
    const remotePort = readRemotePort(connection);
    const localPort = readLocalPort(connection);
    this.#report(
      {
        kind: 'up',
        connection: id,
        reason: '',
        ...(remotePort !== undefined && { remotePort }),
        ...(localPort !== undefined && { localPort }),
      },
      send,
    );
  }

  down(connection: unknown, reason?: unknown, isPlanned = false): void {
    const known = this.#open.get(connection);
    if (!known) {
      const wasUp = isObjectOrFunction(connection)
        ? this.#seenObjects.has(connection)
        : this.#seenPrimitives.has(connection);
      if (!wasUp && this.#open.size > 0) this.#listener.onUnmatchedDown();
      return;
    }
    this.#open.delete(connection);
    const event = { kind: 'down', connection: known.id, reason: getErrorMessage(reason ?? '') } as const;
    this.#report(isPlanned ? { ...event, isPlanned } : event, known.send);
  }

  /** Returns a function that stops the traffic. */
  startTraffic({ bytes, perSecond = 0, burst = 0 }: RoleTraffic): () => void {
    const text = 'x'.repeat(bytes);
    const sendOnAll = (): void => {
      for (const { id, send } of this.#open.values()) if (send) this.#sendMessage(send, text, id);
    };
    for (let sent = 0; sent < burst; sent++) sendOnAll();
    return perSecond > 0 ? repeatAtRate(perSecond, sendOnAll) : () => undefined;
  }

  /**
   * A throw refuses the message, as a full queue does, and an application can catch it. It stays uncaught if
   * `send` has never accepted a message, because a trial with a broken `send` would pass without traffic.
   */
  #sendMessage(send: Send, text: string, report: number): void {
    try {
      this.sends.track(send(text), report);
      this.#hasAcceptedMessage = true;
    } catch (error) {
      if (!this.#hasAcceptedMessage) throw error;
      this.#listener.onNotice(REFUSAL_NOTICE);
    }
  }

  #report(event: Omit<RoleEvent, 'at' | 'canSend'>, send: Send | undefined): void {
    this.#listener.onEvent({ ...event, at: process.hrtime.bigint(), canSend: send !== undefined });
  }
}
