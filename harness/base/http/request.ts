/**
 * Sends HTTP requests, each on a new connection. `fetch` cannot do this: it reuses connections, takes neither
 * a name lookup nor a proxy for one request, and reports every network error as "fetch failed".
 */
import http, { type IncomingMessage } from 'node:http';
import https from 'node:https';
import { addAbortSignal } from 'node:stream';
import { createSecretRedactor } from '../secrets/hide.ts';
import { getErrorMessage } from '../util/errors.ts';
import { type NameLookup, sharedLookup } from '../util/shared-lookup.ts';
import { type ProxySetting, toAgentEnvironment } from './proxy.ts';

export interface HttpRequestOptions {
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>> | undefined;
  /** Cancels the request, and the reading of its response. */
  readonly signal: AbortSignal;
  readonly proxy?: ProxySetting | undefined;
  readonly lookup?: NameLookup;
}

export interface HttpResponse {
  readonly status: number;
  readonly statusText: string;
  /** Where the response redirects to, if it is a redirect. */
  readonly location: URL | undefined;
  /** The caller must read the body to its end, or destroy it, to close the connection. */
  readonly body: IncomingMessage;
}

/** The headers that `fetch` sends too. Some firewalls reject a request without them. */
const DEFAULT_HEADERS = { accept: '*/*', 'user-agent': 'node' };

/** Resolves when the response's headers have arrived. Does not follow redirects. */
export function sendHttpRequest(
  url: URL,
  { method = 'GET', headers, signal, proxy, lookup = sharedLookup }: HttpRequestOptions,
): Promise<HttpResponse> {
  return new Promise((resolve, reject) => {
    signal.throwIfAborted();
    const protocol = url.protocol === 'https:' ? https : http;
    const agent = new protocol.Agent({ proxyEnv: proxy && toAgentEnvironment(proxy) });
    if (proxy) closeTunnelOnAbort(agent, signal);
    const options = { method, headers: { ...DEFAULT_HEADERS, ...headers }, agent, lookup, signal };
    const request = protocol.request(url, options, (body) => resolve(toResponse(body, url)));
    request.on('error', (error: NodeJS.ErrnoException) => {
      if (signal.aborted) return reject(signal.reason as Error);
      // An error of a tunnel can quote the proxy's URL with its password.
      const redact = createSecretRedactor(proxy ? [proxy.address] : []);
      reject(Object.assign(new Error(redact(getErrorMessage(error))), { code: error.code }));
    });
    request.end();
  });
}

/** A request has no socket until the proxy has opened its tunnel, so aborting it would leave that open. */
function closeTunnelOnAbort(agent: http.Agent, signal: AbortSignal): void {
  const createConnection = agent.createConnection.bind(agent);
  agent.createConnection = (options, callback) => {
    const socket = createConnection(options, callback);
    return socket && addAbortSignal(signal, socket);
  };
}

function toResponse(body: IncomingMessage, url: URL): HttpResponse {
  const { statusCode: status = 0, statusMessage: statusText = '', headers } = body;
  const isRedirect = status >= 300 && status < 400;
  const location =
    isRedirect && headers.location !== undefined ? URL.parse(headers.location, url.href) : null;
  return { status, statusText, location: location ?? undefined, body };
}
