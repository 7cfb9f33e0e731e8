import { type Address, basicAuthorization } from '../../base/secrets/address.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { PACE } from '../cluster/write-loop.ts';
import { numbered, type RunningWriter } from './writer.ts';

/** The only redirect that answers a request which was carried out. Others usually come from an ingress, which stays up. */
const SEE_OTHER = 303;

export class RedirectError extends Error {}

/**
 * A write is stored if its status is 2xx or 303.
 * @param ok accepts other redirects whose status line it matches, such as `302 Found`
 */
export function httpWriter(method: string, { login, withoutLogin }: Address, ok?: RegExp): RunningWriter {
  const url = URL.parse(withoutLogin);
  if (!url)
    throw new FlatlineError('invalid-value', 'this is not a valid HTTP address', {
      where: 'flag --write',
      fix: "name one host, as in --write 'POST https://shop.example/orders/{n}'",
    });
  const headers = login && { authorization: basicAuthorization(login) };
  // URL encodes braces
  const address = url.href.replaceAll(/%7Bn%7D/gi, '{n}');
  return {
    pace: PACE,
    atOnce: 200,
    async write(number, signal) {
      const answer = await fetch(numbered(address, number), {
        method,
        signal,
        redirect: 'manual',
        ...(headers && { headers }),
      });
      await answer.arrayBuffer();
      const { status, statusText } = answer;
      const statusLine = `${status} ${statusText}`;
      if (status >= 400) throw new Error(statusLine);
      if (status < 300 || status === SEE_OTHER || ok?.test(statusLine)) return;
      const target = redirectTarget(answer)?.replace(new RegExp(`(?<=/)${number}(?=/|$)`), '{n}');
      throw new RedirectError(target === undefined ? statusLine : `${statusLine} to ${target}`);
    },
  };
}

/** Without login and query, which can contain secrets. */
function redirectTarget({ headers, url }: Response): string | undefined {
  const location = headers.get('location');
  const target = location === null ? null : URL.parse(location, url);
  return target ? `${target.protocol}//${target.host}${target.pathname}` : undefined;
}
