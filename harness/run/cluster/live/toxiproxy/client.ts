import { Agent, request } from 'node:http';
import { Toxiproxy } from 'toxiproxy-node-client';
import { FlatlineError } from '../../../../base/util/errors.ts';
import { EngineDied } from '../network.ts';

/** A fault that begins later than this is not the fault of the scenario. */
const FAULT_DEADLINE_MS = 2000;
/** Before and after a trial nobody measures, and the machine may be busy. After this time, the server hangs: Toxiproxy 2.12.0 never recovers from that. */
const DEADLINE_MS = 15_000;
/** Toxiproxy’s error messages are short; anything longer is the page of another server. */
const REASON_LENGTH = 200;
/** Toxiproxy closes connections after a minute without calls. We close them earlier, so that no call is lost. */
const IDLE_MS = 30_000;

class ToxiproxyRefused extends Error {
  override readonly name = 'ToxiproxyRefused';
}

/**
 * Sends all calls to Toxiproxy over a few open connections, with a deadline. By itself, toxiproxy-node-client waits
 * for ever, loses error messages and opens a socket for each parallel call.
 */
export class ToxiproxyControl {
  readonly client: Toxiproxy;
  readonly #url: URL;
  readonly #agent = new Agent({ keepAlive: true, maxSockets: 16, timeout: IDLE_MS });

  constructor(url: string) {
    this.#url = new URL(url);
    this.client = new Toxiproxy(this.#url.origin);
    const call = (method: string) => async (path: string, body?: unknown) => {
      const text = await this.#call(method, new URL(path).pathname, body);
      return { data: text === '' ? undefined : (JSON.parse(text) as never) };
    };
    // the type has private members, so a cast is needed
    this.client.api = {
      get: call('GET'),
      post: call('POST'),
      delete: call('DELETE'),
    } as unknown as Toxiproxy['api'];
  }

  /** The version of the server; undefined if it is not Toxiproxy. Rejects if nothing answers. */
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
    return this.#call('PATCH', `/proxies/${proxy}`, { enabled });
  }

  /** Applies to all connections, old and new, once this resolves. */
  update(proxy: string, toxic: string, change: { toxicity?: number; attributes?: object }): Promise<string> {
    return this.#call('PATCH', `/proxies/${proxy}/toxics/${toxic}`, change);
  }

  close(): void {
    this.#agent.destroy();
  }

  async #call(method: string, path: string, body?: unknown): Promise<string> {
    if (method !== 'PATCH') return this.#send(method, path, body, DEADLINE_MS);
    try {
      return await this.#send(method, path, body, FAULT_DEADLINE_MS);
    } catch (error) {
      // if it still answers, only this trial is lost
      if (!(error instanceof EngineDied) || (await this.version()) === undefined) throw error;
      const fix = 'run fewer trials at once with --jobs 1, or use --simulate';
      throw new FlatlineError('invalid-run', `a fault was injected too late: ${error.message}`, {
        fix,
        cause: error,
      });
    }
  }

  #send(method: string, path: string, body: unknown, deadline: number): Promise<string> {
    const data = body === undefined ? undefined : JSON.stringify(body);
    return new Promise((resolve, reject) => {
      const outgoing = request(
        {
          method,
          path,
          host: this.#url.hostname,
          port: this.#url.port,
          agent: this.#agent,
          signal: AbortSignal.timeout(deadline),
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
              const reason = text.trim().slice(0, REASON_LENGTH);
              reject(new ToxiproxyRefused(`Toxiproxy ${method} ${path}: ${status} ${reason}`));
            }
          });
        },
      );
      outgoing.on('error', (error) => {
        const slow = error.name === 'TimeoutError' || error.name === 'AbortError';
        const why = slow ? `no response within ${deadline} ms` : error.message;
        reject(new EngineDied(`Toxiproxy ${method} ${path}: ${why}`, { cause: error }));
      });
      outgoing.end(data);
    });
  }
}
