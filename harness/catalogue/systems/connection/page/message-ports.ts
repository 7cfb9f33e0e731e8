/** The `MessagePort` of a page and its Workers, and the copying of messages, which may transfer ports. */
import type { Event, EventTarget, GlobalWindow } from 'happy-dom';
import { defineEventHandlers } from './event-handlers.ts';
import { definePageGlobal } from './globals.ts';
import type { GlobalScope } from './scope.ts';

/** A copied message, which becomes an event in the scope that receives it. */
export type PostedMessage = (receiver: GlobalScope) => Event;

/** One end of a channel. A transfer gives it a new port. */
interface ChannelEnd {
  readonly queue: PostedMessage[];
  other: ChannelEnd | undefined;
}

interface PortState {
  readonly end: ChannelEnd;
  readonly scope: GlobalScope;
}

export class MessagePorts {
  readonly #window: GlobalWindow;
  readonly #portClass: new () => EventTarget;
  /** A port that was closed or transferred has no state. */
  readonly #states = new WeakMap<EventTarget, PortState>();
  readonly #startedPorts = new WeakMap<ChannelEnd, EventTarget>();

  constructor(window: GlobalWindow) {
    this.#window = window;
    this.#portClass = MessagePorts.#createPortClass(this);
    definePageGlobal('MessagePort', this.#portClass);
  }

  static #createPortClass(ports: MessagePorts): new () => EventTarget {
    class MessagePort extends ports.#window.EventTarget {
      postMessage(message: unknown, transfer?: unknown): void {
        const posted = ports.copyMessage(message, transfer);
        const receiver = ports.#states.get(this)?.end.other;
        if (!receiver) return;
        receiver.queue.push(posted);
        ports.#deliverSoon(receiver);
      }

      start(): void {
        const end = ports.#states.get(this)?.end;
        if (!end || ports.#startedPorts.has(end)) return;
        ports.#startedPorts.set(end, this);
        for (let count = 0; count < end.queue.length; count++) ports.#deliverSoon(end);
      }

      close(): void {
        const { other } = ports.#detach(this);
        if (other) other.other = undefined;
      }
    }

    defineEventHandlers(MessagePort.prototype, ['message', 'messageerror']);
    const { set } = Object.getOwnPropertyDescriptor(MessagePort.prototype, 'onmessage')!;
    Object.defineProperty(MessagePort.prototype, 'onmessage', {
      set(this: MessagePort, handler: unknown) {
        set!.call(this, handler);
        this.start();
      },
    });
    return MessagePort;
  }

  createPair(scope: GlobalScope): { port1: EventTarget; port2: EventTarget } {
    const first: ChannelEnd = { queue: [], other: undefined };
    first.other = { queue: [], other: first };
    return { port1: this.#attach(first, scope), port2: this.#attach(first.other, scope) };
  }

  /** @param transfer a list, or options with the list as `transfer` */
  copyMessage(message: unknown, transfer?: unknown): PostedMessage {
    const listed: unknown[] = Array.isArray(transfer) ? transfer : (Object(transfer).transfer ?? []);
    const sentPorts = listed.filter((item) => item instanceof this.#portClass);
    const buffers = listed.filter((item) => item instanceof ArrayBuffer);
    // Each port becomes one plain object, which marks its places in the copy.
    const copy = structuredClone({ data: message, ports: sentPorts }, { transfer: buffers });
    const ends = sentPorts.map((port) => this.#detach(port));
    return (receiver) => {
      if (ends.length > 0)
        replaceValues(
          copy,
          new Map(ends.map((end, index) => [copy.ports[index], this.#attach(end, receiver)])),
        );
      return new this.#window.MessageEvent('message', copy as never);
    };
  }

  #attach(end: ChannelEnd, scope: GlobalScope): EventTarget {
    const port = new this.#portClass();
    this.#states.set(port, { end, scope });
    return port;
  }

  #detach(port: EventTarget): ChannelEnd {
    const end = this.#states.get(port)?.end ?? { queue: [], other: undefined };
    this.#states.delete(port);
    this.#startedPorts.delete(end);
    return end;
  }

  #deliverSoon(end: ChannelEnd): void {
    const port = this.#startedPorts.get(end);
    if (!port) return;
    const { scope } = this.#states.get(port)!;
    scope.post(() => {
      if (this.#states.has(port)) scope.fire(port, end.queue.shift()!(scope));
    });
  }
}

/** Replaces values in nested objects and arrays, which may have cycles. */
function replaceValues(root: object, replacements: ReadonlyMap<unknown, unknown>): void {
  const holders = new Set([root]);
  for (const holder of holders) {
    for (const [key, value] of Object.entries(holder)) {
      if (replacements.has(value)) Reflect.set(holder, key, replacements.get(value));
      else if (typeof value === 'object' && value !== null && !ArrayBuffer.isView(value)) holders.add(value);
    }
  }
}
