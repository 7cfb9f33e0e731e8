import { finished } from 'node:stream/promises';
import { describeProxyUse, findProxy } from '../../../base/http/proxy.ts';
import { type HttpResponse, sendHttpRequest } from '../../../base/http/request.ts';
import { formatBasicAuthHeader, type ParsedAddress } from '../../../base/secrets/address.ts';
import { FlatlineError, getErrorMessage } from '../../../base/util/errors.ts';
import { WRITE_INTERVAL_MS } from '../../../run/programs/write-loop.ts';
import { type OutageWriter, substituteWriteNumber } from './writer.ts';

/**
 * 303 is the only redirect that confirms that a request was carried out. Other redirects usually come from an
 * ingress, which stays up while the cluster is down.
 */
const SEE_OTHER = 303;

/** An HTTP write was answered with a redirect that does not show that the write was stored. */
export class RedirectError extends Error {}

/**
 * Creates a writer that sends one HTTP request per write. A write counts as stored if the status is 2xx or
 * 303. Each write opens a new connection, because a balancer or a DNS name moves only new connections to the
 * new primary.
 * @param ok matches the status lines of other redirects that count as stored, such as `302 Found`
 */
export function createHttpWriter(
  method: string,
  { login, withoutLogin }: ParsedAddress,
  ok?: RegExp,
): OutageWriter {
  const url = URL.parse(withoutLogin);
  if (!url)
    throw new FlatlineError('invalid-value', 'this is not a valid HTTP address', {
      where: 'flag --write',
      fix: 'name one host, as in --write "POST https://shop.example/orders/{n}"',
    });
  const headers = login && { authorization: formatBasicAuthHeader(login) };
  // URL parsing percent-encodes braces, so the `{n}` placeholder has to be restored.
  const address = url.href.replaceAll(/%7Bn%7D/gi, '{n}');
  const proxy = wantsWritesThroughProxy() ? findProxy(url) : undefined;
  return {
    pace: WRITE_INTERVAL_MS,
    atOnce: 200,
    async write(number, signal) {
      const writeUrl = new URL(substituteWriteNumber(address, number));
      const response = await sendHttpRequest(writeUrl, { method, headers, signal, proxy }).catch(
        (error: unknown) => {
          throw proxy ? new Error(`${getErrorMessage(error)} (${describeProxyUse(proxy)})`) : error;
        },
      );
      await finished(response.body.resume()).catch((cause: unknown) => {
        throw new Error('the connection closed during the response', { cause });
      });
      const { status, statusText } = response;
      const statusLine = `${status} ${statusText}`;
      if (status >= 400) throw new Error(statusLine);
      if (status < 300 || status === SEE_OTHER || ok?.test(statusLine)) return;
      const target = redirectTarget(response)?.replace(new RegExp(`(?<=/)${number}(?=/|$)`), '{n}');
      throw new RedirectError(target === undefined ? statusLine : `${statusLine} to ${target}`);
    },
  };
}

/**
 * A proxy would become part of the measurement, so writes use one only if the user has switched on the proxy
 * support of Node.js.
 */
function wantsWritesThroughProxy(): boolean {
  const { NODE_USE_ENV_PROXY, NODE_OPTIONS = '' } = process.env;
  const nodeFlags = [...process.execArgv, ...NODE_OPTIONS.split(/\s+/)];
  return NODE_USE_ENV_PROXY === '1' || nodeFlags.includes('--use-env-proxy');
}

/**
 * Returns the URL to which a response redirects, without credentials and query string, which can contain
 * secrets.
 */
function redirectTarget({ location }: HttpResponse): string | undefined {
  return location && `${location.protocol}//${location.host}${location.pathname}`;
}
