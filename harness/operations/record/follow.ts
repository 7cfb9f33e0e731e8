/** Reads lines as they arrive from pipes and from growing files, including files that are rotated. */
import { closeSync, constants, existsSync, fstatSync, openSync, readSync, statSync } from 'node:fs';
import { basename } from 'node:path';
import type { Ms } from '../../base/model/cluster.ts';
import { FlatlineError, getErrorMessage } from '../../base/util/errors.ts';
import { STDIN_DISPLAY_NAME } from '../import/lines.ts';
import { type HeartbeatReceiver, LineSplitter, type OnHeartbeat } from './receiver.ts';

const POLL_INTERVAL_MS: Ms = 50;
/**
 * The time allowed for rotating a log file. If the file is missing for longer, its input counts as ended. The
 * value is a judgement call.
 */
const ROTATION_GRACE_MS: Ms = 500;
/** Matches the path of an anonymous pipe, as in `<(ping db1)`. Such a pipe has only one writer. */
const ANONYMOUS_PIPE_PATTERN = /^\/(?:dev|proc\/self)\/fd\//;
const READ_BLOCK_BYTES = 65_536;

interface OpenFile {
  readonly file: number;
  readonly inode: number;
  position: number;
  lines: LineSplitter;
}

/**
 * Follows a file across rotation and truncation, like `tail -F`. The caller polls it, so it needs no timer.
 */
export class GrowingFile {
  readonly #path: string;
  /**
   * The open files. The last is the file that is currently at the path. After a rotation, the previous file
   * stays open too, because programs keep writing to it until they detect that it was renamed.
   */
  #files: OpenFile[] = [];

  /** Starts at the end of the file, so that existing lines are skipped. */
  constructor(path: string) {
    this.#path = path;
    if (!this.#open() && existsSync(path)) closeSync(openSync(path, 'r'));
    for (const open of this.#files) open.position = fstatSync(open.file).size;
  }

  /** Returns the first lines of the file. */
  head(): string[] {
    const [open] = this.#files;
    if (!open) return [];
    const buffer = Buffer.alloc(READ_BLOCK_BYTES);
    const text = buffer.toString('utf8', 0, readSync(open.file, buffer, 0, READ_BLOCK_BYTES, 0));
    return text.split('\n').slice(0, -1);
  }

  get isMissing(): boolean {
    return !statSync(this.#path, { throwIfNoEntry: false })?.isFile();
  }

  /** Returns the lines that were written since the last call. */
  read(): Buffer[] {
    const lines = this.#files.flatMap(readNewLines);
    if (!this.#open()) return lines;
    const more = readNewLines(this.#files.at(-1)!);
    return [...lines, ...more];
  }

  close(): void {
    for (const { file } of this.#files) closeSync(file);
    this.#files = [];
  }

  /** Opens the file at the path if it is new, and returns whether it did. */
  #open(): boolean {
    const stats = statSync(this.#path, { throwIfNoEntry: false });
    const current = this.#files.at(-1);
    if (!stats?.isFile() || stats.ino === current?.inode) {
      // Close the rotated file once the new file has content, because the writer has then switched to it.
      if (this.#files.length > 1 && current!.position > 0) closeSync(this.#files.shift()!.file);
      return false;
    }
    let file: number;
    try {
      file = openSync(this.#path, 'r');
    } catch {
      // The file has disappeared again, or is not readable yet.
      return false;
    }
    if (this.#files.length > 1) closeSync(this.#files.shift()!.file);
    this.#files.push({ file, inode: fstatSync(file).ino, position: 0, lines: new LineSplitter() });
    return true;
  }
}

function readNewLines(open: OpenFile): Buffer[] {
  const { size } = fstatSync(open.file);
  // The file was truncated, so read it from the start again.
  if (size < open.position) {
    open.position = 0;
    open.lines = new LineSplitter();
  }
  const lines: Buffer[] = [];
  while (open.position < size) {
    const block = Buffer.alloc(Math.min(READ_BLOCK_BYTES, size - open.position));
    const length = readSync(open.file, block, 0, block.length, open.position);
    if (length === 0) break;
    open.position += length;
    lines.push(...open.lines.push(block.subarray(0, length)));
  }
  return lines;
}

interface FollowCallbacks {
  /** Called with the first lines that a file already contains, which do not count as new heartbeats. */
  head(lines: readonly string[]): void;
  /** Called when the source has lost its writer, so that its silence says nothing about the peers. */
  ended(at: Ms): void;
}

type Source = (now: () => Ms, heard: OnHeartbeat) => Promise<HeartbeatReceiver>;

/**
 * Creates a heartbeat source that polls a file or pipe for new lines.
 * @param path the file or pipe, which need not exist yet
 */
export function followFileOrPipe(path: string, callbacks: FollowCallbacks): Source {
  return async (now, heard) => {
    const isPipe = statSync(path, { throwIfNoEntry: false })?.isFIFO() ?? false;
    const file = openOrThrow(path, () => (isPipe ? new Pipe(path) : new GrowingFile(path)));
    if (file instanceof GrowingFile) callbacks.head(file.head());
    const { promise: ended, resolve: end } = Promise.withResolvers<void>();
    // A source that has not appeared yet must not be reported as ended.
    let isActive = false;
    let last = now();
    const timer = setInterval(() => {
      const lines = file.read();
      const at = now();
      for (const line of lines) heard(line, path, at);
      if (lines.length > 0 || !file.isMissing) {
        isActive = true;
        last = at;
      } else if (isActive && (isPipe || at - last > ROTATION_GRACE_MS)) {
        isActive = false;
        callbacks.ended(at);
        if (ANONYMOUS_PIPE_PATTERN.test(path)) end();
      }
    }, POLL_INTERVAL_MS);
    const close = (): void => {
      clearInterval(timer);
      file.close();
    };
    const place = file.isMissing && !isPipe ? `${path} (once it exists)` : path;
    return { places: [place], ...(ANONYMOUS_PIPE_PATTERN.test(path) && { ended }), close };
  };
}

/** A named pipe, which writers may open and close at any time. */
class Pipe {
  readonly #file: number;
  readonly #lines = new LineSplitter();
  isMissing = true;

  constructor(path: string) {
    this.#file = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  }

  read(): Buffer[] {
    const block = Buffer.alloc(READ_BLOCK_BYTES);
    const lines: Buffer[] = [];
    for (;;) {
      const length = this.#readInto(block);
      this.isMissing = length === 0;
      if (!length) return lines;
      lines.push(...this.#lines.push(block.subarray(0, length)));
    }
  }

  close(): void {
    closeSync(this.#file);
  }

  /**
   * Reads available bytes and returns their count: 0 if the pipe has no writer, and undefined if it has no
   * data yet.
   */
  #readInto(block: Buffer): number | undefined {
    try {
      return readSync(this.#file, block, 0, READ_BLOCK_BYTES, null);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'EAGAIN') return undefined;
      throw error;
    }
  }
}

/**
 * Creates a heartbeat source that reads standard input. Unlike a named pipe, it cannot resume after it ends.
 */
export function followStandardInput(
  input: NodeJS.ReadableStream,
  callbacks: Pick<FollowCallbacks, 'ended'>,
): Source {
  return async (now, heard) => {
    const lines = new LineSplitter();
    const ended = new Promise<void>((resolve) => {
      const end = (): void => {
        callbacks.ended(now());
        resolve();
      };
      input.once('end', end);
      input.once('error', end);
    });
    input.on('data', (chunk: Buffer) => {
      const at = now();
      for (const line of lines.push(chunk)) heard(line, STDIN_DISPLAY_NAME, at);
    });
    return { places: [STDIN_DISPLAY_NAME], ended, close: () => void input.pause() };
  };
}

function openOrThrow<T>(path: string, open: () => T): T {
  try {
    if (statSync(path, { throwIfNoEntry: false })?.isDirectory()) throw new Error('it is a directory');
    return open();
  } catch (error) {
    throw new FlatlineError('invalid-file', `cannot read ${basename(path)}: ${getErrorMessage(error)}`, {
      where: path,
      cause: error,
    });
  }
}
