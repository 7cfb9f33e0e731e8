/** Gives the process that reads a file's exports the refusals of a trial in virtual time. */
import childProcess from 'node:child_process';
import { syncBuiltinESMExports } from 'node:module';
import { setBundleHost } from '../../../../base/util/loading/import-bundle.ts';
import { type FsBinding, watchDatabases, watchFileWrites } from './file-writes.ts';
import { guardNameLookups } from './guards.ts';
import { watchOutsideAddresses } from './outside.ts';
import { meansThisMachine } from './rules.ts';
import { wrapMethod } from './wrap-method.ts';

/**
 * @param onRefusal gets an error that says what the program has tried, even if the program catches it
 * @param onWrite gets each path that the program changes, which is allowed
 */
export function refuseSideEffects(onRefusal: (error: Error) => void, onWrite: (path: string) => void): void {
  const refuse = (what: string): Error => {
    const error = new Error(`it uses ${what} while it is imported, which only a live run allows`);
    onRefusal(error);
    return new Error(error.message);
  };
  watchOutsideAddresses({ kind: 'refuse', refuse: (address) => refuse(`the address ${address}`) });
  guardNameLookups(() => ({
    blocks(host, attempt) {
      if (meansThisMachine(host)) return false;
      refuse(attempt);
      return true;
    },
  }));
  const isLoaderWorking = watchLoader();
  refuseChildProcesses(refuse, isLoaderWorking);
  reportWrites((path) => {
    if (!isLoaderWorking()) onWrite(path);
  });
  syncBuiltinESMExports();
}

function reportWrites(onWrite: (path: string) => void): void {
  watchFileWrites((process as unknown as { binding(name: 'fs'): FsBinding }).binding('fs'), onWrite);
  const sqlite = process.getBuiltinModule('node:sqlite') as object | undefined;
  if (sqlite) watchDatabases(sqlite, onWrite);
}

/** The loader starts the compiler and writes bundles. Returns a function that tells whether it is at work. */
function watchLoader(): () => boolean {
  let loaderDepth = 0;
  const instances = new WeakMap();
  setBundleHost({
    runUnobserved(work) {
      loaderDepth++;
      try {
        return work();
      } finally {
        loaderDepth--;
      }
    },
    getInstances: () => instances,
    onEvaluate: () => undefined,
  });
  return () => loaderDepth > 0;
}

function refuseChildProcesses(refuse: (what: string) => Error, isLoaderWorking: () => boolean): void {
  const guard = (_values: unknown[], start: () => unknown): unknown => {
    if (!isLoaderWorking()) throw refuse('a child process');
    return start();
  };
  wrapMethod(childProcess.ChildProcess.prototype, 'spawn', guard);
  for (const name of ['spawnSync', 'execSync', 'execFileSync']) wrapMethod(childProcess, name, guard);
}
