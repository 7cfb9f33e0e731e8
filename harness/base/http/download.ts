import { getErrorMessage } from '../util/errors.ts';
import { describeProxyUse, findProxy } from './proxy.ts';
import { type HttpResponse, sendHttpRequest } from './request.ts';

/** The limit of the Fetch standard. */
const MAX_REDIRECTS = 20;

/**
 * Requests a file through the proxy of the environment, follows redirects, and returns the file's stream.
 * Rejects with the cause if the request fails, or if the status is not 2xx.
 */
export async function openDownload(address: string, signal: AbortSignal): Promise<HttpResponse['body']> {
  let url = new URL(address);
  for (let redirects = 0; redirects <= MAX_REDIRECTS; redirects++) {
    const proxy = findProxy(url);
    const failure = (reason: string): Error =>
      new Error(`${address}: ${reason}${proxy ? ` (${describeProxyUse(proxy)})` : ''}`);
    const { status, location, body } = await sendHttpRequest(url, { signal, proxy }).catch(
      (error: unknown) => {
        throw failure(getErrorMessage(error));
      },
    );
    if (status < 300) return body;
    body.destroy();
    if (!location) throw failure(`HTTP ${status}`);
    url = location;
  }
  throw new Error(`${address}: more than ${MAX_REDIRECTS} redirects`);
}
