/**
 * Estimates the size of payloads that a protocol sends without declaring their size. `bytes_sent` omits these
 * bytes.
 */

/**
 * The number of payloads that are measured exactly before sampling begins. The value is a judgement call: a
 * larger number gives a more exact estimate, but slows the run.
 */
const EXACT_PAYLOADS = 1000;
/** The sampling period, in payloads. A prime avoids aliasing with the rounds of a protocol. */
const SAMPLE_EVERY = 61;
const NUMBER_BYTES = 8;

export class UndeclaredBytesEstimator {
  readonly #headerBytes: number;
  #payloads = 0;

  /**
   * @param headerBytes The scenario's `heartbeat.bytes`, which is assumed to cover a payload of up to that
   * size.
   */
  constructor(headerBytes: number) {
    this.#headerBytes = headerBytes;
  }

  /**
   * Returns the number of bytes that one message adds to the estimate. Takes the arguments of
   * `PatternNode.send`.
   */
  of(kind: string, payload: unknown, bytes: number): number {
    if (payload === undefined || (bytes > 0 && kind !== 'batch')) return 0;
    const isExact = ++this.#payloads <= EXACT_PAYLOADS;
    if (!isExact && this.#payloads % SAMPLE_EVERY !== 0) return 0;
    // A batch's declared size covers only the parts that declare a size, so each part is checked.
    const parts = bytes > 0 && Array.isArray(payload) ? payload : [{ payload, bytes }];
    let excess = 0;
    for (const part of parts) {
      if (part?.bytes === 0) excess += Math.max(0, estimateBytes(part.payload) - this.#headerBytes);
    }
    return isExact ? excess : excess * SAMPLE_EVERY;
  }
}

/** Estimates the size of plain data in bytes, assuming a binary encoding without framing. */
function estimateBytes(payload: unknown): number {
  const seen = new Set<object>();
  const pending = [payload];
  let size = 0;
  while (pending.length > 0) {
    const value = pending.pop();
    if (typeof value === 'string') size += value.length;
    else if (typeof value === 'number') size += NUMBER_BYTES;
    else if (typeof value !== 'object' || value === null) size += 1;
    else if (ArrayBuffer.isView(value) || value instanceof ArrayBuffer) size += value.byteLength;
    else if (!seen.has(value)) {
      seen.add(value);
      const parts = Symbol.iterator in value ? (value as Iterable<unknown>) : Object.entries(value);
      for (const part of parts) pending.push(part);
    }
  }
  return size;
}
