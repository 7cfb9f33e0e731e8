/** Explains why a role failed or dropped a connection, in the words of the user's code. */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, isAbsolute, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { stripVTControlCharacters } from 'node:util';
import type { Ms } from '../../../base/model.ts';
import { createLineCleaner } from '../../../base/secrets/clean-line.ts';
import { createSecretRedactor } from '../../../base/secrets/hide.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import { formatDuration } from '../../../base/util/format-time.ts';
import type { ConnectionRole } from '../../../catalogue/systems/connection/define.ts';
import type { RoleAddress } from './role-messages.ts';

export const MAX_ROLE_START_TIME_MS: Ms = 30_000;
const MAX_LOG_TAIL_CHARACTERS = 500;
const MAX_REASON_CHARACTERS = 120;
/** More of the log is searched for secrets than is quoted, so that the cut cannot leave half a password. */
const MAX_SEARCHED_CHARACTERS = 10_000;
/** The directory of the code that calls the user's code, live or in virtual time. */
const HOST_FOLDER = dirname(dirname(fileURLToPath(import.meta.url)));
const STACK_FRAME = /^ {4}at (?:async )?(?:.*? \()?(.+?)(:\d+:\d+)\)?$/gm;

interface FailedRole {
  readonly file: string;
  readonly role: ConnectionRole;
  readonly logPath: string;
}

export function roleThrewError(
  { file, role }: FailedRole,
  { message, stack }: { readonly message: string; readonly stack: string },
): FlatlineError {
  return new FlatlineError('detector-failed', appendQuote(`the ${role} failed`, cleanOutput(message)), {
    where: findUserFrame(stack, file) ?? file,
  });
}

export function roleExitedError({ file, role, logPath }: FailedRole, exitReason: string): FlatlineError {
  const log = existsSync(logPath) ? readFileSync(logPath, 'utf8') : '';
  const tail = cleanOutput(log.trim().slice(-MAX_SEARCHED_CHARACTERS)).slice(-MAX_LOG_TAIL_CHARACTERS);
  const message = appendQuote(`the ${role} exited unexpectedly (${exitReason})`, tail);
  return new FlatlineError('detector-failed', message, { where: file });
}

export function roleStartTimeoutError(
  { file, role }: Omit<FailedRole, 'logPath'>,
  address: RoleAddress,
  limit: Ms,
): FlatlineError {
  const isServer = role === 'server';
  const goal = isServer ? `listen on ${address.host}:${address.port}` : 'start';
  const message = `the ${role} did not ${goal} within ${formatDuration(limit)}`;
  const fix = isServer
    ? 'listen on the host and port that the server is given, and then return from server()'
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
function appendQuote(headline: string, quote: string): string {
  if (quote === '') return headline;
  const lines = quote.split(/\r?\n/);
  if (lines.length === 1) return `${headline}: ${quote}`;
  return [headline, ...lines.map((line) => `    ${line}`.trimEnd())].join('\n');
}

/**
 * Removes colour codes, and hides passwords and the values of secret environment variables, which roles
 * inherit.
 */
function cleanOutput(printed: string): string {
  const text = stripVTControlCharacters(printed).trim();
  return createSecretRedactor([text], process.env)(text);
}

/** Returns the innermost `path:line:column` that belongs neither to Node.js, a package nor the host. */
function findUserFrame(stack: string, file: string): string | undefined {
  for (const [, location = '', position] of stack.matchAll(STACK_FRAME)) {
    const path = location.startsWith('file:') ? fileURLToPath(location) : location;
    const isLibrary = path.includes(`${sep}node_modules${sep}`) || path.startsWith(HOST_FOLDER + sep);
    if (path === file || (isAbsolute(path) && !isLibrary)) return `${path}${position}`;
  }
  return undefined;
}
