/** The `WebSocket` of a page: the API of the standard, and nothing more. */
import { Buffer } from 'node:buffer';
import type { PageContext } from './context.ts';
import { defineEventHandlers, defineReadyStates } from './event-handlers.ts';
import { listBrowserHeaders } from './headers.ts';
import { type ChannelEnd, WebSocketChannel } from './websocket-channel.ts';

const READY_STATES = ['CONNECTING', 'OPEN', 'CLOSING', 'CLOSED'] as const;
const SOCKET_SCHEMES = new Map([
  ['http:', 'ws:'],
  ['https:', 'wss:'],
  ['ws:', 'ws:'],
  ['wss:', 'wss:'],
]);
const PROTOCOL_NAME = /^[!#$%&'*+\-.^`|~\w]+$/;
const NORMAL_CLOSURE = 1000;
const MAX_CLOSE_REASON_BYTES = 123;

export function installWebSocket(page: PageContext): void {
  const { window, scope, activity } = page;
  const addTask = (task: () => void): void =>
    scope.tasks.add(() => {
      activity.beginCallback('other');
      task();
    });

  class WebSocket extends window.EventTarget {
    readonly #url: URL;
    readonly #channel: WebSocketChannel;
    #state: (typeof READY_STATES)[number] = 'CONNECTING';
    #protocol = '';
    #binaryType: 'blob' | 'arraybuffer' = 'blob';
    #bufferedAmount = 0;

    constructor(url: unknown, protocols: unknown = []) {
      super();
      this.#url = parseSocketUrl(String(url), window.location.href);
      const request = {
        url: this.#url,
        protocols: parseProtocols(protocols),
        headers: listBrowserHeaders(window, this.#url),
      };
      page.socketHosts.add(this.#url.host);
      this.#channel = new WebSocketChannel(page, request, {
        onOpen: (protocol) => addTask(() => this.#onOpen(protocol)),
        onMessage: (data, isBinary) => addTask(() => this.#onMessage(data, isBinary)),
        onClosing: () => addTask(() => this.#beginClosing()),
        onEnd: (end) => addTask(() => this.#onEnd(end)),
      });
    }

    get url(): string {
      return this.#url.href;
    }

    get readyState(): number {
      return READY_STATES.indexOf(this.#state);
    }

    get protocol(): string {
      return this.#protocol;
    }

    get extensions(): string {
      return '';
    }

    get bufferedAmount(): number {
      return this.#bufferedAmount;
    }

    get binaryType(): string {
      return this.#binaryType;
    }

    set binaryType(type: string) {
      if (type === 'blob' || type === 'arraybuffer') this.#binaryType = type;
    }

    override get [Symbol.toStringTag](): string {
      return 'WebSocket';
    }

    send(data: unknown): void {
      if (this.#state === 'CONNECTING') {
        const message = "Failed to execute 'send' on 'WebSocket': Still in CONNECTING state.";
        throw new DOMException(message, 'InvalidStateError');
      }
      activity.recordSocketUse(this.#state === 'CLOSED' ? 'send-on-closed' : 'send');
      const payload = toPayload(data);
      const size = payload instanceof Blob ? payload.size : Buffer.byteLength(payload);
      this.#bufferedAmount += size;
      this.#channel.send(payload, () => {
        this.#bufferedAmount -= size;
      });
    }

    close(code?: unknown, reason?: unknown): void {
      const text = reason === undefined ? '' : String(reason);
      const defaultCode = text === '' ? undefined : NORMAL_CLOSURE;
      const closeCode = code === undefined ? defaultCode : parseCloseCode(code);
      if (Buffer.byteLength(text) > MAX_CLOSE_REASON_BYTES) {
        const problem = `The close reason must not be greater than ${MAX_CLOSE_REASON_BYTES} UTF-8 bytes.`;
        throw new DOMException(`Failed to execute 'close' on 'WebSocket': ${problem}`, 'SyntaxError');
      }
      activity.recordSocketUse('close');
      this.#beginClosing();
      this.#channel.close(closeCode, text);
    }

    #beginClosing(): void {
      if (this.#state !== 'CLOSED') this.#state = 'CLOSING';
    }

    #onOpen(protocol: string): void {
      if (this.#state !== 'CONNECTING') return;
      this.#state = 'OPEN';
      this.#protocol = protocol;
      scope.fire(this, new window.Event('open'));
    }

    #onMessage(bytes: Buffer, isBinary: boolean): void {
      if (this.#state !== 'OPEN') return;
      const data = isBinary ? this.#toBinaryData(bytes) : bytes.toString();
      scope.fire(this, new window.MessageEvent('message', { data, origin: this.#url.origin }));
    }

    #toBinaryData(bytes: Buffer): Blob | ArrayBuffer {
      const { buffer } = new Uint8Array(bytes);
      return this.#binaryType === 'blob' ? new Blob([buffer]) : buffer;
    }

    #onEnd({ how, code, reason }: ChannelEnd): void {
      this.#state = 'CLOSED';
      if (how === 'failed') scope.fire(this, new window.Event('error'));
      scope.fire(this, new window.CloseEvent('close', { code, reason, wasClean: how === 'clean' }));
    }
  }

  defineReadyStates(WebSocket, READY_STATES);
  defineEventHandlers(WebSocket.prototype, ['open', 'message', 'error', 'close']);
  scope.define('WebSocket', WebSocket);
}

/** The errors leave the URL out, because it often holds a token. */
function parseSocketUrl(text: string, base: string): URL {
  const url = URL.parse(text, base);
  if (!url) throw constructionError('The URL is invalid.');
  const scheme = SOCKET_SCHEMES.get(url.protocol);
  if (!scheme) throw constructionError("The URL's scheme must be either 'http', 'https', 'ws', or 'wss'.");
  if (url.href.includes('#')) throw constructionError('The URL contains a fragment identifier.');
  url.protocol = scheme;
  return url;
}

function parseProtocols(protocols: unknown): string[] {
  const isList = typeof protocols === 'object' && protocols !== null && Symbol.iterator in protocols;
  const names = isList ? Array.from(protocols as Iterable<unknown>, String) : [String(protocols)];
  if (!names.every((name) => PROTOCOL_NAME.test(name))) throw constructionError('A subprotocol is invalid.');
  if (new Set(names).size < names.length) throw constructionError('A subprotocol is duplicated.');
  return names;
}

function constructionError(problem: string): DOMException {
  return new DOMException(`Failed to construct 'WebSocket': ${problem}`, 'SyntaxError');
}

function parseCloseCode(value: unknown): number {
  const code = Math.round(Number(value));
  if (code === NORMAL_CLOSURE || (code >= 3000 && code <= 4999)) return code;
  const problem = `The close code must be either 1000, or between 3000 and 4999. ${code} is neither.`;
  throw new DOMException(`Failed to execute 'close' on 'WebSocket': ${problem}`, 'InvalidAccessError');
}

function toPayload(data: unknown): string | Uint8Array | Blob {
  if (data instanceof Blob) return data;
  if (data instanceof ArrayBuffer) return new Uint8Array(data);
  if (ArrayBuffer.isView(data)) return new Uint8Array(data.buffer, data.byteOffset, data.byteLength);
  return String(data);
}
