/** Keeps data on disk for a second pass, because a log can be read only once and may not fit in memory. */
import { closeSync, openSync, readSync, rmSync, writeFileSync } from 'node:fs';
import { setImmediate } from 'node:timers/promises';

export interface ScratchExtent {
  readonly position: number;
  readonly length: number;
}

/** A temporary file that is unlinked as soon as it is open, so a killed process leaves nothing behind. */
export class ScratchFile implements Disposable {
  readonly #path: string;
  #file: number | undefined;
  #end = 0;

  /** The file is created on the first write. */
  constructor(path: string) {
    this.#path = path;
  }

  append(bytes: Uint8Array): ScratchExtent {
    if (this.#file === undefined) {
      this.#file = openSync(this.#path, 'w+');
      rmSync(this.#path);
    }
    writeFileSync(this.#file, bytes);
    this.#end += bytes.length;
    return { position: this.#end - bytes.length, length: bytes.length };
  }

  read({ position, length }: ScratchExtent): ArrayBuffer {
    const bytes = new Uint8Array(length);
    if (readSync(this.#file!, bytes, { position }) < length)
      throw new RangeError('the scratch file is too short');
    return bytes.buffer;
  }

  [Symbol.dispose](): void {
    if (this.#file !== undefined) closeSync(this.#file);
  }
}

const BLOCK_CHARACTERS = 2 ** 20;

/** An append-only list of records that spills to disk. Records must be JSON-serializable. */
export class DiskBackedRecordList<T> {
  readonly #scratch: ScratchFile;
  readonly #blocks: ScratchExtent[] = [];
  #pending: string[] = [];
  #characters = 0;

  constructor(scratch: ScratchFile) {
    this.#scratch = scratch;
  }

  push(record: T): void {
    const json = JSON.stringify(record);
    this.#pending.push(json);
    this.#characters += json.length;
    if (this.#characters < BLOCK_CHARACTERS) return;
    this.#blocks.push(this.#scratch.append(Buffer.from(`[${this.#pending.join(',')}]`)));
    this.#pending = [];
    this.#characters = 0;
  }

  /** Calls `each` with all records, in the order in which they were pushed. */
  async forEach(each: (record: T) => void): Promise<void> {
    for (const block of this.#blocks) {
      for (const record of JSON.parse(Buffer.from(this.#scratch.read(block)).toString())) each(record);
      // A signal handler runs only between two turns of the event loop.
      await setImmediate();
    }
    for (const json of this.#pending) each(JSON.parse(json));
  }
}
