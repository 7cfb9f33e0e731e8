/**
 * Decides what the middlebox of a link does to each connection. Virtual time, the relays and the kernel network
 * share these decisions, and each carries them out with its own packets or sockets.
 */
import { getMiddleboxTraits, type MiddleboxTraits } from '../../base/effects.ts';
import type { Ms } from '../../base/model/cluster.ts';
import type { ConnectionEnding, ConnectionFate, MiddleboxAction } from '../../base/model/fault.ts';
import { IdleTimeout, type IdleTimeoutNetwork } from './idle-timeout.ts';

const BAD_GATEWAY_RESPONSE = Buffer.from(
  'HTTP/1.1 502 Bad Gateway\r\nContent-Type: text/html\r\nContent-Length: 20\r\nConnection: close\r\n\r\n<h1>Bad Gateway</h1>',
);

/** The network in which a middlebox acts. */
export interface MiddleboxNetwork<Connection> extends IdleTimeoutNetwork<Connection> {
  endOpenConnections(fate: ConnectionFate): void;
  /** Whether a client has sent a request in plain HTTP/1. */
  hasCarriedHttp(): boolean;
}

/** What an end hands to the link. A `signal` has no new data, such as an ACK, a FIN or a keepalive probe. */
export type Transmission = 'opening' | 'message' | 'signal';

/** What a proxy without a backend does to a new connection. */
type GatewayDecision =
  /** The connection is accepted, and its first data gets this response and a FIN. */
  { readonly kind: 'respond'; readonly response: Buffer } | { readonly kind: 'refuse' };

export type MiddleboxDecision =
  | GatewayDecision
  /** The transmission is lost, and its connection has this fate from now on. */
  | { readonly kind: 'end'; readonly fate: Exclude<ConnectionFate, 'reset'> }
  /** Half of the message arrives, and then all open connections end. */
  | { readonly kind: 'truncate'; readonly ending: ConnectionEnding };

/** What an action does beyond its traits, which end the open and the new connections. */
interface ActionBehaviour<Connection, Sender> {
  /** Returns undefined if the transmission passes. */
  decide(connection: Connection, sender: Sender, transmission: Transmission): MiddleboxDecision | undefined;
  /** Called when the fault ends. */
  stop?(): void;
}

interface RunningAction<Connection, Sender> {
  readonly action: MiddleboxAction;
  readonly traits: MiddleboxTraits;
  readonly behaviour: ActionBehaviour<Connection, Sender>;
}

export class MiddleboxMachine<Connection extends object, Sender> {
  readonly #network: MiddleboxNetwork<Connection>;
  readonly #running = new Set<RunningAction<Connection, Sender>>();
  readonly #lastPacketAt = new WeakMap<Connection, Ms>();

  constructor(network: MiddleboxNetwork<Connection>) {
    this.#network = network;
  }

  /**
   * Returns a function that ends the action.
   * @param senders those whose messages may be truncated
   */
  start(action: MiddleboxAction, senders: readonly Sender[]): () => void {
    const traits = getMiddleboxTraits(action);
    const running = { action, traits, behaviour: this.#createBehaviour(action, senders) };
    this.#running.add(running);
    if (traits.endsOpen) this.#network.endOpenConnections(traits.fate);
    return () => {
      if (this.#running.delete(running)) running.behaviour.stop?.();
    };
  }

  /** Lists the fates that the running actions give to open and new connections alike. */
  listFatesOfNewConnection(): ConnectionFate[] {
    return [...this.#running]
      .filter(({ traits }) => traits.endsOpen && traits.endsNew)
      .map(({ traits }) => traits.fate);
  }

  /** Returns undefined unless a proxy without a backend takes the new connections. */
  findGatewayDecision(): GatewayDecision | undefined {
    if (![...this.#running].some(({ action }) => action.does === 'bad-gateway')) return undefined;
    return this.#network.hasCarriedHttp()
      ? { kind: 'respond', response: BAD_GATEWAY_RESPONSE }
      : { kind: 'refuse' };
  }

  /**
   * Takes note of a transmission on a connection that has no fate yet. Returns the decision of the earliest
   * action that strikes, or undefined if the transmission passes.
   */
  inspect(connection: Connection, sender: Sender, transmission: Transmission): MiddleboxDecision | undefined {
    for (const { behaviour } of this.#running) {
      const decision = behaviour.decide(connection, sender, transmission);
      if (decision) return decision;
    }
    this.#lastPacketAt.set(connection, this.#network.now());
    return undefined;
  }

  #createBehaviour(action: MiddleboxAction, senders: readonly Sender[]): ActionBehaviour<Connection, Sender> {
    switch (action.does) {
      case 'close':
      case 'hang':
        return { decide: () => ({ kind: 'end', fate: action.does }) };
      case 'bad-gateway':
        return {
          decide: (_connection, _sender, transmission) =>
            transmission === 'opening' ? this.findGatewayDecision() : undefined,
        };
      case 'forget':
        return { decide: () => undefined };
      case 'expire':
        return this.#createExpiry(action.idle);
      case 'close-idle':
        return this.#createIdleClose(action.idle);
      case 'truncate':
        return this.#createTruncation(action.ending, action.skip ?? 0, senders);
    }
  }

  #createExpiry(limit: Ms): ActionBehaviour<Connection, Sender> {
    const since = this.#network.now();
    return {
      decide: (connection, _sender, transmission) => {
        const idleTime = this.#network.now() - Math.max(since, this.#lastPacketAt.get(connection) ?? since);
        const hasExpired = transmission !== 'opening' && idleTime > limit;
        return hasExpired ? { kind: 'end', fate: 'forget' } : undefined;
      },
    };
  }

  #createIdleClose(limit: Ms): ActionBehaviour<Connection, Sender> {
    const timeout = new IdleTimeout(this.#network, limit);
    return {
      decide: (connection, _sender, transmission) => {
        if (transmission !== 'signal') timeout.restart(connection);
        return undefined;
      },
      stop: () => timeout.stop(),
    };
  }

  #createTruncation(
    ending: ConnectionEnding,
    skip: number,
    senders: readonly Sender[],
  ): ActionBehaviour<Connection, Sender> {
    let passedMessages = 0;
    let hasTruncated = false;
    return {
      decide: (_connection, sender, transmission) => {
        if (hasTruncated || transmission !== 'message' || !senders.includes(sender)) return undefined;
        if (passedMessages++ < skip) return undefined;
        hasTruncated = true;
        return { kind: 'truncate', ending };
      },
      stop: () => {
        if (!hasTruncated) this.#network.endOpenConnections(ending);
      },
    };
  }
}

/** Returns the part of a message that arrives if it is truncated. */
export function takeFirstHalf(message: Buffer): Buffer {
  return message.subarray(0, Math.ceil(message.length / 2));
}
