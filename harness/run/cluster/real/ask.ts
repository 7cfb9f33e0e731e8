import { connect, isIP, type Socket } from 'node:net';
import { connect as connectWithTls } from 'node:tls';
import type { Ms } from '../../../base/model.ts';
import type { Ask, Endpoint, Say } from '../../../catalogue/systems/run/shared/define.ts';

/** @param limit how long an answer may take, or a whole conversation */
export function askWithin(limit: Ms): Ask {
  const talk = <T>(to: Endpoint, turns: (say: Say) => Promise<T>): Promise<T> =>
    new Promise((resolve, reject) => {
      const place = `${to.address}:${to.port}`;
      const socket = openTo(to);
      const heard = new Conversation(socket, place);
      const end = (settle: () => void): void => {
        clearTimeout(timer);
        socket.destroy();
        settle();
      };
      const fail = (error: unknown): void => end(() => reject(error as Error));
      const timer = setTimeout(() => fail(new Error(`${place} did not answer in time`)), limit);
      socket.once('error', fail);
      turns((request, isWhole) => heard.say(request, isWhole)).then(
        (result) => end(() => resolve(result)),
        fail,
      );
    });
  const ask = (to: Endpoint, request: string | Uint8Array, isWhole?: (answer: Uint8Array) => boolean) =>
    talk(to, (say) => say(request, isWhole));
  return Object.assign(ask, { talk });
}

/** Members that flatline starts have certificates of their own, which nobody else knows. */
function openTo({ address: host, port, tls }: Endpoint): Socket {
  if (!tls) return connect({ host, port });
  const check = tls === 'trusted' ? {} : { rejectUnauthorized: false };
  return connectWithTls({ host, port, ...(isIP(host) === 0 && { servername: host }), ...check });
}

/** What the other side says, until it is whole. */
class Conversation {
  readonly #socket: Socket;
  readonly #place: string;
  #parts: Buffer[] = [];
  #hasEnded = false;
  #look: () => void = () => undefined;

  constructor(socket: Socket, place: string) {
    this.#socket = socket;
    this.#place = place;
    socket.on('data', (part) => {
      this.#parts.push(part);
      this.#look();
    });
    socket.once('end', () => {
      this.#hasEnded = true;
      this.#look();
    });
  }

  /** @param isWhole (default: the other side closes the connection) */
  say(request: string | Uint8Array, isWhole?: (answer: Uint8Array) => boolean): Promise<Uint8Array> {
    return new Promise((resolve, reject) => {
      this.#parts = [];
      this.#look = () => {
        const answer = Buffer.concat(this.#parts);
        if (isWhole ? answer.length > 0 && isWhole(answer) : this.#hasEnded) resolve(answer);
        else if (this.#hasEnded) reject(new Error(`${this.#place} closed the connection`));
      };
      this.#socket.write(request);
      this.#look();
    });
  }
}
