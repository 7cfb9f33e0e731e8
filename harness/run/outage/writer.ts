import type { Ms } from '../../base/model.ts';

/** Writes numbers to the cluster that `flatline outage` measures, and reads them back if it can. */
export interface OutageWriter {
  /** The default time between two writes. */
  readonly pace: Ms;
  /** The largest number of writes that may be pending at once. */
  readonly atOnce: number;
  /** Writes a number, and resolves when the cluster has stored it. */
  write(number: number, stop: AbortSignal): Promise<void>;
  /** Returns all stored numbers. Absent if the writer cannot read. */
  read?(stop: AbortSignal): Promise<readonly number[]>;
}

/**
 * Replaces each `{n}` in a command or URL with the write's number, by which a read-back later finds the
 * write.
 */
export function substituteWriteNumber(text: string, number: number): string {
  return text.replaceAll('{n}', String(number));
}
