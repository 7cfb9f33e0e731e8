/**
 * Lets `flatline watch` keep running when its output is redirected to a file on a full disk. Lines are queued
 * until there is space, and no partial line is left in the file.
 */
import { fstatSync, ftruncateSync, writeSync } from 'node:fs';
import { asDiskFullError } from '../../../base/util/errors.ts';
import { Terminal, type TextOutputStream } from '../terminal.ts';

/** The maximum number of output lines to queue while the disk is full. Further lines are dropped. */
const MAX_QUEUED_LINES = 10_000;

class QueuedFileWriter implements TextOutputStream {
  readonly #file: number;
  readonly #queue: Buffer[] = [];
  /** How many bytes of the first queued line have already been written. */
  #writtenBytes = 0;

  constructor(file: number) {
    this.#file = file;
  }

  write(text: string): void {
    if (this.#queue.length < MAX_QUEUED_LINES) this.#queue.push(Buffer.from(text));
    this.flush();
  }

  flush(): void {
    try {
      for (let first = this.#queue[0]; first; first = this.#queue[0]) {
        this.#writtenBytes += writeSync(this.#file, first, this.#writtenBytes);
        if (this.#writtenBytes < first.length) continue;
        this.#queue.shift();
        this.#writtenBytes = 0;
      }
    } catch (error) {
      if (!asDiskFullError(error)) throw error;
    }
  }

  close(): void {
    this.flush();
    if (this.#writtenBytes > 0)
      ftruncateSync(this.#file, Math.max(0, fstatSync(this.#file).size - this.#writtenBytes));
    this.#queue.length = 0;
    this.#writtenBytes = 0;
  }
}

/** A terminal that queues its output while the disk is full, for streams that are redirected to a file. */
export class DiskFullTolerantTerminal extends Terminal {
  readonly #files: readonly QueuedFileWriter[];

  constructor({ stdout, stderr, env }: Terminal) {
    // If stdout and stderr go to the same file (2>&1), they share a queue. Different files get separate
    // queues, because only one of their disks may be full.
    const files = new Map<string, QueuedFileWriter>();
    const withQueue = (output: TextOutputStream): TextOutputStream => {
      const { fd } = output as { readonly fd?: number };
      if (fd === undefined) return output;
      const stats = fstatSync(fd);
      if (!stats.isFile()) return output;
      const key = `${stats.dev} ${stats.ino}`;
      return files.getOrInsertComputed(key, () => new QueuedFileWriter(fd));
    };
    super({ stdout: withQueue(stdout), stderr: withQueue(stderr), env });
    this.#files = [...files.values()];
  }

  /** Writes as many queued lines as fit on the disk. */
  flush(): void {
    for (const file of this.#files) file.flush();
  }

  /**
   * Flushes one last time, removes a partially written line, and discards the lines that are still queued.
   */
  close(): void {
    for (const file of this.#files) file.close();
  }
}
