/** Ends the event streams of a server below its HTTP library, so that it sees only its sockets close. */
import type { Socket } from 'node:net';
import { LAST_CHUNK, watchResponses } from './event-stream-observer.ts';
import { watchSockets } from './socket-taps.ts';

/** Neither its line nor its JSON is complete. */
const HALF_EVENT = 'data: {"text":"cut o';

export class ServedStreams {
  readonly #sockets = new Set<Socket>();

  constructor() {
    watchSockets('server', (socket) =>
      watchResponses(socket, 'server', {
        up: () => void this.#sockets.add(socket),
        down: () => void this.#sockets.delete(socket),
      }),
    );
  }

  /** Each response gets its last chunk, so the client's HTTP library reports no error. */
  endMidEvent(): void {
    const chunks = `${HALF_EVENT.length.toString(16)}\r\n${HALF_EVENT}${LAST_CHUNK}`;
    for (const socket of this.#sockets) if (socket.writable) socket.end(chunks);
  }
}
