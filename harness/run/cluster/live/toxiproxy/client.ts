import { Agent, request } from 'node:http';
import { Toxiproxy } from 'toxiproxy-node-client';
import { HostInterferenceError } from '../../host-interference.ts';
import { NetworkEngineDiedError } from '../network.ts';

/** A server that exceeds this timeout has hung, and Toxiproxy 2.12.0 never recovers from that. */
const CALL_TIMEOUT_MS = 15_000;
/**
 * The maximum length of an error response to quote. Toxiproxy's own messages are short, so a longer response
 * is probably a page from some other server.
 */
const MAX_REASON_CHARS = 200;
/**
 * How long an idle API connection stays open. Toxiproxy closes connections after an idle minute, so closing
 * them earlier ensures that no call is lost.
 */
const IDLE_TIMEOUT_MS = 30_000;

class ToxiproxyRefused extends Error {
  override readonly name = 'ToxiproxyRefused';
}

/** Toxiproxy could not open a proxy, because another program listens on its port. */
export class ProxyPortTakenError extends ToxiproxyRefused {}

/** Toxiproxy has no error codes, and passes on the text of the system call that failed. */
const PORT_TAKEN_REASON = 'address already in use';

/**
 * Sends all Toxiproxy API calls over a few keep-alive connections, with a timeout. By default,
 * toxiproxy-node-client waits forever, loses error messages and opens a socket for each concurrent call.
 */
export class ToxiproxyApiClient {
  readonly client: Toxiproxy;
  readonly #url: URL;
  readonly #agent = new Agent({ keepAlive: true, maxSockets: 16, timeout: IDLE_TIMEOUT_MS });

  constructor(url: string) {
    this.#url = new URL(url);
    this.client = new Toxiproxy(this.#url.origin);
    const call = (method: string) => async (path: string, body?: unknown) => {
      const text = await this.#call(method, new URL(path).pathname, body);
      return { data: text === '' ? undefined : (JSON.parse(text) as never) };
    };
    // The API type has private members, so a cast is needed.
    this.client.api = {
      get: call('GET'),
      post: call('POST'),
      delete: call('DELETE'),
    } as unknown as Toxiproxy['api'];
  }

  /**
   * Returns the server's version, or undefined if the server is not Toxiproxy. Rejects if there is no
   * response.
   */
  async version(): Promise<string | undefined> {
    try {
      const { version } = JSON.parse(await this.#call('GET', '/version')) as { version?: unknown };
      return typeof version === 'string' ? version : undefined;
    } catch (error) {
      if (error instanceof ToxiproxyRefused || error instanceof SyntaxError) return undefined;
      throw error;
    }
  }

  enable(proxy: string, enabled: boolean): Promise<string> {
    return this.#injectFault(`/proxies/${proxy}`, { enabled });
  }

  /** Updates a toxic. Once the promise resolves, the change applies to both existing and new connections. */
  update(proxy: string, toxic: string, change: { toxicity?: number; attributes?: object }): Promise<string> {
    return this.#injectFault(`/proxies/${proxy}/toxics/${toxic}`, change);
  }

  close(): void {
    this.#agent.destroy();
  }

  async #injectFault(path: string, body: unknown): Promise<string> {
    try {
      return await this.#call('PATCH', path, body);
    } catch (error) {
      // If the server still responds, only this trial is spoiled, and the run can continue.
      if (!(error instanceof NetworkEngineDiedError) || (await this.version()) === undefined) throw error;
      throw new HostInterferenceError(`a fault could not be injected: ${error.message}`);
    }
  }

  #call(method: string, path: string, body?: unknown): Promise<string> {
    const data = body === undefined ? undefined : JSON.stringify(body);
    return new Promise((resolve, reject) => {
      const outgoing = request(
        {
          method,
          path,
          host: this.#url.hostname,
          port: this.#url.port,
          agent: this.#agent,
          signal: AbortSignal.timeout(CALL_TIMEOUT_MS),
          ...(data && {
            headers: { 'content-type': 'application/json', 'content-length': Buffer.byteLength(data) },
          }),
        },
        (incoming) => {
          let text = '';
          incoming.setEncoding('utf8');
          incoming.on('data', (chunk: string) => {
            text += chunk;
          });
          incoming.on('error', reject);
          incoming.on('end', () => {
            const status = incoming.statusCode ?? 0;
            if (status < 300) resolve(text);
            else {
              const reason = text.trim().slice(0, MAX_REASON_CHARS);
              const Refusal = reason.includes(PORT_TAKEN_REASON) ? ProxyPortTakenError : ToxiproxyRefused;
              reject(new Refusal(`Toxiproxy ${method} ${path}: ${status} ${reason}`));
            }
          });
        },
      );
      outgoing.on('error', (error) => {
        const isTimeout = error.name === 'TimeoutError' || error.name === 'AbortError';
        const why = isTimeout ? `no response within ${CALL_TIMEOUT_MS} ms` : error.message;
        reject(new NetworkEngineDiedError(`Toxiproxy ${method} ${path}: ${why}`, { cause: error }));
      });
      outgoing.end(data);
    });
  }
}
