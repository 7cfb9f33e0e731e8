/** Hands what would end the process to the owner of the code that caused it. */
import { isAbsolute, relative } from 'node:path';
import { inspect } from 'node:util';
import { FlatlineError, getErrorMessage } from '../util/errors.ts';
import { formatFrame, parseStackFrames } from '../util/stack-frames.ts';
import { findUserFrame, isInFlatline } from '../util/user-frame.ts';
import { type CodeOwner, interceptOwnedCalls, interceptOwnedCallsForGood } from './owner.ts';

/** Thrown in place of an exit, so that the code after the call does not run. */
class ExitAttempt extends Error {}

const realExit = process.exit;
let hasInterceptedEvents = false;
let isExiting = false;

export function interceptFatalEvents(): void {
  for (const name of ['exit', 'abort'])
    interceptOwnedCalls(process, name, (args, owner) => refuseExit(name, args, owner));
  if (hasInterceptedEvents) return;
  hasInterceptedEvents = true;
  // A listener could not keep the event from the other listeners, such as those of a test runner. A library
  // that starts processes replaces `process.emit` meanwhile, and then puts back the one that it saw first.
  interceptOwnedCallsForGood(process, 'emit', ([event, error], owner, emit) => {
    if (event !== 'uncaughtException' && event !== 'unhandledRejection') return emit();
    owner.onFatal(error);
    return true;
  });
}

function refuseExit(name: string, args: unknown[], owner: CodeOwner): void {
  if (isExiting) return;
  const attempt = new ExitAttempt(
    `process.${name}(${args.map((arg) => inspect(arg)).join(', ')}) was called`,
  );
  // The stack starts at the caller.
  const callerStart = parseStackFrames(attempt.stack!).find(({ file }) => isForeign(file))?.text;
  if (callerStart)
    attempt.stack = `Error: ${attempt.message}\n${attempt.stack!.slice(attempt.stack!.indexOf(callerStart))}`;
  // The owner is told first, because the code may catch the error.
  owner.onFatal(attempt);
  throw attempt;
}

/** Ends a process of flatline, with an exit code that no listener of `exit` can change. */
export function exitProcess(code: number): never {
  isExiting = true;
  process.once('exit', () => {
    process.exitCode = code;
  });
  return realExit(code);
}

/**
 * Returns the error with which a command ends. An error of flatline's own code is returned as it is.
 * @param files the user's detector files, for an error whose stack names no line
 */
export function explainFatalError(error: unknown, files: readonly string[]): unknown {
  const stack = error instanceof Error ? (error.stack ?? '') : '';
  const innermost = parseStackFrames(stack).find(({ file }) => isAbsolute(file));
  const isExit = error instanceof ExitAttempt;
  if (error instanceof FlatlineError || (!isExit && innermost && isInFlatline(innermost.file))) return error;
  const frame = findUserFrame(stack, '') ?? (innermost && formatFrame(innermost));
  const places = (frame ? [frame] : files).map((place) => relative('.', place)).join(', ');
  // The place is part of the message, because nothing else of an error leaves a thread.
  const what = `${getErrorMessage(error)}${places && ` (${places})`}`;
  if (isExit)
    return new FlatlineError('detector-failed', `the detector would end its process: ${what}`, {
      fix: 'make the exit a callback of your class, and pass it `suspect` in the detector’s file',
      cause: error,
    });
  const lead = frame
    ? 'the detector left an error unhandled'
    : 'an error was not handled while a detector ran';
  return new FlatlineError('detector-failed', `${lead}: ${what}`, {
    fix: 'handle the error: an uncaught error or a rejected promise ends a Node.js process',
    cause: error,
  });
}

function isForeign(file: string): boolean {
  return isAbsolute(file) && !isInFlatline(file);
}
