/** Turns the bytes of one TCP connection into the events `sent` and `delivered`. */
import type { NetworkAction } from '../../../base/event-log.ts';
import { type ConnectionSide, MessageLabeller } from './message-labels.ts';

/** More than the log keeps, so that a secret which its cut would split is still recognised. */
const MAX_PAYLOAD_BYTES = 1000;

interface Direction {
  messages: number;
  sentBytes: number;
  deliveredMessages: number;
  /** The position in the stream at which each undelivered message ends. */
  readonly undeliveredEnds: number[];
}

const createDirection = (): Direction => ({
  messages: 0,
  sentBytes: 0,
  deliveredMessages: 0,
  undeliveredEnds: [],
});

export class MessageTap {
  readonly #keepsPayloads: boolean;
  readonly #marksPongs: boolean;
  readonly #labeller = new MessageLabeller();
  readonly #bySender = { client: createDirection(), server: createDirection() };

  constructor(keepsPayloads: boolean, marksPongs = false) {
    this.#marksPongs = marksPongs;
    this.#keepsPayloads = keepsPayloads;
  }

  recordWrite(sender: ConnectionSide, data: Uint8Array): Extract<NetworkAction, { kind: 'sent' }> {
    const direction = this.#bySender[sender];
    direction.sentBytes += data.length;
    direction.undeliveredEnds.push(direction.sentBytes);
    const { label, payload } = this.#labeller.label(
      sender,
      Buffer.from(data.buffer, data.byteOffset, data.length),
    );
    return {
      kind: 'sent',
      message: ++direction.messages,
      bytes: data.length,
      ...(label && { label }),
      ...(this.#marksPongs && /pong/i.test(readPayload(payload)) && { mentionsPong: true }),
      ...(this.#keepsPayloads && { payload: readPayload(payload) }),
    };
  }

  /**
   * Returns undefined unless the last byte of a message has arrived.
   * @param totalBytes how much of the sender's stream has arrived
   */
  recordArrival(sender: ConnectionSide, totalBytes: number): NetworkAction | undefined {
    const direction = this.#bySender[sender];
    const { undeliveredEnds } = direction;
    const incomplete = undeliveredEnds.findIndex((end) => end > totalBytes);
    const arrived = undeliveredEnds.splice(0, incomplete < 0 ? undeliveredEnds.length : incomplete).length;
    direction.deliveredMessages += arrived;
    return arrived > 0 ? { kind: 'delivered', message: direction.deliveredMessages } : undefined;
  }
}

export function readPayload(data: Buffer): string {
  return data.toString('utf8', 0, MAX_PAYLOAD_BYTES);
}
