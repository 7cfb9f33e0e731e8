/** Asks the Prometheus that the user names, and nobody else. */
import type { Ms } from '../../../base/model.ts';
import { basicAuthorization, type Login, parseAddress } from '../../../base/secrets/address.ts';
import { secretHider } from '../../../base/secrets/hide.ts';
import { FlatlineError, messageOf } from '../../../base/util/errors.ts';
import { formatDuration } from '../../../base/util/format-time.ts';
import { MINUTE } from '../../../base/util/units.ts';
import type { Series } from '../../../judge/tuning/prometheus/counters.ts';
import { MOST_BYTES, readSeries, refusalIn, tooLarge } from './read.ts';

export const TOKEN = 'FLATLINE_PROMETHEUS_TOKEN';

export interface PrometheusServer {
  /** Without its login and parameters. */
  readonly address: string;
  /** It is a process with its /metrics, which answers the same to every query. */
  readonly isProcess: boolean;
  /** @param time since 1970, at which the query is evaluated (default: now) */
  ask(query: string, time?: Ms): Promise<Series[]>;
}

export interface Access {
  readonly token?: string | undefined;
  readonly signal?: AbortSignal | undefined;
  /** For each answer (default: as long as Prometheus works on a query). */
  readonly patience?: Ms;
}

/** What people copy from their browser or their scripts, behind the address itself. */
const PAGE = /(?:\/(?:graph|query|api\/v1(?:\/query(?:_range)?)?))?\/*$/;
const ADDRESS =
  'pass the Prometheus URL, including any path prefix, such as http://localhost:9090 or http://mimir:8080/prometheus';

export function serverAt(
  written: string,
  { token = '', signal, patience = 2 * MINUTE }: Access,
): PrometheusServer {
  const { login, withoutLogin, rest } = parseAddress(written, 'flag --prometheus');
  const url = URL.parse(withoutLogin);
  // no path of Prometheus has an @, so the start of a password was taken for host and port
  if (!url || !/^https?:$/.test(url.protocol) || rest.includes('@'))
    throw new FlatlineError('invalid-value', 'this is not a valid http:// or https:// URL', {
      where: 'flag --prometheus',
      fix: `${ADDRESS}. In a password, write / as %2F, # as %23 and ? as %3F`,
    });
  const authorization = authorizationOf(login, token.trim());
  const hide = secretHider([written, authorization ?? ''], { [TOKEN]: token.trim() });
  const isProcess = /\/metrics(\/probes)?$/.test(url.pathname);
  const address = url.origin + url.pathname.replace(PAGE, '');
  const failure = (what: string, fix: string): FlatlineError =>
    new FlatlineError('network-unavailable', hide(what), { where: address, fix });
  return {
    address,
    isProcess,
    async ask(query, time) {
      const parameters = new URLSearchParams(url.search);
      if (!isProcess) parameters.set('query', query);
      if (time !== undefined) parameters.set('time', String(time / 1000));
      const timeout = AbortSignal.timeout(patience);
      try {
        const answer = await fetch(`${address}${isProcess ? '' : '/api/v1/query'}?${parameters}`, {
          redirect: 'manual',
          signal: AbortSignal.any(signal ? [signal, timeout] : [timeout]),
          ...(authorization && { headers: { authorization } }),
        });
        const text = await textOf(answer, address);
        if (answer.ok) return readSeries(text, address, ADDRESS);
        throw failure(...refusalOf(answer, text, authorization !== undefined));
      } catch (error) {
        if (error instanceof FlatlineError)
          throw FlatlineError.from({ ...error.details, message: hide(error.message) });
        signal?.throwIfAborted();
        if (timeout.aborted)
          throw failure(`Prometheus did not respond within ${formatDuration(patience)}`, LESS);
        throw failure(...unreachable(error));
      }
    },
  };
}

const LESS = 'narrow the query with --labels or --last 1d';

function authorizationOf(login: Login | undefined, token: string): string | undefined {
  if (login?.user || login?.password) return basicAuthorization(login);
  if (token === '') return undefined;
  const bare = token.replace(/^Bearer /i, '');
  if (/^[!-~]+$/.test(bare)) return `Bearer ${bare}`;
  throw new FlatlineError('invalid-value', 'the token contains spaces or other invalid characters', {
    where: `variable ${TOKEN}`,
    fix: 'set it to the token alone',
  });
}

async function textOf({ body }: Response, address: string): Promise<string> {
  const parts: Uint8Array[] = [];
  let size = 0;
  for await (const part of body ?? []) {
    size += part.length;
    if (size > MOST_BYTES) throw tooLarge(address);
    parts.push(part);
  }
  return Buffer.concat(parts).toString();
}

type Problem = [what: string, fix: string];

function refusalOf({ status, headers, url }: Response, text: string, hasLogin: boolean): Problem {
  const to = status < 400 ? URL.parse(headers.get('location') ?? '', url) : null;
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
  if (status === 401 || status === 403)
    return [
      `Prometheus ${hasLogin ? 'rejected these credentials' : 'requires authentication'} (${status})`,
      `put the credentials in the URL, as in https://me:password@host, or put a bearer token in ${TOKEN}`,
    ];
  const why = refusalIn(text);
  if (why !== undefined)
    return [
      `Prometheus rejected the query (${status}): ${why}`,
      status === 400 ? 'check --labels. Prometheus must be 2.26 or newer' : LESS,
    ];
  return status >= 500 || status === 429
    ? [`Prometheus is unavailable (${status})`, `try again, or ${LESS}`]
    : [`found no Prometheus API at this URL (${status})`, ADDRESS];
}

function unreachable(error: unknown): Problem {
  const cause = ((error as Error).cause ?? error) as NodeJS.ErrnoException;
  return [
    `cannot reach Prometheus: ${messageOf(cause) || cause.code}`,
    /CERT|SIGNATURE/.test(cause.code ?? '')
      ? 'set NODE_EXTRA_CA_CERTS to your CA certificate'
      : 'check the URL. In Kubernetes, use kubectl port-forward to reach Prometheus on localhost',
  ];
}
