/** The rules for starting the processes of a system's nodes, which live and simulated trials share. */

import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import type { Ms } from '../../base/model/cluster.ts';
import { quotePosixArgument } from '../../base/platform/quoting.ts';
import { cleanProgramOutput } from '../../base/secrets/clean-text.ts';
import { findSecretsInProgramText } from '../../base/secrets/find-in-program-text.ts';
import { PrivateKeyMask } from '../../base/secrets/private-keys.ts';
import { asDiskFullError, FlatlineError } from '../../base/util/errors.ts';
import { escapeForTerminal } from '../../base/util/escape.ts';
import { formatDuration } from '../../base/util/format-time.ts';
import type { Member, NodeProcessSpec } from '../../catalogue/systems/run/shared/define.ts';
import { appendLogPath, formatExitWithOutput } from './failure-text.ts';

/**
 * How long a node may take to start. The timeout is long because Java can take minutes to start on a busy
 * machine.
 */
export const START_TIMEOUT_MS: Ms = 300_000;
/** The wait before a process that exited on a suspicion starts again. It keeps a crash loop off the CPU. */
export const RELAUNCH_DELAY_MS: Ms = 250;
/**
 * How often such a process may exit before the trial begins, as a client does until its server listens. The
 * value is a judgement call: it gives the server at least 15 s.
 */
export const MAX_RELAUNCHES_BEFORE_TRIAL = 60;
/** How long the nodes run before the trial or its clients start, unless the system specifies `settle`. */
export const DEFAULT_SETTLE_MS: Ms = 5000;
export const FORM_CLUSTER_TIMEOUT_MS: Ms = 30_000;
export const FIND_LEADER_TIMEOUT_MS: Ms = 2000;
/** The number of output lines that the error quotes when a process exits unexpectedly. */
const MAX_QUOTED_LINES = 3;
const MAX_QUOTED_LINE_CHARS = 300;

/**
 * Writes the files of a process into its node's directory. Existing files are kept, because systems rewrite
 * their own files and need them after a restart.
 */
export function writeMissingFiles({ folder }: Member, { files = {} }: NodeProcessSpec): void {
  for (const [name, text] of Object.entries(files)) {
    const path = join(folder, name);
    mkdirSync(dirname(path), { recursive: true });
    if (!existsSync(path)) writeFileSync(path, text);
  }
}

/**
 * Whether a node's directory has a file that the node has created or changed.
 * @param given the text of each file that the definition provides, by path
 */
export function hasWrittenFiles({ folder }: Member, given: ReadonlyMap<string, string>): boolean {
  if (!existsSync(folder)) return false;
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name))
    .some((path) => !given.has(path) || readFileSync(path, 'utf8') !== given.get(path));
}

/** Empties a node's directory. The removal is retried, because a killed process may be finishing a write. */
export function emptyNodeFolder({ folder }: Member): void {
  rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  mkdirSync(folder, { recursive: true });
}

/** Returns whether `name` is the base name of a command's program, or of any of its words. */
export function isCommandCalled(command: readonly string[], name: string): boolean {
  const words = command.flatMap((argument) => argument.split(' '));
  return words.some((word) => basename(word).replace(/:$/, '') === name);
}

/**
 * Returns the shell command for a process, in which its secrets can be found. Those in its files become
 * variables. Never show it.
 */
export function formatCommandWithVariables({
  command,
  environment = {},
  files = {},
}: NodeProcessSpec): string {
  const variables = Object.entries(environment).map(([name, value]) => `${name}=${value}`);
  const fileSecrets = Object.values(files).flatMap((text) =>
    findSecretsInProgramText(text, 'output').map(({ start, end }) => `SECRET=${text.slice(start, end)}`),
  );
  return [...fileSecrets, ...variables, ...command].map(quotePosixArgument).join(' ');
}

const STACK_FRAME = /^\s+at \S/;
const DISK_FULL = /no space left on device/i;

/** Keeps the last lines of a process's output for an error message, without the frames of stack traces. */
export class OutputTail {
  readonly #lines: string[] = [];
  readonly #keyMask = new PrivateKeyMask();
  /** Whether any line reported a full disk. A long stack trace can follow that line. */
  hasReportedFullDisk = false;

  add(line: string): void {
    const text = this.#keyMask.apply(stripVTControlCharacters(line).trim());
    this.hasReportedFullDisk ||= DISK_FULL.test(line);
    if (text !== '' && !STACK_FRAME.test(line)) this.#lines.push(text);
    if (this.#lines.length > MAX_QUOTED_LINES) this.#lines.shift();
  }

  /** Returns the lines without secrets, including those that the process was started with. */
  quoteLines(spec: NodeProcessSpec): string[] {
    return cleanProgramOutput(this.#lines.join('\n'), [formatCommandWithVariables(spec)])
      .split('\n')
      .filter((line) => line !== '')
      .map((line) => escapeForTerminal(line).slice(0, MAX_QUOTED_LINE_CHARS));
  }
}

export function createNoSuchProcessError(member: Member, name: string): FlatlineError {
  return new FlatlineError('invalid-run', `no process named ${name} is running on ${member.name}`);
}

/** Says which line a process has yet to print, and quotes its last lines. */
export function describeMissingReadyLine(spec: NodeProcessSpec, tail: OutputTail): string {
  const lines = tail.quoteLines(spec).map((line) => `"${line}"`);
  const output = lines.length === 0 ? 'it has printed nothing' : `it last printed ${lines.join(', ')}`;
  return `no log line matched ${spec.ready}; ${output}`;
}

/** @param code Only in a live run can a slow machine be the cause. */
export function createStartTimeoutError(
  code: 'host-unsuitable' | 'invalid-run',
  { name }: Member,
  spec: NodeProcessSpec,
  { tail, log }: Pick<UnexpectedExit, 'tail' | 'log'>,
): FlatlineError {
  return new FlatlineError(
    code,
    `${name} did not start within ${formatDuration(START_TIMEOUT_MS)}: ${describeMissingReadyLine(spec, tail)}`,
    { where: log, fix: 'check the `ready` pattern against this log' },
  );
}

interface UnexpectedExit {
  readonly reason: string;
  readonly tail: OutputTail;
  readonly log: string;
  /** Whether a fault emptied the node's directory before this start. */
  readonly hasLostState?: boolean;
}

/**
 * A node may refuse to run without its state, as a member of etcd does until an operator adds it again. The
 * error then has the code `unsupported`, which skips the scenario.
 */
export function createUnexpectedExitError(
  { name }: Member,
  spec: NodeProcessSpec,
  { reason, tail, log, hasLostState }: UnexpectedExit,
): FlatlineError {
  const { command } = spec;
  if (tail.hasReportedFullDisk) {
    const cause = new Error(`${command[0]} on ${name} logged "no space left on device" and exited`);
    return asDiskFullError(Object.assign(cause, { code: 'ENOSPC' }), log)!;
  }
  const exit = formatExitWithOutput(reason, tail.quoteLines(spec));
  if (hasLostState)
    return new FlatlineError(
      'unsupported',
      `${name} does not restart without its state: ${command[0]} exited ${exit}`,
    );
  const message = `${command[0]} on ${name} exited unexpectedly ${exit}`;
  return new FlatlineError('invalid-run', appendLogPath(message, log));
}
