/** Stops the simulation of a program that does something which virtual time cannot represent. */

import { STUB_ADVICE } from '../../../../base/programs/side-effects.ts';
import { FlatlineError } from '../../../../base/util/errors.ts';
import { type CallSite, captureCallSite, locateProgram } from './call-site.ts';
import { getCurrentProcess } from './current.ts';
import type { VirtualProcess } from './process.ts';

/**
 * Fails the simulation, even if the program catches the error.
 * @param what completes "it uses", as in "a child process"
 * @param origin where the program asked for it, if its frames may have left the stack
 * @param fix the advice, if there is a better one than a stub or a live run
 */
export function refuse(what: string, origin?: CallSite, fix?: string): never {
  const owner = getCurrentProcess();
  if (!owner) throw new Error(`the harness uses ${what} in the process that simulates programs`);
  const where = locateProgram(captureCallSite()) ?? (origin && locateProgram(origin));
  throw refuseProcess(owner, `it uses ${what}`, where, fix);
}

/** Fails the simulation without throwing, and returns the error. */
export function refuseProcess(
  owner: VirtualProcess,
  reason: string,
  where?: string,
  fix: string = STUB_ADVICE,
): FlatlineError {
  const message = `${owner.host.name} cannot run in virtual time: ${reason}`;
  const details = { where, fix };
  owner.fail(new FlatlineError('unsupported', message, details));
  // The program gets a copy, because it may change an error that it catches.
  return new FlatlineError('unsupported', message, details);
}
