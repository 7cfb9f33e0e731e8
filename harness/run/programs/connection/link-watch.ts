/** Turns what a link sees of a connection into events. This needs nothing inside the programs. */
import type { NetworkAction } from '../../../base/event-log.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import type { ConnectionRole } from '../../../base/watching.ts';
import { readHostTime } from '../../cluster/host-time.ts';
import { ContentReader } from '../event-log/content-reader.ts';
import { MessageTap } from '../event-log/message-tap.ts';

export interface LinkObservation {
  readonly at: Ms;
  readonly action: NetworkAction;
  readonly role: ConnectionRole;
  /** Numbers the connections of one link. Undefined for a datagram. */
  readonly connection: number | undefined;
  /** The client's port as the role sees it. */
  readonly port: number | undefined;
}

type Emit = (seen: Omit<LinkObservation, 'connection'>) => void;

/** What a link reports of one end of a connection. */
export interface EndpointWatch {
  onConnect(clientPort: number | undefined, at: Ms): void;
  onOpen(clientPort: number | undefined, at: Ms): void;
  onSent(data: Buffer): void;
  onDelivered(bytes: number): void;
  /** A link cannot tell a half-close from a close, so either counts as closing the socket. */
  onFinished(how: 'fin-sent' | 'rst-sent'): void;
  onFinReceived(): void;
  /** The socket is gone, although no packet has said so. */
  onVanished(): void;
  onError(code: 'ECONNRESET' | 'ECONNREFUSED'): void;
}

export class LinkWatch {
  readonly #tap: MessageTap;
  readonly #emit: Emit;

  constructor(keepsPayloads: boolean, emit: Emit) {
    this.#tap = new MessageTap(keepsPayloads);
    this.#emit = emit;
  }

  watchEndpoint(role: ConnectionRole): EndpointWatch {
    const reader = new ContentReader();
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
      onConnect: (port, at) => record({ kind: 'connect' }, port, at),
      onOpen: (port, at) => record({ kind: 'open' }, port, at),
      onSent: (data) => record({ ...this.#tap.recordWrite(role, data), content: reader.read(data) }),
      onDelivered: (bytes) => {
        deliveredBytes += bytes;
        record(this.#tap.recordArrival(role === 'client' ? 'server' : 'client', deliveredBytes));
      },
      onFinished: (kind) => close({ kind }),
      onFinReceived: () => record({ kind: 'fin-received' }),
      onVanished: () => close(),
      onError: (code) => close({ kind: 'socket-error', code }),
    };
  }
}
