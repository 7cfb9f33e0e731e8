/** Yields to the event loop, both in Node.js and in a browser. */

/** Browsers have neither `setImmediate` nor `process`, so a `MessageChannel` stands in for both. */
const { setImmediate: immediately = postToSelf, process: nodeProcess } = globalThis as {
  setImmediate?: (callback: () => void) => unknown;
  process?: Pick<NodeJS.Process, 'nextTick'>;
};

/** Resolves in a later iteration of the event loop, after other pending work has run. */
export function waitForNextMacrotask(): Promise<void> {
  return new Promise((resolve) => void immediately(resolve));
}

/** Resolves once the handlers of pending signals have run, which can take a whole iteration of the event loop. */
export function waitForSignalHandlers(): Promise<void> {
  return waitForNextMacrotask().then(waitForNextMacrotask);
}

/**
 * Resolves once the microtask queue is empty. In Node.js, this is much faster than a full iteration of the
 * event loop.
 */
export async function flushMicrotasks(): Promise<void> {
  // Without this first `await`, the callback below could run before the pending microtasks.
  await Promise.resolve();
  await new Promise<void>(
    (resolve) => void (nodeProcess ? nodeProcess.nextTick(resolve) : postToSelf(resolve)),
  );
}

let channel: InstanceType<typeof MessageChannel> | undefined;
const waiting: (() => void)[] = [];

function postToSelf(callback: () => void): void {
  if (!channel) {
    channel = new MessageChannel();
    Object.assign(channel.port1, { onmessage: () => waiting.shift()?.() });
  }
  waiting.push(callback);
  channel.port2.postMessage(0);
}
