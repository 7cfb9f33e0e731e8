/**
 * A signal handler runs only when the event loop turns, which a slow detector can prevent for minutes. So a thread
 * listens too. If the main thread stays blocked after a signal, the inspector calls a handler on top of its code.
 */
import { closeSync } from 'node:fs';
import { isAbsolute } from 'node:path';
import { pathToFileURL } from 'node:url';
import { debuglog, getCallSites } from 'node:util';
import { Worker } from 'node:worker_threads';
import type { Ms } from '../../base/model/cluster.ts';
import { flatlineDependencies, packageRoot } from '../../base/util/host.ts';

export const STOP_SIGNALS = ['SIGINT', 'SIGTERM'] as const;

const GUARD = {
  signals: STOP_SIGNALS,
  /** A global that the inspector can reach. */
  handlerKey: 'flatline.blocked',
  pollPeriod: 100 as Ms,
  maxBlockedTime: 1000 as Ms,
};
/** How many polls must find a user's code before it counts as the cause. One could find even a fast detector. */
const MIN_POLLS_IN_USER_CODE = 5;
const MAX_STACK_FRAMES = 200;
/** Other folders of a clone can hold a user's detector. */
const OWN_FOLDERS = ['dist', 'harness', 'detectors', 'reports', 'node_modules'];
/** The module in which flatline waits for an external program. */
const PROGRAM_PIPE = '/program-pipe.';

/**
 * Call it only after adding listeners for `STOP_SIGNALS`, which then no longer end the process by default.
 * @param hasWorkToFinish Whether flatline's own code has something to save or to clean up. However long that
 * takes, only a second signal cuts it short.
 */
export function guardSignals(hasWorkToFinish: () => boolean, exit: () => never): void {
  let pollsInUserCode = 0;
  Object.defineProperty(globalThis, Symbol.for(GUARD.handlerKey), {
    value(signalCount: number): void {
      if (isInUserCode()) pollsInUserCode++;
      if (hasWorkToFinish() && signalCount === 1 && pollsInUserCode < MIN_POLLS_IN_USER_CODE) return;
      // Node.js would go on to say that it waits for a debugger.
      process.once('exit', () => closeSync(2));
      exit();
    },
  });
  const thread = new Worker(`(${listenInThread})(require)`, {
    eval: true,
    workerData: GUARD,
    execArgv: ['--expose-internals'],
    env: {},
  });
  // Without the thread, signals are still handled whenever the event loop turns. That changes no result and the
  // user cannot repair it, so only NODE_DEBUG=flatline shows the error.
  thread.on('error', (error) => debuglog('flatline')('the signal guard has stopped: %o', error));
  thread.on('message', () => {
    pollsInUserCode = 0;
    thread.postMessage('awake');
  });
  thread.unref();
}

function isInUserCode(): boolean {
  const root = pathToFileURL(packageRoot()).href;
  const scripts = getCallSites(MAX_STACK_FRAMES)
    .map(({ scriptName }) => scriptName)
    .filter((script) => script !== '' && !script.startsWith('node:'));
  if (scripts.some((script) => script.includes(PROGRAM_PIPE))) return true;
  // The outermost of the other scripts is the one that flatline has called. CommonJS modules are named by path.
  const called = scripts
    .map((script) => (isAbsolute(script) ? pathToFileURL(script).href : script))
    .findLast((url) => !OWN_FOLDERS.some((folder) => url.startsWith(`${root}/${folder}/`)));
  if (called === undefined) return false;
  return !flatlineDependencies().some((name) => called.includes(`/node_modules/${name}/`));
}

/** Runs in the thread from its source text, which starts faster than a module. It can use no outer name. */
function listenInThread(load: NodeJS.Require): void {
  const { parentPort, workerData } = process.getBuiltinModule('node:worker_threads');
  const { signals, handlerKey, pollPeriod, maxBlockedTime } = workerData as typeof GUARD;
  let blockedTime: Ms = 0;
  let signalCount = 0;
  const poll = (): void => {
    if (blockedTime === 0) parentPort!.postMessage('ping');
    blockedTime += pollPeriod;
    if (blockedTime <= maxBlockedTime) return;
    const session = new (process.getBuiltinModule('node:inspector').Session)();
    session.connectToMainThread();
    session.post('Runtime.evaluate', { expression: `this[Symbol.for('${handlerKey}')](${signalCount})` });
    session.disconnect();
  };
  parentPort!.on('message', () => {
    blockedTime = 0;
  });
  // Node.js connects signals to `process` only in the main thread.
  process.on('newListener', load('internal/process/signal').startListeningIfSignal);
  for (const signal of signals) {
    process.on(signal, () => {
      signalCount++;
      if (signalCount === 1) setInterval(poll, pollPeriod);
    });
  }
}
