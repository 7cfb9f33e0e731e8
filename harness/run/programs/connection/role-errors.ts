/** Explains why a role failed or dropped a connection, in the words of the user's code. */

import { existsSync, readFileSync } from 'node:fs';
import { basename, sep } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Ms, NodeId } from '../../../base/model/cluster.ts';
import type { RoleNotice } from '../../../base/notice.ts';
import { cleanLogTail, cleanProgramOutput, createLineCleaner } from '../../../base/secrets/clean-text.ts';
import { FlatlineError, getErrorMessage } from '../../../base/util/errors.ts';
import { formatDuration } from '../../../base/util/format-time.ts';
import { parseStackFrames } from '../../../base/util/stack-frames.ts';
import { findUserFrame, isInFlatline } from '../../../base/util/user-frame.ts';
import type { ConnectionRole } from '../../../base/watching.ts';
import { omitBrowserFrames } from '../../../catalogue/systems/connection/page/frames.ts';
import type { EarlyEnd } from '../../../trace/trace.ts';
import type { RoleAddress } from './role-messages.ts';

export const MAX_ROLE_START_TIME_MS: Ms = 30_000;
export const UNCAUGHT_ERROR_NOTICE_ID = 'uncaught-in-page';
const MAX_LOG_TAIL_CHARACTERS = 500;
const MAX_REASON_CHARACTERS = 120;
const MAX_SHOWN_FRAMES = 6;
const MAX_FRAME_CHARACTERS = 200;

/** Why a program has not listened or connected, as far as that can be seen from outside. */
export interface StartupProblem {
  readonly cause: string;
  readonly fix: string;
}

interface FailedRole {
  readonly file: string;
  readonly role: ConnectionRole;
  readonly logPath: string;
}

/** An uncaught error or an exit. It is a failed check once the ends have connected, and an error before. */
export class RoleCrashError extends FlatlineError {
  readonly #reason: string;
  readonly #frames: readonly string[];

  constructor(message: string, where: string, reason: string, frames: readonly string[]) {
    super('detector-failed', message, { where });
    this.#reason = createLineCleaner(process.env)(reason, MAX_FRAME_CHARACTERS);
    this.#frames = frames;
  }

  toEarlyEnd(node: NodeId): Extract<EarlyEnd, { kind: 'crash' }> {
    return { kind: 'crash', node, reason: this.#reason, stack: this.#frames };
  }
}

export function roleThrewError(
  { file, role }: Omit<FailedRole, 'logPath'>,
  { message, stack }: { readonly message: string; readonly stack: string },
): RoleCrashError {
  const text = appendQuote(`the ${role} failed`, cleanProgramOutput(message));
  return new RoleCrashError(text, findUserFrame(stack, file) ?? file, message, listFrames(stack));
}

export function createUncaughtErrorNotice(thrown: unknown, file: string): RoleNotice {
  const { stack = '' } = Object(thrown) as Partial<Error>;
  const where = findUserFrame(String(stack), file);
  const [firstLine = ''] = getErrorMessage(thrown).split('\n');
  return {
    id: UNCAUGHT_ERROR_NOTICE_ID,
    message: 'the page went on after these uncaught errors, as it does in a browser',
    subject: where ? `${basename(where)}: ${firstLine}` : firstLine,
    advice: 'handle them, or supply in the file what the code is missing',
  };
}

export function roleExitedError({ file, role, logPath }: FailedRole, exitReason: string): RoleCrashError {
  const log = existsSync(logPath) ? readFileSync(logPath, 'utf8') : '';
  const tail = cleanLogTail(log, MAX_LOG_TAIL_CHARACTERS);
  const message = appendQuote(`the ${role} exited unexpectedly (${exitReason})`, tail);
  const reason = [`it exited (${exitReason})`, ...tail.split('\n').slice(-1).filter(Boolean)].join(': ');
  return new RoleCrashError(message, file, reason, []);
}

export function roleStartTimeoutError(
  { file, role }: Omit<FailedRole, 'logPath'>,
  address: RoleAddress,
  limit: Ms,
  problem?: StartupProblem,
): FlatlineError {
  const isServer = role === 'server';
  const goal = isServer ? `listen on ${address.host}:${address.port}` : 'start';
  const message = `the ${role} did not ${goal} within ${formatDuration(limit)}`;
  if (problem)
    return new FlatlineError('detector-failed', `${message}: ${problem.cause}`, {
      where: file,
      fix: problem.fix,
    });
  const fix = isServer
    ? 'listen on the host and port that the server is given ({host} and {port} in a command), and then return from server(); a hard-coded port works only in a Node.js server that takes no port'
    : 'return from client() without blocking';
  return new FlatlineError('detector-failed', message, { where: file, fix });
}

export function roleStuckError({ file, role }: Omit<FailedRole, 'logPath'>, limit: Ms): FlatlineError {
  const message = `the ${role} stopped answering: its event loop has been blocked for ${formatDuration(limit)}`;
  const fix = `look for an endless loop or a blocking call in the ${role}`;
  return new FlatlineError('detector-failed', message, { where: file, fix });
}

/**
 * Makes the reason that was passed to `down()` fit to be stored and shown: one short line without secrets.
 */
export function cleanDropReason(reason: string): string {
  return createLineCleaner(process.env)(reason, MAX_REASON_CHARACTERS);
}

/**
 * Quotes several lines below the headline, because the error code is printed at the end of the first line.
 */
export function appendQuote(headline: string, quote: string): string {
  if (quote === '') return headline;
  const lines = quote.split(/\r?\n/);
  if (lines.length === 1) return `${headline}: ${quote}`;
  return [headline, ...lines.map((line) => `    ${line}`.trimEnd())].join('\n');
}

/** Returns the innermost frames that are not the host's, with paths from the working directory. */
function listFrames(stack: string): string[] {
  const cleanLine = createLineCleaner(process.env);
  const folders = [`${pathToFileURL(process.cwd()).href}/`, process.cwd() + sep];
  return omitBrowserFrames(parseStackFrames(stack), ({ file }) => file)
    .filter(({ file }) => !isInFlatline(file))
    .map(({ text }) => text)
    .slice(0, MAX_SHOWN_FRAMES)
    .map((frame) => folders.reduce((text, folder) => text.replace(folder, ''), frame.trim()))
    .map((frame) => cleanLine(frame.replace(/\?[^:)]*(?=:\d+:\d+\)?$)/, ''), MAX_FRAME_CHARACTERS));
}
