/** Estimates the size of payloads that a pattern sends without declaring one, which `bytes_sent` leaves out. */

/** So many payloads are all measured. */
const EXACT_PAYLOADS = 1000;
/** Then one in so many is. A prime, so that it does not fall in step with the rounds of a pattern. */
const SAMPLE_EVERY = 61;
const NUMBER_BYTES = 8;

export class UndeclaredBytes {
  readonly #headerBytes: number;
  #payloads = 0;

  /** @param headerBytes `heartbeat.bytes` of the scenario, which is taken to cover a payload of up to that size */
  constructor(headerBytes: number) {
    this.#headerBytes = headerBytes;
  }

  /** What one message adds to the estimate, given the arguments of `send`. */
  of(kind: string, payload: unknown, bytes: number): number {
    if (payload === undefined || (bytes > 0 && kind !== 'batch')) return 0;
    const isExact = ++this.#payloads <= EXACT_PAYLOADS;
    if (!isExact && this.#payloads % SAMPLE_EVERY !== 0) return 0;
    // a batch declares only what its parts declare
    const parts = bytes > 0 && Array.isArray(payload) ? payload : [{ payload, bytes }];
    let excess = 0;
    for (const part of parts) {
      if (part?.bytes === 0) excess += Math.max(0, sizeOf(part.payload) - this.#headerBytes);
    }
    return isExact ? excess : excess * SAMPLE_EVERY;
  }
}

/** The size of plain data in a binary encoding without framing. */
function sizeOf(payload: unknown): number {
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
