import { setGlobalProxyFromEnv } from 'node:http';
import { createSecretRedactor } from '../secrets/hide.ts';
import { getErrorMessage } from '../util/errors.ts';
import { describeProxyUse, findProxy, toAgentEnvironment } from './proxy.ts';

/** Requests a file through the proxy of the environment. Rejects with the cause, also if the status is not 2xx. */
export async function openDownload(address: string, signal: AbortSignal): Promise<Response> {
  const proxy = findProxy(new URL(address));
  const restoreProxy = setGlobalProxyFromEnv(proxy ? toAgentEnvironment(proxy) : {});
  try {
    const response = await fetch(address, { signal });
    if (response.ok) return response;
    await response.body?.cancel();
    throw new Error(`HTTP ${response.status}`);
  } catch (error) {
    const reason = createSecretRedactor(proxy ? [proxy.address] : [])(getErrorMessage(findRootCause(error)));
    throw new Error(`${address}: ${reason}${proxy ? ` (${describeProxyUse(proxy)})` : ''}`);
  } finally {
    restoreProxy();
  }
}

/** `fetch` reports every network error as "fetch failed". */
function findRootCause(error: unknown): unknown {
  return error instanceof Error && error.cause ? findRootCause(error.cause) : error;
}
