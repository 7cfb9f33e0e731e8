/**
 * Records the writes of `flatline outage` on disk and in memory. If the disk fills up while a fault is in
 * place, the trial can then still finish and be scored.
 */
import { closeSync, openSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { writeFailedError } from '../../../base/util/errors.ts';
import {
  encodeJournalRecord,
  JOURNAL_HEADER,
  JournalReader,
  type JournalRecord,
  RECORD_BYTES,
  SHARDED_JOURNAL_VERSION,
} from '../../../trace/journal.ts';
import { type JournalChecksum, WRITES_JOURNAL_FILE } from './format.ts';
import { RunningChecksum } from './writes-journal.ts';

const INITIAL_CAPACITY_BYTES = 1024 * RECORD_BYTES;

export class BufferedWritesJournal {
  readonly #path: string;
  readonly #file: number;
  readonly #checksum = new RunningChecksum();
  #bytes = Buffer.alloc(INITIAL_CAPACITY_BYTES);
  #usedBytes = 0;
  #flushedBytes = 0;

  /** Creates the journal in a directory. Throws if the file already exists. */
  constructor(folder: string) {
    this.#path = join(folder, WRITES_JOURNAL_FILE);
    try {
      this.#file = openSync(this.#path, 'wx');
    } catch (error) {
      throw this.#writeError(error);
    }
    this.#buffer(JOURNAL_HEADER);
  }

  /** Declares that the journal holds the writes to several shards. Call this before anything is flushed. */
  markAsSharded(): void {
    encodeJournalRecord({ ...JOURNAL_HEADER, seq: SHARDED_JOURNAL_VERSION }, this.#bytes);
  }

  /** Appends a record. Never throws: a record that cannot be written to disk waits for the next flush. */
  write(record: JournalRecord): void {
    this.#buffer(record);
    this.#checksum.add(record);
    try {
      this.flush();
    } catch {
      // The measurement flushes between trials, and stops there if the disk still fails.
    }
  }

  /** Writes all buffered records to disk, or throws `disk-full` or `write-failed`. */
  flush(): void {
    try {
      while (this.#flushedBytes < this.#usedBytes)
        this.#flushedBytes += writeSync(
          this.#file,
          this.#bytes.subarray(this.#flushedBytes, this.#usedBytes),
        );
    } catch (error) {
      throw this.#writeError(error);
    }
  }

  get checksum(): JournalChecksum {
    return this.#checksum.value;
  }

  /** Returns all records so far, including those that are not on disk. */
  read(): JournalReader {
    return new JournalReader(this.#bytes.subarray(0, this.#usedBytes));
  }

  close(): void {
    closeSync(this.#file);
  }

  #buffer(record: JournalRecord): void {
    if (this.#usedBytes === this.#bytes.length)
      this.#bytes = Buffer.concat([this.#bytes], 2 * this.#usedBytes);
    encodeJournalRecord(record, this.#bytes.subarray(this.#usedBytes));
    this.#usedBytes += RECORD_BYTES;
  }

  #writeError(error: unknown): Error {
    const fix = 'choose a writable directory with --out';
    return writeFailedError(`cannot write ${WRITES_JOURNAL_FILE}`, error, this.#path, fix);
  }
}
