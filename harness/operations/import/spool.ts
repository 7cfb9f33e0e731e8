/** Keeps records for a second pass, because a log can be read only once and may not fit in memory. */
import type { ScratchFile } from './scratch.ts';

const BLOCK_CHARACTERS = 2 ** 20;
const BYTES_PER_NUMBER = Float64Array.BYTES_PER_ELEMENT;

/** An append-only list of records that spills to disk. Records must be JSON-serializable. */
export class DiskBackedRecordList<T> {
  readonly #scratch: ScratchFile;
  readonly #blocks: { readonly position: number; readonly bytes: number }[] = [];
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
    const text = this.#pendingAsJson();
    const bytes = Buffer.byteLength(text);
    const block = new Float64Array(Math.ceil(bytes / BYTES_PER_NUMBER));
    Buffer.from(block.buffer).write(text);
    this.#blocks.push({ position: this.#scratch.append(block), bytes });
    this.#pending = [];
    this.#characters = 0;
  }

  /** Yields all records in blocks, in the order in which they were pushed. */
  async *blocks(): AsyncGenerator<T[]> {
    for (const { position, bytes } of this.#blocks) {
      const block = new Float64Array(Math.ceil(bytes / BYTES_PER_NUMBER));
      await this.#scratch.read(position, block);
      yield JSON.parse(Buffer.from(block.buffer, 0, bytes).toString());
    }
    yield JSON.parse(this.#pendingAsJson());
  }

  #pendingAsJson(): string {
    return `[${this.#pending.join(',')}]`;
  }
}
