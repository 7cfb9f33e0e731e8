/**
 * An HTTP client for Prometheus. It contacts only the server that the user names, or the proxy for that
 * server, and follows no redirects.
 */
import { pipeline } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { describeProxyUse, findProxy } from '../../../base/http/proxy.ts';
import { type HttpResponse, sendHttpRequest } from '../../../base/http/request.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import {
  formatBasicAuthHeader,
  parseUrlWithCredentials,
  type UrlCredentials,
} from '../../../base/secrets/address.ts';
import { createSecretRedactor } from '../../../base/secrets/hide.ts';
import { FlatlineError, getErrorMessage } from '../../../base/util/errors.ts';
import { formatDuration } from '../../../base/util/format-time.ts';
import { MINUTE } from '../../../base/util/units.ts';
import type { PrometheusSeries } from '../judge/counters.ts';
import {
  extractQueryError,
  MAX_PROMETHEUS_RESPONSE_BYTES,
  parsePrometheusSeries,
  responseTooLargeError,
} from './read.ts';

export const PROMETHEUS_TOKEN_VARIABLE = 'FLATLINE_PROMETHEUS_TOKEN';

export interface PrometheusClient {
  /** The server's URL, without credentials or query parameters. */
  readonly address: string;
  /**
   * True if the URL is the /metrics endpoint of a process, which returns the same response to every query.
   */
  readonly isMetricsEndpoint: boolean;
  /**
   * Runs a PromQL query.
   * @param time the evaluation time, in ms since the Unix epoch (default: now)
   */
  query(query: string, time?: Ms): Promise<PrometheusSeries[]>;
}

export interface PrometheusClientOptions {
  readonly token?: string | undefined;
  readonly signal?: AbortSignal | undefined;
  /** The timeout for each response (default: 2 minutes, which is Prometheus's own query timeout). */
  readonly patience?: Ms;
}

/** Matches the UI or API path that follows the base URL when users copy it from a browser or a script. */
const UI_OR_API_SUFFIX = /(?:\/(?:graph|query|api\/v1(?:\/query(?:_range)?)?))?\/*$/;
const URL_FIX =
  'pass the Prometheus URL, including any path prefix, such as http://localhost:9090 or http://mimir:8080/prometheus';

export function createPrometheusClient(
  written: string,
  { token = '', signal, patience = 2 * MINUTE }: PrometheusClientOptions,
): PrometheusClient {
  const { login, withoutLogin, rest } = parseUrlWithCredentials(written, 'flag --prometheus');
  const url = URL.parse(withoutLogin);
  // No Prometheus path contains an @. If this path does, the start of a password was parsed as host and port.
  if (!url || !/^https?:$/.test(url.protocol) || rest.includes('@'))
    throw new FlatlineError('invalid-value', 'this is not a valid http:// or https:// URL', {
      where: 'flag --prometheus',
      fix: `${URL_FIX}. In a password, write / as %2F, # as %23 and ? as %3F`,
    });
  const authorization = buildAuthorizationHeader(login, token.trim());
  const hide = createSecretRedactor([written, authorization ?? ''], {
    [PROMETHEUS_TOKEN_VARIABLE]: token.trim(),
  });
  const isProcess = /\/metrics(\/probes)?$/.test(url.pathname);
  const address = url.origin + url.pathname.replace(UI_OR_API_SUFFIX, '');
  const headers = { 'accept-encoding': 'gzip', ...(authorization && { authorization }) };
  const proxy = findProxy(url);
  const failure = (what: string, fix: string): FlatlineError =>
    new FlatlineError('network-unavailable', hide(what), {
      where: address,
      fix: proxy ? `${fix}. ${describeProxyUse(proxy)}` : fix,
    });
  return {
    address,
    isMetricsEndpoint: isProcess,
    async query(query, time) {
      const parameters = new URLSearchParams(url.search);
      if (!isProcess) parameters.set('query', query);
      if (time !== undefined) parameters.set('time', String(time / 1000));
      const timeout = AbortSignal.timeout(patience);
      try {
        const queryUrl = new URL(`${address}${isProcess ? '' : '/api/v1/query'}?${parameters}`);
        const response = await sendHttpRequest(queryUrl, {
          headers,
          proxy,
          signal: AbortSignal.any(signal ? [signal, timeout] : [timeout]),
        });
        const text = await readBody(response, address);
        if (response.status < 300) return parsePrometheusSeries(text, address, URL_FIX);
        throw failure(...describeHttpError(response, text, authorization !== undefined));
      } catch (error) {
        if (error instanceof FlatlineError)
          throw FlatlineError.from({ ...error.details, message: hide(error.message) });
        signal?.throwIfAborted();
        if (timeout.aborted)
          throw failure(`Prometheus did not respond within ${formatDuration(patience)}`, NARROW_QUERY_FIX);
        throw failure(...describeConnectionError(error));
      }
    },
  };
}

const NARROW_QUERY_FIX = 'narrow the query with --labels or --last 1d';

function buildAuthorizationHeader(login: UrlCredentials | undefined, token: string): string | undefined {
  if (login?.user || login?.password) return formatBasicAuthHeader(login);
  if (token === '') return undefined;
  const bare = token.replace(/^Bearer /i, '');
  if (/^[!-~]+$/.test(bare)) return `Bearer ${bare}`;
  throw new FlatlineError('invalid-value', 'the token contains spaces or other invalid characters', {
    where: `variable ${PROMETHEUS_TOKEN_VARIABLE}`,
    fix: 'set it to the token alone',
  });
}

async function readBody({ body }: HttpResponse, address: string): Promise<string> {
  // The callback ignores errors, because they also end the loop below.
  const content: AsyncIterable<Uint8Array> =
    body.headers['content-encoding'] === 'gzip' ? pipeline(body, createGunzip(), () => undefined) : body;
  const parts: Uint8Array[] = [];
  let size = 0;
  for await (const part of content) {
    size += part.length;
    if (size > MAX_PROMETHEUS_RESPONSE_BYTES) throw responseTooLargeError(address);
    parts.push(part);
  }
  return Buffer.concat(parts).toString();
}

type Problem = [what: string, fix: string];

function describeHttpError({ status, location: to }: HttpResponse, text: string, hasLogin: boolean): Problem {
  if (to)
    return [
      `this URL redirects to ${to.origin}${to.pathname}, and flatline does not follow redirects`,
      'if that is your Prometheus, pass its URL. If it is a login page, use kubectl port-forward or a saved response',
    ];
  if (text.includes('no org id'))
    return [
      'this server requires the X-Scope-OrgID header',
      'save the response with curl -H and pass the file (see docs/prometheus.md)',
    ];
  if (status === 407)
    return [
      'the proxy requires authentication (407)',
      'put the credentials in the URL of the proxy, as in http://me:password@proxy:3128',
    ];
  if (status === 401 || status === 403)
    return [
      `Prometheus ${hasLogin ? 'rejected these credentials' : 'requires authentication'} (${status})`,
      `put the credentials in the URL, as in https://me:password@host, or put a bearer token in ${PROMETHEUS_TOKEN_VARIABLE}`,
    ];
  const why = extractQueryError(text);
  if (why !== undefined)
    return [
      `Prometheus rejected the query (${status}): ${why}`,
      status === 400 ? 'check --labels. Prometheus must be 2.26 or newer' : NARROW_QUERY_FIX,
    ];
  return status >= 500 || status === 429
    ? [`Prometheus is unavailable (${status})`, `try again, or ${NARROW_QUERY_FIX}`]
    : [`found no Prometheus API at this URL (${status})`, URL_FIX];
}

function describeConnectionError(error: unknown): Problem {
  const { code = '' } = error as NodeJS.ErrnoException;
  return [
    `cannot reach Prometheus: ${getErrorMessage(error)}`,
    /CERT|SIGNATURE/.test(code)
      ? 'set NODE_EXTRA_CA_CERTS to your CA certificate'
      : 'check the URL. In Kubernetes, use kubectl port-forward to reach Prometheus on localhost',
  ];
}
