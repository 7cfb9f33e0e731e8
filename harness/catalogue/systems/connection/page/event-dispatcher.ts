/** Keeps listeners and dispatches events as Chromium does, in place of the methods of happy-dom. */
import type { Event, EventTarget, GlobalWindow } from 'happy-dom';
import type { DomLibrary } from './dom-library.ts';

const PHASES = { none: 0, capturing: 1, atTarget: 2, bubbling: 3 } as const;

export type ErrorReporter = (thrown: unknown) => void;
type Callback = ((event: Event) => unknown) | { handleEvent(event: Event): unknown };

/** Which listeners of a target are called: `atTarget` means those with and without `capture`. */
type Pass = 'capturing' | 'bubbling' | 'atTarget';
type Stop = readonly [EventTarget, Pass];

interface ListenerOptions {
  readonly capture?: unknown;
  readonly once?: unknown;
  readonly passive?: unknown;
  readonly signal?: AbortSignal;
}

interface Listener {
  readonly callback: Callback;
  /** Counts up in the order in which listeners are added. */
  readonly order: number;
  readonly isOnce: boolean;
  readonly isPassive: boolean;
  readonly signal: AbortSignal | undefined;
  isRemoved: boolean;
  remove(): void;
}

/** The listeners of one target and phase, by the type of event. Each map is in the order of arrival. */
type ListenerTable = Map<string, Map<Callback, Listener>>;

export class EventDispatcher {
  readonly window: GlobalWindow;
  readonly #symbols: DomLibrary['PropertySymbol'];
  #addedListeners = 0;
  /** The click that an element is acting on, which must not reach its listeners again. */
  #activatingClick: Event | undefined;

  /** @param createWindow is called once the methods are replaced, because a window binds them */
  constructor(library: DomLibrary, createWindow: (library: DomLibrary) => GlobalWindow) {
    this.#symbols = library.PropertySymbol;
    EventDispatcher.#replaceMethods(library.EventTarget.prototype, this);
    this.window = createWindow(library);
    // The window has a subclass, of which no node is an instance.
    Reflect.set(this.window, 'EventTarget', library.EventTarget);
    Reflect.set(this.window.Event.prototype, 'isTrusted', false);
  }

  static #replaceMethods(prototype: EventTarget, dispatcher: EventDispatcher): void {
    Object.assign(prototype, {
      addEventListener(type: unknown, callback: Callback | null, options?: unknown): void {
        if (callback) dispatcher.#add(dispatcher.#toTarget(this), String(type), callback, toOptions(options));
      },
      removeEventListener(type: unknown, callback: Callback, options?: unknown): void {
        const table = dispatcher.#getTable(dispatcher.#toTarget(this), Boolean(toOptions(options).capture));
        table.get(String(type))?.get(callback)?.remove();
      },
      dispatchEvent(event: Event): boolean {
        return dispatcher.#dispatchAtOnce(dispatcher.#toTarget(this), event);
      },
    });
  }

  /** Lets listeners see a global object in place of the target that holds its listeners. */
  setGlobalObject(target: EventTarget, globalObject: object): void {
    Reflect.set(target, this.#symbols.proxy, globalObject);
  }

  /** Pauses after each listener, which is where promises settle if the browser itself fires the event. */
  *dispatchInSteps(target: EventTarget, event: Event, report: ErrorReporter): Generator<void> {
    const symbols = this.#symbols;
    event[symbols.dispatching] = true;
    // The window's `load` arrives with a phase, and with the document as its target.
    if (event[symbols.eventPhase] === PHASES.none) event[symbols.target] = this.#toVisible(target);
    for (const [current, pass] of this.#listStops(target, event)) {
      if (event[symbols.propagationStopped] || event[symbols.immediatePropagationStopped]) break;
      event[symbols.eventPhase] = current === target ? PHASES.atTarget : PHASES[pass];
      event[symbols.currentTarget] = this.#toVisible(current);
      yield* this.#callListeners(current, event, pass, report);
    }
    event[symbols.eventPhase] = PHASES.none;
    event[symbols.currentTarget] = null;
    event[symbols.dispatching] = false;
    event[symbols.propagationStopped] = false;
    event[symbols.immediatePropagationStopped] = false;
  }

  /** Unlike the standard, Chromium ignores `capture` for the order of listeners unless the target is a node. */
  #listStops(target: EventTarget, event: Event): Stop[] {
    if (!(this.#symbols.nodeType in target)) return [[target, 'atTarget']];
    const path = [target, ...event.composedPath().slice(1)];
    return [
      ...path.toReversed().map((current): Stop => [current, 'capturing']),
      ...(event.bubbles ? path : [target]).map((current): Stop => [current, 'bubbling']),
    ];
  }

  #listListeners(target: EventTarget, type: string, pass: Pass): Listener[] {
    const capturing = pass === 'bubbling' ? undefined : this.#getTable(target, true).get(type);
    const bubbling = pass === 'capturing' ? undefined : this.#getTable(target, false).get(type);
    const listeners = bubbling ? [...bubbling.values()] : [];
    return capturing ? [...capturing.values(), ...listeners].sort((a, b) => a.order - b.order) : listeners;
  }

  #dispatchAtOnce(target: EventTarget, event: Event): boolean {
    const failure = "Failed to execute 'dispatchEvent' on 'EventTarget'";
    if (!(event instanceof this.window.Event))
      throw new TypeError(`${failure}: parameter 1 is not of type 'Event'.`);
    if (event === this.#activatingClick) return !event.defaultPrevented;
    if (event[this.#symbols.dispatching])
      throw new DOMException(`${failure}: The event is already being dispatched.`, 'InvalidStateError');
    const report: ErrorReporter = (thrown) => this.window[this.#symbols.dispatchError](thrown as Error);
    Array.from(this.dispatchInSteps(target, event, report));
    return !event.defaultPrevented;
  }

  *#callListeners(target: EventTarget, event: Event, pass: Pass, report: ErrorReporter): Generator<void> {
    const symbols = this.#symbols;
    const type = String(event[symbols.type]);
    for (const listener of this.#listListeners(target, type, pass)) {
      // The page's own listeners of `abort` may run before the one that removes this listener.
      if (listener.isRemoved || listener.signal?.aborted) continue;
      if (listener.isOnce) listener.remove();
      event[symbols.isInPassiveEventListener] = listener.isPassive;
      this.#call(listener.callback, event, report);
      event[symbols.isInPassiveEventListener] = false;
      yield;
      if (event[symbols.immediatePropagationStopped]) return;
    }
    if (pass === 'capturing') return;
    const handlers = Reflect.get(target, symbols.propertyEventListeners) as Map<string, Callback> | undefined;
    const handler = handlers?.get(`on${type}`);
    if (typeof handler === 'function') {
      if (this.#call(handler, event, report) === false) event.preventDefault();
      yield;
    }
    if (type === 'click' && symbols.nodeType in target) this.#activate(target, event);
  }

  #call(callback: Callback, event: Event, report: ErrorReporter): unknown {
    try {
      if (typeof callback !== 'function') return callback.handleEvent(event);
      return callback.call(event[this.#symbols.currentTarget], event);
    } catch (thrown) {
      report(thrown);
      return undefined;
    }
  }

  /** The labels and links of happy-dom act on a passing click in their own `dispatchEvent`. */
  #activate(element: EventTarget, click: Event): void {
    this.#activatingClick = click;
    element.dispatchEvent(click);
    this.#activatingClick = undefined;
  }

  #add(target: EventTarget, type: string, callback: Callback, options: ListenerOptions): void {
    const { capture, once, passive, signal } = options;
    const table = this.#getTable(target, Boolean(capture));
    const listeners = table.get(type) ?? new Map<Callback, Listener>();
    if (signal?.aborted || listeners.has(callback)) return;
    const listener: Listener = {
      callback,
      order: this.#addedListeners++,
      isOnce: Boolean(once),
      isPassive: Boolean(passive),
      signal,
      isRemoved: false,
      remove(): void {
        listener.isRemoved = true;
        listeners.delete(callback);
        if (listeners.size === 0) table.delete(type);
        signal?.removeEventListener('abort', listener.remove);
      },
    };
    table.set(type, listeners.set(callback, listener));
    signal?.addEventListener('abort', listener.remove);
  }

  /** Uses the two maps that happy-dom creates for each target. */
  #getTable(target: EventTarget, isCapturing: boolean): ListenerTable {
    return target[this.#symbols.listeners][
      isCapturing ? 'capturing' : 'bubbling'
    ] as unknown as ListenerTable;
  }

  #toTarget(receiver: unknown): EventTarget {
    if ((receiver ?? globalThis) === globalThis) return this.window;
    if (!(receiver as EventTarget)[this.#symbols.listeners]) throw new TypeError('Illegal invocation');
    return receiver as EventTarget;
  }

  #toVisible(target: EventTarget): EventTarget {
    return (Reflect.get(target, this.#symbols.proxy) as EventTarget | undefined) ?? target;
  }
}

function toOptions(options: unknown): ListenerOptions {
  return typeof options === 'object' && options !== null ? options : { capture: options };
}
