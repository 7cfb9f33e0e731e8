/** flatline's own process imports the definition of a system, and calls its functions to plan and score a run. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { createUnmanagedTemporaryFolder } from '../../../base/util/temporary.ts';
import { wrapMethodForGood } from '../../../base/util/wrap-method.ts';
import { installFileRedirection } from './install.ts';
import { FileOverlay } from './overlay.ts';

type AnyFunction = (this: unknown, ...args: unknown[]) => unknown;

/** The methods of `process` that add a listener, each with the one that does so for more than one event. */
const LISTENER_METHODS = {
  on: 'on',
  addListener: 'on',
  once: 'on',
  prependListener: 'prependListener',
  prependOnceListener: 'prependListener',
};

const overlays = new AsyncLocalStorage<FileOverlay | undefined>();
/** The overlay lasts until the process exits, like the modules that have written to it. */
let overlay: FileOverlay | undefined;

/** Runs code of a definition. Neither that code nor its callbacks change a real file. */
export function containDefinitionCode<Value>(work: () => Value): Value {
  if (!overlay) {
    overlay = new FileOverlay(createUnmanagedTemporaryFolder);
    installFileRedirection({
      findOverlay: () => overlays.getStore(),
      refuse(what) {
        throw new Error(`it uses ${what}, which only a live run allows`);
      },
      now: Date.now,
    });
    containListeners();
    containExit(overlay);
  }
  return overlays.run(overlay, work);
}

/** Returns a copy of a definition whose functions, at any depth, are contained. */
export function containFunctions<Value>(value: Value): Value {
  if (typeof value === 'function')
    return new Proxy(value as AnyFunction, {
      apply: (work, self, args) => containDefinitionCode(() => Reflect.apply(work, self, args)),
    }) as Value;
  if (Array.isArray(value)) return value.map(containFunctions) as Value;
  if (!value || Object.getPrototypeOf(value) !== Object.prototype) return value;
  const members = Object.entries(value).map(([key, member]) => [key, containFunctions(member)]);
  return { ...value, ...Object.fromEntries(members) };
}

/** Node.js calls the listeners of `process` outside the context in which they were added. */
function containListeners(): void {
  for (const [name, lastingName] of Object.entries(LISTENER_METHODS)) {
    const add = Reflect.get(process, name) as AnyFunction;
    Reflect.set(process, name, (event: string, listener: AnyFunction) => {
      if (!overlays.getStore()) return add.call(process, event, listener);
      const contained = (...args: unknown[]): void => {
        if (/once/i.test(name)) process.off(event, contained);
        containDefinitionCode(() => listener.apply(process, args));
      };
      // `off()` finds a wrapper by its `listener`.
      Object.assign(contained, { listener });
      return overlays.run(undefined, () => Reflect.get(process, lastingName).call(process, event, contained));
    });
  }
}

/**
 * The package signal-exit replaces `process.emit` instead of listening, and runs its hooks after all listeners.
 * The mirror is therefore deleted when the outermost call has ended.
 */
function containExit(closing: FileOverlay): void {
  let exitDepth = 0;
  const bind = (emit: AnyFunction, context: FileOverlay | undefined): AnyFunction => {
    return (event, ...args) => {
      if (event !== 'exit') return emit.call(process, event, ...args);
      exitDepth++;
      try {
        return overlays.run(context, () => emit.call(process, event, ...args));
      } finally {
        if (--exitDepth === 0) overlays.run(undefined, () => closing.close());
      }
    };
  };
  overlays.run(undefined, () =>
    wrapMethodForGood(process, 'emit', (emit) => bind(emit, overlays.getStore())),
  );
}
