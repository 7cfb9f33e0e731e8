/** Properties such as `onmessage`, for the event targets that flatline adds to the DOM. */
import type { Event, EventTarget } from 'happy-dom';

/** Adds `on<type>` to a class. As the standard demands, a handler keeps its place until it is unset. */
export function defineEventHandlers(prototype: EventTarget, types: readonly string[]): void {
  const { addEventListener, removeEventListener } = prototype;
  for (const type of types) {
    const handlers = new WeakMap<EventTarget, (event: Event) => unknown>();
    const callHandler = function (this: EventTarget, event: Event): void {
      if (handlers.get(this)?.call(this, event) === false) event.preventDefault();
    };
    Object.defineProperty(prototype, `on${type}`, {
      configurable: true,
      enumerable: true,
      get(this: EventTarget): unknown {
        return handlers.get(this) ?? null;
      },
      set(this: EventTarget, handler: unknown) {
        if (typeof handler === 'function') {
          handlers.set(this, handler as (event: Event) => unknown);
          addEventListener.call(this, type, callHandler);
        } else if (handlers.delete(this)) removeEventListener.call(this, type, callHandler);
      },
    });
  }
}

/** Adds constants such as `OPEN` to a class and its instances. Each value is its position in `names`. */
export function defineReadyStates(holder: { readonly prototype: object }, names: readonly string[]): void {
  for (const target of [holder, holder.prototype])
    for (const [value, name] of names.entries())
      Object.defineProperty(target, name, { enumerable: true, value });
}
