/** Keeps the timers and sockets that a detector leaves open from holding the process of the API's caller. */
import { createHook } from 'node:async_hooks';
import { findCodeOwner, runAsHost } from './owner.ts';

interface Handle {
  unref(): void;
}

const MIN_HANDLES_TO_PRUNE = 1000;

let handles: WeakRef<Handle>[] = [];
let pruneAt = MIN_HANDLES_TO_PRUNE;
/** flatline's own handles are tracked too, and calls share some. So none is released while any call runs. */
let runningCalls = 0;

const hook = createHook({
  trackPromises: false,
  init(_id, _type, _trigger, resource) {
    if (!('unref' in resource) || !findCodeOwner()?.isGuest) return;
    handles.push(new WeakRef(resource as Handle));
    // A timer can start the next one after the call. A native handle is not yet usable in this hook.
    if (runningCalls === 0) runAsHost(() => queueMicrotask(releaseIfIdle));
    if (handles.length < pruneAt) return;
    handles = handles.filter((handle) => handle.deref());
    pruneAt = Math.max(MIN_HANDLES_TO_PRUNE, 2 * handles.length);
  },
});

export function trackHandles(): void {
  hook.enable();
}

export async function releaseHandlesAfter<T>(call: () => Promise<T>): Promise<T> {
  runningCalls++;
  try {
    return await call();
  } finally {
    runningCalls--;
    releaseIfIdle();
  }
}

function releaseIfIdle(): void {
  if (runningCalls > 0) return;
  for (const handle of handles.splice(0)) handle.deref()?.unref();
}
