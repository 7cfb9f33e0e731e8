/** Turns what the relays see of one connection into events. This needs nothing inside the programs. */
import type { NetworkAction } from '../../../../base/event-log.ts';
import type { Ms } from '../../../../base/model.ts';
import type { ConnectionRole } from '../../../../catalogue/systems/connection/define.ts';
import { MessageTap } from '../../event-log/message-tap.ts';
import { readHostTime } from '../host-time.ts';

export interface RelayObservation {
  readonly at: Ms;
  readonly action: NetworkAction;
  readonly role: ConnectionRole;
  /** Numbers the connections of one link. */
  readonly connection: number;
  /** The client's port as the role sees it. */
  readonly port: number | undefined;
}

type Emit = (seen: Omit<RelayObservation, 'connection'>) => void;

/** What the relay's socket to one program reports. */
export interface EndpointWatch {
  /**
   * @param at the start of the handshake, because the server can report the connection before it has ended
   */
  onOpen(clientPort: number | undefined, at: Ms): void;
  onSent(data: Buffer): void;
  onDelivered(bytes: number): void;
  /** The relay cannot tell a half-close from a close, so either counts as closing the socket. */
  onFinished(how: 'fin-sent' | 'rst-sent'): void;
  onFinReceived(): void;
  onForgotten(): void;
  onReset(): void;
}

export class RelayWatch {
  readonly #tap: MessageTap;
  readonly #emit: Emit;

  constructor(keepsPayloads: boolean, emit: Emit) {
    this.#tap = new MessageTap(keepsPayloads);
    this.#emit = emit;
  }

  watchEndpoint(role: ConnectionRole): EndpointWatch {
    let deliveredBytes = 0;
    let isClosed = false;
    const record = (action: NetworkAction | undefined, port?: number, at: Ms = readHostTime()): void => {
      if (action) this.#emit({ at, action, role, port });
    };
    const close = (last?: NetworkAction): void => {
      if (isClosed) return;
      isClosed = true;
      record(last);
      record({ kind: 'closed' });
    };
    return {
      onOpen: (port, at) => {
        if (role === 'client') record({ kind: 'connect' }, port, at);
        record({ kind: 'open' }, port, at);
      },
      onSent: (data) => record(this.#tap.recordWrite(role, data)),
      onDelivered: (bytes) => {
        deliveredBytes += bytes;
        record(this.#tap.recordArrival(role === 'client' ? 'server' : 'client', deliveredBytes));
      },
      onFinished: (kind) => close({ kind }),
      onFinReceived: () => record({ kind: 'fin-received' }),
      onForgotten: () => close(),
      onReset: () => close({ kind: 'socket-error', code: 'ECONNRESET' }),
    };
  }
}
