/** Sends a page's HTTP requests to the user's server, or answers them locally. None goes anywhere else. */
import { request as createRequest, type IncomingMessage } from 'node:http';
import type { Ms } from '../../../../base/model/cluster.ts';
import { setBrowserTimer } from './browser-timer.ts';
import { connectLikeChromium, OFFLINE_FAILURE_DELAY_MS } from './connect.ts';
import type { PageContext, PageServer } from './context.ts';
import { listBrowserHeaders } from './headers.ts';

/** About the round trip to a nearby server. A judgement call. */
const LOCAL_ANSWER_DELAY_MS: Ms = 10;
export const EVENT_STREAM = 'text/event-stream';
const NOT_FOUND = 404;
/** The answer of a server that speaks only WebSocket. */
const UPGRADE_REQUIRED = 426;

export interface PageRequest {
  readonly method: string;
  readonly url: URL;
  readonly headers: Iterable<readonly [string, string]>;
  readonly body?: Uint8Array | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Set if the page ignores the answer. Such a request is no step towards a connection. */
  readonly isBeacon?: boolean;
}

export interface PageResponse {
  readonly status: number;
  readonly statusText: string;
  readonly headers: [string, string][];
  readonly body: AsyncIterable<Uint8Array> | Iterable<Uint8Array>;
  /** Closes the connection, also while a read of the body is waiting. */
  readonly cancel?: () => void;
}

export interface HttpClientOptions {
  /** False if the server is the built-in peer, and speaks only WebSocket. */
  readonly servesHttp: boolean;
  onLocalAnswer(method: string, url: URL): void;
}

export class PageHttpClient {
  readonly #page: PageContext;
  readonly #options: HttpClientOptions;
  /** The paths at which the server has answered with an event stream. */
  readonly #streamPaths = new Set<string>();

  constructor(page: PageContext, options: HttpClientOptions) {
    this.#page = page;
    this.#options = options;
    if (page.server) page.servedHosts.add(`${page.server.host}:${page.server.port}`);
  }

  /** Rejects as `fetch` does: with the reason of the signal, or with a `TypeError`. */
  async send(request: PageRequest): Promise<PageResponse> {
    try {
      request.signal?.throwIfAborted();
      return await this.#route(request);
    } catch {
      throw toFetchError(request);
    } finally {
      await this.#page.scope.tasks.wait();
    }
  }

  answerLocally({ method, url }: Pick<PageRequest, 'method' | 'url'>): PageResponse & { body: Uint8Array[] } {
    this.#options.onLocalAnswer(method, url);
    const headers: PageResponse['headers'] = [['content-type', 'application/json']];
    return { status: 200, statusText: 'OK', headers, body: [new TextEncoder().encode('{}')] };
  }

  async #route(request: PageRequest): Promise<PageResponse> {
    const { state, scope, server, socketHosts, servedHosts } = this.#page;
    if (scope.hasEnded) throw new Error('the Worker has ended');
    if (state.is('offline')) {
      await new Promise<void>((resolve) => setBrowserTimer(resolve, OFFLINE_FAILURE_DELAY_MS));
      const subject = this.#isForEventStream(request) ? 'connection' : 'request';
      if (!request.isBeacon) this.#page.activity.report({ kind: 'failed-offline', subject });
      throw new Error('the page is offline');
    }
    const { host } = request.url;
    const belongsToServer = socketHosts.has(host) || servedHosts.has(host);
    // A client may negotiate before its first WebSocket, or have none. Until then, only the server knows its hosts.
    const mayBelongToServer = belongsToServer || (socketHosts.size === 0 && !request.isBeacon);
    if (!server || !this.#options.servesHttp || !mayBelongToServer) return this.#answerSoon(request);

    const answer = await this.#askServer(server, request);
    const status = answer.statusCode!;
    if (status === UPGRADE_REQUIRED || (status === NOT_FOUND && !servedHosts.has(host))) {
      answer.resume();
      return this.answerLocally(request);
    }
    servedHosts.add(host);
    if (answer.headers['content-type']?.includes(EVENT_STREAM)) this.#streamPaths.add(request.url.pathname);
    const headers = Object.entries(answer.headersDistinct).flatMap(([name, values = []]) =>
      values.map((value): [string, string] => [name, value]),
    );
    return {
      status,
      statusText: answer.statusMessage ?? '',
      headers,
      body: this.#readBody(answer, request),
      cancel: () => void answer.destroy(),
    };
  }

  #isForEventStream({ url, headers }: PageRequest): boolean {
    const accepted = Object.fromEntries(headers)['accept'];
    return this.#streamPaths.has(url.pathname) || accepted?.includes(EVENT_STREAM) === true;
  }

  /** An answer without any delay would let a loop of requests stop virtual time. */
  async #answerSoon(request: PageRequest): Promise<PageResponse> {
    const response = this.answerLocally(request);
    await new Promise<void>((resolve) => setBrowserTimer(resolve, LOCAL_ANSWER_DELAY_MS));
    request.signal?.throwIfAborted();
    return response;
  }

  #askServer(
    server: PageServer,
    { method, url, headers, body, signal }: PageRequest,
  ): Promise<IncomingMessage> {
    return new Promise((resolve, reject) => {
      const outgoing = createRequest({
        createConnection: () => connectLikeChromium(server),
        method,
        path: url.pathname + url.search,
        headers: {
          accept: '*/*',
          ...Object.fromEntries(headers),
          ...listBrowserHeaders(this.#page.window, url),
          host: url.host,
        },
        ...(signal && { signal }),
      });
      outgoing.on(
        'close',
        this.#page.scope.onEnd(() => outgoing.destroy()),
      );
      outgoing.on('response', resolve).on('error', reject).end(body);
    });
  }

  async *#readBody(answer: IncomingMessage, request: PageRequest): AsyncIterable<Uint8Array> {
    try {
      for await (const chunk of answer) {
        await this.#page.scope.tasks.wait();
        request.signal?.throwIfAborted();
        yield new Uint8Array(chunk as Uint8Array);
      }
    } catch {
      await this.#page.scope.tasks.wait();
      throw toFetchError(request);
    }
  }
}

function toFetchError({ signal }: PageRequest): unknown {
  return signal?.aborted ? signal.reason : new TypeError('Failed to fetch');
}
