/**
 * Messages within a page, with which schedulers such as React's run work as soon as possible. The channels of
 * Node.js would keep a virtual process from ever becoming idle.
 */
import type { EventTarget, GlobalWindow } from 'happy-dom';
import type { PageContext } from './context.ts';
import { defineEventHandlers } from './event-handlers.ts';
import type { MessagePorts } from './message-ports.ts';
import type { GlobalScope } from './scope.ts';

type OpenBroadcastChannels = Map<EventTarget & { readonly name: string }, GlobalScope>;

export function installWindowMessages({ window, scope }: PageContext, ports: MessagePorts): void {
  scope.define('postMessage', (message: unknown, target?: unknown, transfer?: unknown): void => {
    const { origin } = window.location;
    const posted = ports.copyMessage(message, transfer ?? target);
    const wanted: string = typeof target === 'string' ? target : (Object(target).targetOrigin ?? '/');
    if (wanted !== '*' && URL.parse(wanted, origin)?.origin !== origin) return;
    scope.post(() => scope.fire(window, Object.assign(posted(scope), { origin, source: globalThis })));
  });
}

/** Returns a function that gives `MessageChannel` and `BroadcastChannel` to the page or to a Worker. */
export function createChannelInstaller(
  window: GlobalWindow,
  ports: MessagePorts,
): (scope: GlobalScope) => void {
  const openChannels: OpenBroadcastChannels = new Map();
  return (scope) => {
    class MessageChannel {
      readonly #pair = ports.createPair(scope);
      readonly port1 = this.#pair.port1;
      readonly port2 = this.#pair.port2;
    }

    scope.define('MessageChannel', MessageChannel);
    installBroadcastChannel(window, scope, openChannels);
  };
}

/** Each page is the only tab of its browser, so a message reaches only this page and its Workers. */
function installBroadcastChannel(
  window: GlobalWindow,
  scope: GlobalScope,
  openChannels: OpenBroadcastChannels,
): void {
  class BroadcastChannel extends window.EventTarget {
    readonly name: string;
    readonly #stopFollowingScope = scope.onEnd(() => this.close());

    constructor(name: unknown) {
      super();
      this.name = String(name);
      openChannels.set(this, scope);
    }

    postMessage(message: unknown): void {
      if (scope.hasEnded) return;
      if (!openChannels.has(this)) {
        const problem = "Failed to execute 'postMessage' on 'BroadcastChannel': Channel is closed";
        throw new DOMException(problem, 'InvalidStateError');
      }
      for (const [receiver, receiverScope] of openChannels) {
        if (receiver === this || receiver.name !== this.name) continue;
        const init = { data: structuredClone(message), origin: window.location.origin };
        receiverScope.post(() => {
          if (openChannels.has(receiver))
            receiverScope.fire(receiver, new window.MessageEvent('message', init));
        });
      }
    }

    close(): void {
      openChannels.delete(this);
      this.#stopFollowingScope();
    }
  }

  defineEventHandlers(BroadcastChannel.prototype, ['message', 'messageerror']);
  scope.define('BroadcastChannel', BroadcastChannel);
}
