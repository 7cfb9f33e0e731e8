/**
 * Runs the relays of all links in a thread, so that scoring cannot delay their data, and calls their methods
 * from the main thread.
 */
import { Worker } from 'node:worker_threads';
import { getErrorMessage } from '../../../base/util/errors.ts';
import { NetworkEngineDiedError } from './network.ts';
import { PortTakenError } from './processes.ts';

type MethodOf<Relay, Name extends keyof Relay> = Extract<Relay[Name], (...values: never[]) => unknown>;

/** Calls a method of one link's relay. The first call must be `open`, and the last one `close`. */
export type CallRelay<Relay> = <Name extends keyof Relay & string>(
  method: Name,
  ...values: Parameters<MethodOf<Relay, Name>>
) => Promise<Awaited<ReturnType<MethodOf<Relay, Name>>>>;

export interface RelayCall {
  readonly id: number;
  readonly link: number;
  readonly method: string;
  readonly values: readonly unknown[];
}

export type RelayAnswer = { readonly id: number } & (
  | { readonly kind: 'returned'; readonly value: unknown }
  | { readonly kind: 'port-taken'; readonly port: number }
  | { readonly kind: 'threw'; readonly message: string }
);

export class RelayThread<Relay> {
  readonly #worker: Worker;
  readonly #pending = new Map<number, PromiseWithResolvers<unknown>>();
  #failure: Error | undefined;
  #callCount = 0;
  #linkCount = 0;

  /** @param script the path of a module that calls `serveRelays` */
  constructor(script: string) {
    this.#worker = new Worker(script);
    this.#worker.on('message', (answer: RelayAnswer) => this.#settle(answer));
    this.#worker.on('error', (error) => this.#fail(getErrorMessage(error)));
    this.#worker.on('exit', () => this.#fail('its thread has ended'));
  }

  addLink(): CallRelay<Relay> {
    const link = this.#linkCount++;
    return (method, ...values) => this.#call({ id: this.#callCount++, link, method, values }) as never;
  }

  async close(): Promise<void> {
    await this.#worker.terminate();
  }

  #call(call: RelayCall): Promise<unknown> {
    if (this.#failure) return Promise.reject(this.#failure);
    const answered = Promise.withResolvers<unknown>();
    this.#pending.set(call.id, answered);
    this.#worker.postMessage(call);
    return answered.promise;
  }

  #settle(answer: RelayAnswer): void {
    const answered = this.#pending.get(answer.id);
    this.#pending.delete(answer.id);
    if (answer.kind === 'returned') answered?.resolve(answer.value);
    else if (answer.kind === 'port-taken') answered?.reject(new PortTakenError(answer.port));
    else answered?.reject(new Error(`the relay around Toxiproxy failed: ${answer.message}`));
  }

  #fail(reason: string): void {
    this.#failure ??= new NetworkEngineDiedError(`the relay around Toxiproxy stopped: ${reason}`);
    for (const { reject } of this.#pending.values()) reject(this.#failure);
    this.#pending.clear();
  }
}
