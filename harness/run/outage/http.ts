import { formatBasicAuthHeader, type ParsedAddress } from '../../base/secrets/address.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { WRITE_INTERVAL_MS } from '../cluster/write-loop.ts';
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
 * 303.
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
      fix: "name one host, as in --write 'POST https://shop.example/orders/{n}'",
    });
  const headers = login && { authorization: formatBasicAuthHeader(login) };
  // URL parsing percent-encodes braces, so the `{n}` placeholder has to be restored.
  const address = url.href.replaceAll(/%7Bn%7D/gi, '{n}');
  return {
    pace: WRITE_INTERVAL_MS,
    atOnce: 200,
    async write(number, signal) {
      const response = await fetch(substituteWriteNumber(address, number), {
        method,
        signal,
        redirect: 'manual',
        ...(headers && { headers }),
      });
      await response.arrayBuffer();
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
 * Returns the URL to which a response redirects, without credentials and query string, which can contain
 * secrets.
 */
function redirectTarget({ headers, url }: Response): string | undefined {
  const location = headers.get('location');
  const target = location === null ? null : URL.parse(location, url);
  return target ? `${target.protocol}//${target.host}${target.pathname}` : undefined;
}
