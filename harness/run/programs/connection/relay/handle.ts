/** Starts the thread of the relays, and calls their methods from the main thread. */
import { Worker } from 'node:worker_threads';
import { getErrorMessage } from '../../../../base/util/errors.ts';
import { childProcessScriptPath } from '../../../../base/util/host.ts';
import type { HeartbeatDelayLine } from '../../../cluster/live/delay-line.ts';
import { NetworkEngineDiedError } from '../../../cluster/live/network.ts';
import { PortTakenError } from '../../../cluster/live/processes.ts';
import type { LinkRelay } from './link-relay.ts';

/** What the thread can run for a link: the relays of a connection system, or a delay line for heartbeats. */
export interface RelaysByKind {
  readonly connection: LinkRelay;
  readonly heartbeats: HeartbeatDelayLine;
}

type MethodOf<Relay, Name extends keyof Relay> = Extract<Relay[Name], (...values: never[]) => unknown>;

/** Calls a method of one link's relay. The first call must be `open`, and the last one `close`. */
export type CallRelay<Relay> = <Name extends keyof Relay & string>(
  method: Name,
  ...values: Parameters<MethodOf<Relay, Name>>
) => Promise<Awaited<ReturnType<MethodOf<Relay, Name>>>>;

export interface RelayCall {
  readonly id: number;
  readonly link: number;
  readonly kind: keyof RelaysByKind;
  readonly method: string;
  readonly values: readonly unknown[];
}

export type RelayAnswer = { readonly id: number } & (
  | { readonly kind: 'returned'; readonly value: unknown }
  | { readonly kind: 'port-taken'; readonly port: number }
  | { readonly kind: 'threw'; readonly message: string }
);

export class RelayThread {
  readonly #worker = new Worker(childProcessScriptPath('thread', import.meta.url));
  readonly #pending = new Map<number, PromiseWithResolvers<unknown>>();
  #failure: Error | undefined;
  #callCount = 0;
  #linkCount = 0;

  constructor() {
    this.#worker.on('message', (answer: RelayAnswer) => this.#settle(answer));
    this.#worker.on('error', (error) => this.#fail(getErrorMessage(error)));
    this.#worker.on('exit', () => this.#fail('its thread has ended'));
  }

  addLink<Kind extends keyof RelaysByKind>(kind: Kind): CallRelay<RelaysByKind[Kind]> {
    const link = this.#linkCount++;
    return (method, ...values) => this.#call({ id: this.#callCount++, link, kind, method, values }) as never;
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
