/** Reports a client's requests up to its first WebSocket, and how that closes. Runs in the client's process. */
import { Buffer } from 'node:buffer';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { Socket } from 'node:net';
import { omitIdentifiers } from '../../../base/notice.ts';
import { classifyRequest } from '../../../catalogue/systems/connection/addresses/request-kinds.ts';
import { readWebSocketFrame } from '../event-log/message-labels.ts';
import type { OpeningRequest, OpeningStep } from './opening.ts';

export const REQUEST_CHANNELS: readonly string[] = ['http.client.request.start', 'undici:client:sendHeaders'];
/** Both bound the work for a client that is past its start. Judgement calls. */
const MAX_OBSERVED_REQUESTS = 30;
const MAX_OBSERVED_BYTES = 16_384;
const STATUS_LINE = /^HTTP\/1\.[01] (\d{3})/;
const END_OF_HEAD = '\r\n\r\n';
/** RFC 6455, section 7.4.1. */
const CLOSE_CODES = { noStatus: 1005, abnormal: 1006 } as const;

export const SWITCHING_PROTOCOLS = 101;

interface RequestLine {
  readonly method: string;
  readonly path: string;
}

/** undici names the socket beside the request, and `node:http` in it. */
export interface SentRequest {
  readonly request: RequestLine & { readonly socket?: Socket | null };
  readonly socket?: Socket;
}

export class OpeningObserver {
  readonly #report: (step: OpeningStep) => void;
  #remainingRequests = MAX_OBSERVED_REQUESTS;

  constructor(report: (step: OpeningStep) => void) {
    this.#report = report;
    for (const name of REQUEST_CHANNELS) subscribe(name, this.#onRequest);
  }

  addLocalAnswer(method: string, url: URL): void {
    this.#addRequest({ method, path: url.pathname + url.search }, 'local');
  }

  readonly #onRequest = (message: unknown): void => {
    const { request, socket = request.socket } = message as SentRequest;
    if (!socket) return;
    const reader = new AnswerReader((status) => this.#addRequest(request, status), this.#report);
    const onClose = (): void => reader.end();
    const { push } = socket;
    const readAndPush = (chunk: unknown, encoding?: BufferEncoding): boolean => {
      if (chunk !== null) reader.read(chunk as Uint8Array | string);
      if (reader.isDone && socket.push === readAndPush) socket.off('close', onClose).push = push;
      return push.call(socket, chunk, encoding);
    };
    socket.push = readAndPush;
    socket.prependListener('close', onClose);
  };

  #addRequest({ method, path }: RequestLine, status: OpeningRequest['status']): void {
    if (this.#remainingRequests === 0) return;
    this.#remainingRequests = status === SWITCHING_PROTOCOLS ? 0 : this.#remainingRequests - 1;
    if (this.#remainingRequests === 0)
      for (const name of REQUEST_CHANNELS) unsubscribe(name, this.#onRequest);
    this.#report({
      kind: 'request',
      target: `${method} ${omitIdentifiers(path.split('?')[0]!)}`,
      status,
      protocol: classifyRequest(undefined, path) === 'polling' ? 'engine.io' : 'other',
    });
  }
}

/** Reads only what the server sends, because a server repeats the code of a client's close frame. */
class AnswerReader {
  readonly #onStatus: (status: OpeningRequest['status']) => void;
  readonly #report: (step: OpeningStep) => void;
  #phase: 'head' | 'frames' | 'done' = 'head';
  #unread: Buffer = Buffer.alloc(0);
  #receivedBytes = 0;

  constructor(onStatus: (status: OpeningRequest['status']) => void, report: (step: OpeningStep) => void) {
    this.#onStatus = onStatus;
    this.#report = report;
  }

  get isDone(): boolean {
    return this.#phase === 'done';
  }

  read(chunk: Uint8Array | string): void {
    if (this.isDone) return;
    this.#unread = Buffer.concat([this.#unread, typeof chunk === 'string' ? Buffer.from(chunk) : chunk]);
    this.#receivedBytes += chunk.length;
    if (this.#phase === 'head') this.#readHead();
    if (this.#phase === 'frames') this.#readFrames();
    if (this.#receivedBytes > MAX_OBSERVED_BYTES) this.#phase = 'done';
  }

  end(): void {
    if (this.#phase === 'head') this.#onStatus('none');
    if (this.#phase === 'frames') this.#close(CLOSE_CODES.abnormal, '');
  }

  #readHead(): void {
    const end = this.#unread.indexOf(END_OF_HEAD);
    if (end < 0) return;
    const status = Number(STATUS_LINE.exec(this.#unread.toString('latin1', 0, end))?.[1]);
    this.#unread = this.#unread.subarray(end + END_OF_HEAD.length);
    this.#phase = status === SWITCHING_PROTOCOLS ? 'frames' : 'done';
    this.#onStatus(Number.isNaN(status) ? 'none' : status);
  }

  #readFrames(): void {
    while (!this.isDone) {
      const frame = readWebSocketFrame(this.#unread);
      if (!frame || this.#unread.length < frame.headerBytes + frame.payloadBytes) return;
      const payload = this.#unread.subarray(frame.headerBytes, frame.headerBytes + frame.payloadBytes);
      this.#unread = this.#unread.subarray(frame.headerBytes + frame.payloadBytes);
      if (frame.label !== 'close frame') continue;
      const code = payload.length < 2 ? CLOSE_CODES.noStatus : payload.readUInt16BE();
      this.#close(code, payload.toString('utf8', 2));
    }
  }

  #close(code: number, reason: string): void {
    this.#phase = 'done';
    this.#report({ kind: 'close', code, reason });
  }
}
