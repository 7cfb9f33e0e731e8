/** Defines `FlatlineError`, its error codes, and the exit code for each. */

/** The exit codes of the flatline CLI. */
export const EXIT_CODES = {
  ok: 0,
  /** A check failed, a comparison found a regression, or `tune` recommends changing the settings. */
  failed: 1,
  /** A check is inconclusive. */
  inconclusive: 2,
  /** The run is invalid, so no conclusions can be drawn from it. */
  invalid: 3,
  input: 64,
  environment: 69,
  bug: 70,
  interrupted: 130,
} as const;

export type ExitCode = (typeof EXIT_CODES)[keyof typeof EXIT_CODES];

/** Every error code with its exit code and its meaning. Codes are stable: scripts and tests rely on them. */
export const errorCodes = {
  'unknown-name': {
    exit: EXIT_CODES.input,
    meaning: 'A name does not match any scenario, detector, run or column.',
  },
  'invalid-value': {
    exit: EXIT_CODES.input,
    meaning: 'A flag, parameter or field has an invalid value.',
  },
  'missing-value': { exit: EXIT_CODES.input, meaning: 'A required argument, flag or field is missing.' },
  'conflicting-options': {
    exit: EXIT_CODES.input,
    meaning: 'Two options conflict, or an option is given twice.',
  },
  'file-not-found': {
    exit: EXIT_CODES.input,
    meaning: 'A file or directory does not exist or cannot be read.',
  },
  'file-exists': { exit: EXIT_CODES.input, meaning: 'The output file exists; nothing was overwritten.' },
  'invalid-file': { exit: EXIT_CODES.input, meaning: 'A file is corrupt, empty or in the wrong format.' },
  'unread-input': {
    exit: EXIT_CODES.input,
    meaning: 'A settings file, log or table has unparsed lines that could change the result.',
  },
  'invalid-scenario': {
    exit: EXIT_CODES.input,
    meaning: 'A scenario has errors. The first ten are listed.',
  },
  'invalid-config': {
    exit: EXIT_CODES.input,
    meaning: 'The config file has errors. The first ten are listed.',
  },
  'detector-failed': {
    exit: EXIT_CODES.input,
    meaning: 'A detector threw an error or returned an invalid value.',
  },
  'pattern-failed': { exit: EXIT_CODES.input, meaning: 'A protocol threw an error.' },
  'reporter-failed': {
    exit: EXIT_CODES.input,
    meaning: 'A custom reporter threw an error or returned an invalid value. The run is still saved.',
  },
  'not-comparable': {
    exit: EXIT_CODES.input,
    meaning: 'The results or shards cannot be compared or merged.',
  },
  'not-enough-data': { exit: EXIT_CODES.input, meaning: 'The trace is too short or has no heartbeats.' },
  'too-large': { exit: EXIT_CODES.input, meaning: 'The input exceeds a size limit.' },
  unsupported: { exit: EXIT_CODES.input, meaning: 'This combination is not supported.' },
  'toxiproxy-unavailable': {
    exit: EXIT_CODES.environment,
    meaning: 'Toxiproxy cannot be found, installed or reached.',
  },
  'workers-unavailable': {
    exit: EXIT_CODES.environment,
    meaning: 'No compatible worker is available, or the job queue failed.',
  },
  'network-unavailable': { exit: EXIT_CODES.environment, meaning: 'A port, host or address cannot be used.' },
  'disk-full': { exit: EXIT_CODES.environment, meaning: 'The disk is full.' },
  'out-of-memory': {
    exit: EXIT_CODES.environment,
    meaning: 'flatline ran out of memory. Finished scenarios are saved.',
  },
  'write-failed': { exit: EXIT_CODES.environment, meaning: 'A file cannot be written.' },
  'command-failed': {
    exit: EXIT_CODES.environment,
    meaning: 'An external command such as git or npm failed.',
  },
  'host-unsuitable': {
    exit: EXIT_CODES.environment,
    meaning: 'This machine cannot measure reliably, for example because its clocks disagree.',
  },
  'sandbox-unavailable': {
    exit: EXIT_CODES.environment,
    meaning:
      'This machine cannot create the network namespaces that real systems and `--kernel-network` need.',
  },
  'program-unavailable': {
    exit: EXIT_CODES.environment,
    meaning: 'The binary of a real system cannot be found or installed.',
  },
  'nothing-recorded': { exit: EXIT_CODES.failed, meaning: 'No heartbeat arrived, so there is no trace.' },
  'invalid-run': {
    exit: EXIT_CODES.invalid,
    meaning: 'A node or Toxiproxy failed during the run, or a fault did not take effect.',
  },
  interrupted: { exit: EXIT_CODES.interrupted, meaning: 'The command was stopped before it had a result.' },
  internal: { exit: EXIT_CODES.bug, meaning: 'A bug in flatline. Please report it.' },
} as const;

export type ErrorCode = keyof typeof errorCodes;

/** An error as plain data, which can be sent between threads and processes. */
export interface ErrorDetails {
  readonly code: ErrorCode;
  readonly message: string;
  /** The source of the error: a `file:line`, a flag or an environment variable. */
  readonly where?: string | undefined;
  /** What the user can do to fix the error. */
  readonly fix?: string | undefined;
}

/** An error that the user can fix. Any other error is a bug in flatline. */
export class FlatlineError extends Error implements ErrorDetails {
  /** A stable error code, such as `unknown-name`. */
  readonly code: ErrorCode;
  /** The file, line or option that caused the error. */
  readonly where?: string;
  /** How to fix the error. */
  readonly fix?: string;

  constructor(
    code: ErrorCode,
    message: string,
    { where, fix, cause }: { where?: string | undefined; fix?: string | undefined; cause?: unknown } = {},
  ) {
    super(message, cause === undefined ? undefined : { cause });
    this.name = 'FlatlineError';
    this.code = code;
    if (where !== undefined) this.where = where;
    if (fix !== undefined) this.fix = fix;
  }

  /** The exit code that the command line uses for this error. */
  get exit(): ExitCode {
    return errorCodes[this.code].exit;
  }

  /** Returns a copy whose message includes `where` and `fix`, because test runners show only the message. */
  explained(): FlatlineError {
    const { code, message, where, fix } = this;
    const lines = [message, where && `at: ${where}`, fix && `fix: ${fix}`];
    const explained = new FlatlineError(code, lines.filter(Boolean).join('\n'), {
      where,
      fix,
      cause: this.cause,
    });
    if (this.stack !== undefined) explained.stack = this.stack.replace(message, () => explained.message);
    return explained;
  }

  /** Static method that rebuilds an error from its `details`. */
  static from({ code, message, ...rest }: ErrorDetails): FlatlineError {
    return new FlatlineError(code, message, rest);
  }

  /** The error as a plain object, which can be serialized. */
  get details(): ErrorDetails {
    const { code, message, where, fix } = this;
    return { code, message, ...(where !== undefined && { where }), ...(fix !== undefined && { fix }) };
  }
}

/**
 * Returns a `disk-full` error if a write failed for lack of space or quota, and undefined for any other
 * failure.
 */
export function asDiskFullError(error: unknown, where?: string): FlatlineError | undefined {
  const { code } = error as NodeJS.ErrnoException;
  if (code !== 'ENOSPC' && code !== 'EDQUOT') return undefined;
  const fix = 'free some space, or choose another disk with --out';
  return new FlatlineError('disk-full', `the disk is full (${getErrorMessage(error)})`, {
    where,
    fix,
    cause: error,
  });
}

/**
 * Creates the error for a failed write: `disk-full` if that is the cause, or else `write-failed`.
 * @param what the start of the message, such as "cannot write the trace"
 */
export function writeFailedError(what: string, error: unknown, where: string, fix?: string): FlatlineError {
  const details = { where, fix, cause: error };
  return (
    asDiskFullError(error, where) ??
    new FlatlineError('write-failed', `${what}: ${getErrorMessage(error)}`, details)
  );
}

const READING_SYSCALLS = ['open', 'stat', 'lstat', 'scandir', 'opendir', 'realpath', 'readlink'];
const WRITING_SYSCALLS = ['mkdir', 'mkdtemp', 'rename', 'unlink', 'rm', 'rmdir', 'symlink', 'copyfile'];
const PERMISSION_FIX = 'check its owner and permissions';
/** The errors of the file system that the user can fix, each with its fix. */
const FILE_SYSTEM_FIXES: Readonly<Record<string, string>> = {
  EACCES: PERMISSION_FIX,
  EPERM: PERMISSION_FIX,
  EROFS: 'choose a writable directory with --out',
  ENOTDIR: 'part of this path is a file: pass a directory, or move the file',
};

/**
 * Converts an error of the file system that no caller has explained, such as a denied permission. Returns
 * undefined for any other error.
 */
function asFileSystemError(error: unknown, where?: string): FlatlineError | undefined {
  if (!(error instanceof Error)) return undefined;
  const { code = '', syscall = '', path = where } = error as NodeJS.ErrnoException;
  const fix = FILE_SYSTEM_FIXES[code];
  if (fix === undefined) return asDiskFullError(error, path);
  const details = { where: path, fix, cause: error };
  if (code === 'EROFS' || WRITING_SYSCALLS.includes(syscall))
    return new FlatlineError('write-failed', `cannot write: ${error.message}`, details);
  if (READING_SYSCALLS.includes(syscall))
    return new FlatlineError('file-not-found', `cannot access the path: ${error.message}`, details);
  return undefined;
}

/** The fix that out-of-memory errors suggest. */
export const REDUCE_WORKLOAD_HINT = 'run fewer hours, configurations or scenarios at once';

/** Matches the message with which Node.js reports that a worker thread's heap is full. */
const HEAP_LIMIT_MESSAGE = /terminated due to reaching memory limit/i;
const ALLOCATION_FAILED_MESSAGE =
  /array buffer allocation failed|out of memory|cannot allocate memory|ENOMEM/i;

const REFUSED_ALLOCATION_PREFIX = 'cannot allocate more memory';

/**
 * Returns whether the operating system refused memory, as for a buffer, while the heap still had room. Only
 * the message can tell, because an error loses its cause on the way from another thread or process.
 */
export function isRefusedAllocation({ message }: ErrorDetails): boolean {
  return message.includes(REFUSED_ALLOCATION_PREFIX);
}

/**
 * Returns an `out-of-memory` error if the failure was caused by a lack of memory, and undefined otherwise.
 */
function asOutOfMemoryError(error: unknown): FlatlineError | undefined {
  if (error instanceof FlatlineError && error.code !== 'internal') return undefined;
  const message = getErrorMessage(error);
  if (HEAP_LIMIT_MESSAGE.test(message))
    return new FlatlineError('out-of-memory', 'the heap is full', { fix: REDUCE_WORKLOAD_HINT });
  if (!ALLOCATION_FAILED_MESSAGE.test(message)) return undefined;
  return new FlatlineError('out-of-memory', `${REFUSED_ALLOCATION_PREFIX} (${message})`, {
    fix: `${REDUCE_WORKLOAD_HINT}, or raise the memory limit of this shell or container`,
    cause: error,
  });
}

export function getErrorMessage(thrown: unknown): string {
  // If no address of a host name accepts a connection, Node.js reports the causes without a message.
  if (thrown instanceof AggregateError && thrown.message === '')
    return thrown.errors.map(getErrorMessage).join(', ');
  if (thrown instanceof Error) return thrown.message;
  return typeof thrown === 'object' && thrown !== null ? describeThrownObject(thrown) : String(thrown);
}

/**
 * Describes an event or a plain object that a library has thrown or rejected with. Only the usual fields are
 * shown, because others may hold secrets.
 */
function describeThrownObject(thrown: object): string {
  const text = typeof thrown.toString === 'function' ? String(thrown as unknown) : '';
  if (text !== '' && !text.startsWith('[object ')) return text;
  const { message, error, type, code, status, reason } = thrown as Record<string, unknown>;
  if (typeof message === 'string' && message !== '') return message;
  if (error instanceof Error) return error.message;
  const fields = Object.entries({ type, code, status, reason, error })
    .filter(([, value]) => typeof value === 'number' || (typeof value === 'string' && value !== ''))
    .map(([name, value]) => `${name} ${JSON.stringify(value)}`);
  const kind = 'target' in thrown ? 'an event' : 'an object';
  return `${kind} with ${fields.length > 0 ? fields.join(', ') : 'no message'}`;
}

/**
 * Converts any thrown value to a `FlatlineError`, which is itself returned unchanged. A failed allocation
 * or an unusable file gets its own code, and anything else becomes an `internal` error.
 */
export function asFlatlineError(error: unknown, where?: string): FlatlineError {
  if (error instanceof FlatlineError) return error;
  return (
    asOutOfMemoryError(error) ??
    asFileSystemError(error, where) ??
    new FlatlineError('internal', getErrorMessage(error), { where, cause: error })
  );
}
