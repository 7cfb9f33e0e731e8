/** Reads files while they grow, also after they were replaced, and pipes. */
import { closeSync, constants, existsSync, fstatSync, openSync, readSync, statSync } from 'node:fs';
import { basename } from 'node:path';
import type { Ms } from '../../base/model.ts';
import { FlatlineError, messageOf } from '../../base/util/errors.ts';
import { STANDARD_INPUT } from '../import/lines.ts';
import { Lines, type OnHeartbeat, type Receiver } from './receiver.ts';

const LOOK_EVERY: Ms = 50;
/** A file is replaced within this time. If it is missing for longer, nobody writes it any more. */
const REPLACED_WITHIN: Ms = 500;
/** A pipe without a name, as in `<(ping db1)`, has one writer. */
const NAMELESS = /^\/(?:dev|proc\/self)\/fd\//;
const BLOCK = 65_536;

interface OpenFile {
  readonly file: number;
  readonly inode: number;
  position: number;
  lines: Lines;
}

/** A file as `tail -F` sees it. Uses no clock. */
export class GrowingFile {
  readonly #path: string;
  /** The last one is at the path. Programs write to the one before until they notice that it was renamed. */
  #files: OpenFile[] = [];

  /** What is in the file already is no news. */
  constructor(path: string) {
    this.#path = path;
    if (!this.#open() && existsSync(path)) closeSync(openSync(path, 'r'));
    for (const open of this.#files) open.position = fstatSync(open.file).size;
  }

  /** The first lines of the file. */
  head(): string[] {
    const [open] = this.#files;
    if (!open) return [];
    const buffer = Buffer.alloc(BLOCK);
    const text = buffer.toString('utf8', 0, readSync(open.file, buffer, 0, BLOCK, 0));
    return text.split('\n').slice(0, -1);
  }

  get isMissing(): boolean {
    return !statSync(this.#path, { throwIfNoEntry: false })?.isFile();
  }

  /** The lines that were written since the last call. */
  read(): Buffer[] {
    const lines = this.#files.flatMap(newLines);
    if (!this.#open()) return lines;
    const more = newLines(this.#files.at(-1)!);
    return [...lines, ...more];
  }

  close(): void {
    for (const { file } of this.#files) closeSync(file);
    this.#files = [];
  }

  /** Whether there is another file at the path. */
  #open(): boolean {
    const found = statSync(this.#path, { throwIfNoEntry: false });
    const current = this.#files.at(-1);
    if (!found?.isFile() || found.ino === current?.inode) {
      // whoever writes to the new file has left the old one
      if (this.#files.length > 1 && current!.position > 0) closeSync(this.#files.shift()!.file);
      return false;
    }
    let file: number;
    try {
      file = openSync(this.#path, 'r');
    } catch {
      // it is gone again, or not for us yet
      return false;
    }
    if (this.#files.length > 1) closeSync(this.#files.shift()!.file);
    this.#files.push({ file, inode: fstatSync(file).ino, position: 0, lines: new Lines() });
    return true;
  }
}

function newLines(open: OpenFile): Buffer[] {
  const { size } = fstatSync(open.file);
  // it was emptied, and written from the start again
  if (size < open.position) [open.position, open.lines] = [0, new Lines()];
  const all: Buffer[] = [];
  while (open.position < size) {
    const block = Buffer.alloc(Math.min(BLOCK, size - open.position));
    const length = readSync(open.file, block, 0, block.length, open.position);
    if (length === 0) break;
    open.position += length;
    all.push(...open.lines.push(block.subarray(0, length)));
  }
  return all;
}

interface Followed {
  /** The first lines of a file, which are no news. */
  head(lines: readonly string[]): void;
  /** Nobody writes any more: what was heard here says nothing about the peers. */
  ended(at: Ms): void;
}

type Source = (now: () => Ms, heard: OnHeartbeat) => Promise<Receiver>;

/** @param path of a file or a pipe; it may appear later */
export function follow(path: string, followed: Followed): Source {
  return async (now, heard) => {
    const isPipe = statSync(path, { throwIfNoEntry: false })?.isFIFO() ?? false;
    const file = orUnreadable(path, () => (isPipe ? new Pipe(path) : new GrowingFile(path)));
    if (file instanceof GrowingFile) followed.head(file.head());
    const { promise: ended, resolve: end } = Promise.withResolvers<void>();
    // what has not begun cannot end
    let isThere = false;
    let last = now();
    const timer = setInterval(() => {
      const lines = file.read();
      const at = now();
      for (const line of lines) heard(line, path, at);
      if (lines.length > 0 || !file.isMissing) {
        isThere = true;
        last = at;
      } else if (isThere && (isPipe || at - last > REPLACED_WITHIN)) {
        isThere = false;
        followed.ended(at);
        if (NAMELESS.test(path)) end();
      }
    }, LOOK_EVERY);
    const close = (): void => {
      clearInterval(timer);
      file.close();
    };
    const place = file.isMissing && !isPipe ? `${path} (once it exists)` : path;
    return { places: [place], ...(NAMELESS.test(path) && { ended }), close };
  };
}

/** A named pipe. Writers come and go. */
class Pipe {
  readonly #file: number;
  readonly #lines = new Lines();
  isMissing = true;

  constructor(path: string) {
    this.#file = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  }

  read(): Buffer[] {
    const block = Buffer.alloc(BLOCK);
    const all: Buffer[] = [];
    for (;;) {
      const length = this.#readInto(block);
      this.isMissing = length === 0;
      if (!length) return all;
      all.push(...this.#lines.push(block.subarray(0, length)));
    }
  }

  close(): void {
    closeSync(this.#file);
  }

  /** 0 if nobody writes, undefined if there is nothing yet. */
  #readInto(block: Buffer): number | undefined {
    try {
      return readSync(this.#file, block, 0, BLOCK, null);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'EAGAIN') return undefined;
      throw error;
    }
  }
}

/** Standard input, which ends for good. */
export function followInput(input: NodeJS.ReadableStream, followed: Pick<Followed, 'ended'>): Source {
  return async (now, heard) => {
    const lines = new Lines();
    const ended = new Promise<void>((resolve) => {
      const end = (): void => {
        followed.ended(now());
        resolve();
      };
      input.once('end', end);
      input.once('error', end);
    });
    input.on('data', (chunk: Buffer) => {
      const at = now();
      for (const line of lines.push(chunk)) heard(line, STANDARD_INPUT, at);
    });
    return { places: [STANDARD_INPUT], ended, close: () => void input.pause() };
  };
}

function orUnreadable<T>(path: string, open: () => T): T {
  try {
    if (statSync(path, { throwIfNoEntry: false })?.isDirectory()) throw new Error('it is a directory');
    return open();
  } catch (error) {
    throw new FlatlineError('invalid-file', `cannot read ${basename(path)}: ${messageOf(error)}`, {
      where: path,
      cause: error,
    });
  }
}
