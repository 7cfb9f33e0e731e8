/** The `EventSource` of a page, which happy-dom lacks. That of Node.js would send its requests anywhere. */
import { Buffer } from 'node:buffer';
import { createParser } from 'eventsource-parser';
import type { Ms } from '../../../../base/model/cluster.ts';
import { setBrowserTimer } from './browser-timer.ts';
import type { PageContext } from './context.ts';
import { defineEventHandlers, defineReadyStates } from './event-handlers.ts';
import { EVENT_STREAM, type PageHttpClient, type PageResponse } from './http-client.ts';

const READY_STATES = ['CONNECTING', 'OPEN', 'CLOSED'] as const;
/** Chromium's `EventSource::kDefaultReconnectDelay`. */
const DEFAULT_RETRY_DELAY_MS: Ms = 3000;

type EventStreamItem =
  | { readonly kind: 'event'; readonly type: string; readonly data: string }
  | { readonly kind: 'id'; readonly id: string }
  | { readonly kind: 'retry'; readonly delay: Ms };

export function installEventSource({ window, scope, activity }: PageContext, client: PageHttpClient): void {
  class EventSource extends window.EventTarget {
    readonly url: string;
    readonly withCredentials: boolean;
    readonly #closing = new AbortController();
    #state: (typeof READY_STATES)[number] = 'CONNECTING';
    #retryDelay = DEFAULT_RETRY_DELAY_MS;
    #lastEventId = '';

    constructor(url: unknown, init?: { readonly withCredentials?: unknown }) {
      super();
      const parsed = URL.parse(String(url), window.location.href);
      if (!parsed)
        throw new DOMException("Failed to construct 'EventSource': The URL is invalid.", 'SyntaxError');
      this.url = parsed.href;
      this.withCredentials = Boolean(init?.withCredentials);
      void this.#connect();
    }

    get readyState(): number {
      return READY_STATES.indexOf(this.#state);
    }

    close(): void {
      this.#state = 'CLOSED';
      this.#closing.abort();
    }

    async #connect(): Promise<void> {
      const { signal } = this.#closing;
      const headers = new Map([['accept', EVENT_STREAM]]);
      // Node.js writes each character of a header as one byte.
      if (this.#lastEventId !== '')
        headers.set('last-event-id', Buffer.from(this.#lastEventId).toString('latin1'));
      try {
        const response = await client.send({ method: 'GET', url: new URL(this.url), headers, signal });
        if (isEventStream(response)) await this.#read(response);
        else this.#fail();
      } catch {
        // A network error leads to the next attempt, as the end of the stream does.
      }
      await scope.tasks.wait();
      if (signal.aborted) return;
      this.#enter('CONNECTING', 'error');
      setBrowserTimer(() => scope.tasks.add(() => this.#retry()), this.#retryDelay);
    }

    #retry(): void {
      if (this.#state === 'CLOSED') return;
      activity.report({ kind: 'browser-retried' });
      void this.#connect();
    }

    async #read({ body }: PageResponse): Promise<void> {
      this.#enter('OPEN', 'open');
      for await (const item of parseEventStream(body)) {
        if (item.kind === 'event') await scope.tasks.wait();
        this.#handle(item);
      }
    }

    #handle(item: EventStreamItem): void {
      if (item.kind === 'retry') this.#retryDelay = item.delay;
      else if (item.kind === 'id') this.#lastEventId = item.id;
      else if (this.#state === 'OPEN') {
        const init = { data: item.data, lastEventId: this.#lastEventId, origin: new URL(this.url).origin };
        scope.fire(this, new window.MessageEvent(item.type, init));
      }
    }

    #fail(): void {
      this.#enter('CLOSED', 'error');
      this.#closing.abort();
    }

    #enter(state: (typeof READY_STATES)[number], eventType: string): void {
      if (this.#state === 'CLOSED') return;
      this.#state = state;
      scope.fire(this, new window.Event(eventType));
    }
  }

  defineReadyStates(EventSource, READY_STATES);
  defineEventHandlers(EventSource.prototype, ['open', 'message', 'error']);
  scope.define('EventSource', EventSource);
}

async function* parseEventStream(body: PageResponse['body']): AsyncIterable<EventStreamItem> {
  const items: EventStreamItem[] = [];
  const parser = createParser({
    onEvent: ({ event = 'message', data }) => items.push({ kind: 'event', type: event, data }),
    onId: (id) => items.push({ kind: 'id', id }),
    onRetry: (delay) => items.push({ kind: 'retry', delay }),
  });
  const decoder = new TextDecoder();
  for await (const chunk of body) {
    parser.feed(decoder.decode(chunk, { stream: true }));
    yield* items.splice(0);
  }
}

function isEventStream({ status, headers }: PageResponse): boolean {
  return (
    status === 200 &&
    headers.some(
      ([name, value]) =>
        name === 'content-type' && value.split(';')[0]!.trim().toLowerCase() === EVENT_STREAM,
    )
  );
}
