/**
 * Lets a probe see every timer, including those of `node:timers/promises` and `socket.setTimeout()`. It
 * watches the fields that Node.js assigns on its timer objects. `async_hooks` would slow down every promise,
 * and reports neither a refresh nor the moment of a clear.
 */
import type { Ms } from '../../../base/model/cluster.ts';
import { type GatedTimer, TIMER_GATE } from '../../../base/programs/timer-gate.ts';
import type { ProgramProbe } from './program-probe.ts';

type Callback = (...values: unknown[]) => unknown;

interface WatchedTimer {
  readonly probe: ProgramProbe;
  readonly timer: number;
  readonly repeats: boolean;
  isPending: boolean;
}

const CALLBACK = Symbol('callback');
const IS_DESTROYED = Symbol('isDestroyed');
const WATCHED = Symbol('watched');

/** The fields of Node's class `Timeout`, and the values behind the accessors that replace two of them. */
interface NodeTimeout extends GatedTimer {
  /** The delay, or -1 after a clear. */
  readonly _idleTimeout: Ms;
  readonly _repeat: Ms | null;
  [CALLBACK]?: Callback | null;
  [IS_DESTROYED]?: boolean;
  [WATCHED]?: WatchedTimer | undefined;
}

/** Node.js warns of an overflow just before it creates the timer. */
let overflowedDelay: Ms | undefined;

/**
 * @param getProbe returns the probe of the process that is running, if it has one
 * @returns false if this version of Node.js keeps its timers in another way
 */
export function installTimerHooks(getProbe: () => ProgramProbe | undefined): boolean {
  const sample = setTimeout(() => undefined);
  const immediate = setImmediate(() => undefined);
  clearTimeout(sample);
  clearImmediate(immediate);
  const prototype = Object.getPrototypeOf(sample) as NodeJS.Timeout;
  watchCreationAndClearing(prototype, getProbe);
  watchFiring(prototype, getProbe);
  watchRefreshing(prototype);
  watchReferencing(prototype);
  watchOverflows();
  carryTriggerIntoImmediates(Object.getPrototypeOf(immediate) as object, getProbe);

  const hooked = setTimeout(() => undefined);
  clearTimeout(hooked);
  return IS_DESTROYED in hooked && CALLBACK in hooked;
}

function setPending(watched: WatchedTimer, isPending: boolean): void {
  const change = Number(isPending) - Number(watched.isPending);
  watched.probe.pendingTimers += change;
  if (watched.repeats) watched.probe.pendingIntervals += change;
  watched.isPending = isPending;
}

/** The constructor assigns `_destroyed` last. It becomes true when the timer is cleared, or has fired. */
function watchCreationAndClearing(prototype: object, getProbe: () => ProgramProbe | undefined): void {
  Object.defineProperty(prototype, '_destroyed', {
    get(this: NodeTimeout) {
      return this[IS_DESTROYED];
    },
    set(this: NodeTimeout, isDestroyed: boolean) {
      const isNew = this[IS_DESTROYED] === undefined;
      this[IS_DESTROYED] = isDestroyed;
      if (isNew) this[WATCHED] = watchNewTimer(this, getProbe());
      const watched = this[WATCHED];
      if (!isDestroyed || !watched?.isPending) return;
      setPending(watched, false);
      watched.probe.recordCall({ kind: 'timer-cleared', timer: watched.timer });
    },
  });
}

function watchNewTimer(timeout: NodeTimeout, probe: ProgramProbe | undefined): WatchedTimer | undefined {
  const timer = probe?.recordNewTimer({
    delay: timeout._idleTimeout,
    repeats: timeout._repeat !== null,
    ...(overflowedDelay !== undefined && { overflowedDelay }),
  });
  overflowedDelay = undefined;
  if (!probe || timer === undefined) return undefined;
  const watched = { probe, timer, repeats: timeout._repeat !== null, isPending: false };
  setPending(watched, true);
  return watched;
}

function watchFiring(prototype: object, getProbe: () => ProgramProbe | undefined): void {
  function fire(this: NodeTimeout, ...values: unknown[]): unknown {
    if (this[TIMER_GATE]?.()) return undefined;
    const watched = this[WATCHED];
    getProbe()?.beginCallback(undefined);
    if (watched) {
      const { probe, timer } = watched;
      setPending(watched, this._repeat !== null);
      probe.record({ kind: 'timer-fired', timer });
      probe.beginCallback({ kind: 'timer', timer });
    }
    return Reflect.apply(this[CALLBACK]!, this, values);
  }
  Object.defineProperty(prototype, '_onTimeout', {
    get(this: NodeTimeout) {
      return this[CALLBACK] && fire;
    },
    set(this: NodeTimeout, callback: Callback | null) {
      this[CALLBACK] = callback;
    },
  });
}

function watchRefreshing(prototype: NodeJS.Timeout): void {
  const { refresh } = prototype;
  prototype.refresh = function (this: NodeJS.Timeout & NodeTimeout) {
    const watched = this[WATCHED];
    // Only its gate refreshes a gated timer, which the program has not asked for.
    if (watched && this._idleTimeout >= 0 && !this[TIMER_GATE]) {
      setPending(watched, true);
      watched.probe.recordCall({ kind: 'timer-refreshed', timer: watched.timer });
    }
    return refresh.call(this);
  };
}

function watchReferencing(prototype: NodeJS.Timeout): void {
  for (const method of ['ref', 'unref'] as const) {
    const original = prototype[method];
    const hasRef = method === 'ref';
    prototype[method] = function (this: NodeJS.Timeout & NodeTimeout) {
      const watched = this[WATCHED];
      if (watched?.isPending && this.hasRef() !== hasRef)
        watched.probe.record({ kind: 'timer-ref-changed', timer: watched.timer, hasRef });
      return original.call(this);
    };
  }
}

function watchOverflows(): void {
  const { emitWarning } = process;
  process.emitWarning = (...values: unknown[]): void => {
    const [warning, type] = values;
    // The warning begins with the delay. JSON has no Infinity.
    if (type === 'TimeoutOverflowWarning')
      overflowedDelay = Math.min(Number.parseFloat(String(warning)), Number.MAX_VALUE);
    Reflect.apply(emitWarning, process, values);
  };
}

/** What an immediate does belongs to the callback that has set it. */
function carryTriggerIntoImmediates(prototype: object, getProbe: () => ProgramProbe | undefined): void {
  Object.defineProperty(prototype, '_onImmediate', {
    get(this: Pick<NodeTimeout, typeof CALLBACK>) {
      return this[CALLBACK];
    },
    set(this: Pick<NodeTimeout, typeof CALLBACK>, callback: Callback | null) {
      const probe = getProbe();
      const trigger = probe?.trigger;
      function run(this: unknown, ...values: unknown[]): unknown {
        probe!.beginCallback(trigger);
        return Reflect.apply(callback!, this, values);
      }
      this[CALLBACK] = probe && callback ? run : callback;
    },
  });
}
