/** Gives the process that reads a file's exports the refusals of a trial in virtual time. */
import childProcess from 'node:child_process';
import { syncBuiltinESMExports } from 'node:module';
import { setBundleHost } from '../../../../base/util/loading/import-bundle.ts';
import { guardNameLookups } from './guards.ts';
import { watchOutsideAddresses } from './outside.ts';
import { meansThisMachine } from './rules.ts';
import { wrapMethod } from './wrap-method.ts';

/** @param onRefusal gets an error that says what the program has tried, even if the program catches it */
export function refuseSideEffects(onRefusal: (error: Error) => void): void {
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
  refuseChildProcesses(refuse);
  syncBuiltinESMExports();
}

/** The compiler is a child process too, but flatline's own. */
function refuseChildProcesses(refuse: (what: string) => Error): void {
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
  const guard = (_values: unknown[], start: () => unknown): unknown => {
    if (loaderDepth === 0) throw refuse('a child process');
    return start();
  };
  wrapMethod(childProcess.ChildProcess.prototype, 'spawn', guard);
  for (const name of ['spawnSync', 'execSync', 'execFileSync']) wrapMethod(childProcess, name, guard);
}
