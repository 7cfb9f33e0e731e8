/**
 * Shares running name lookups between connections. Node.js caches no names and, by default, runs only two
 * `getaddrinfo` calls at once, so 50 new connections a second queue up behind a name server that takes more
 * than 40 ms.
 */
import { type LookupAddress, type LookupOptions, lookup } from 'node:dns';

type LookupCallback = (
  error: NodeJS.ErrnoException | null,
  address: string | LookupAddress[],
  family?: number,
) => void;

/** The `lookup` option of `net.connect`, `tls.connect` and `http.request`. */
export type NameLookup = (hostname: string, options: LookupOptions, callback: LookupCallback) => void;

/**
 * Returns a lookup that keeps at most one request running for each name and set of options. Answers are not
 * cached, because a failover may move a name to another address.
 */
export function shareLookups(lookUpName: NameLookup): NameLookup {
  const waitingByRequest = new Map<string, LookupCallback[]>();
  return (hostname, options, callback) => {
    const request = JSON.stringify([hostname, options]);
    const waiting = waitingByRequest.get(request);
    if (waiting) {
      waiting.push(callback);
      return;
    }
    const callbacks = [callback];
    // The request is registered after this call, which throws if its arguments are invalid.
    lookUpName(hostname, options, (...answer) => {
      waitingByRequest.delete(request);
      for (const answerTo of callbacks) answerTo(...answer);
    });
    waitingByRequest.set(request, callbacks);
  };
}

/**
 * The lookup for every connection that a writer opens.
 * @example connect({ host, port, lookup: sharedLookup })
 */
export const sharedLookup: NameLookup = shareLookups(lookup);
