/**
 * Serialises and compresses the data that a run and its workers exchange, within size limits that both sides
 * enforce.
 */
import { deserialize, serialize } from 'node:v8';
import { constants, zstdCompressSync, zstdDecompressSync } from 'node:zlib';
import { FlatlineError } from '../util/errors.ts';

/** The limit for a compressed payload. Redis accepts at most 512 MB in one value. */
const MAX_COMPRESSED_BYTES = 256 * 2 ** 20;
const MAX_UNCOMPRESSED_BYTES = 2 * 2 ** 30;
const FAST_COMPRESSION = { params: { [constants.ZSTD_c_compressionLevel]: 1 } };

/**
 * Serialises and compresses a value. Throws if the result is too large.
 * @param what names the value in the error message, such as `a job`
 */
export function encodeWorkerPayload(value: unknown, what: string): Buffer {
  const packed = zstdCompressSync(serialize(value), FAST_COMPRESSION);
  if (packed.length <= MAX_COMPRESSED_BYTES) return packed;
  throw new FlatlineError(
    'too-large',
    `${what} is ${Math.round(packed.length / 2 ** 20)} MB, but workers accept at most ${MAX_COMPRESSED_BYTES / 2 ** 20} MB`,
    { fix: 'run without --workers' },
  );
}

export function decodeWorkerPayload(packed: Uint8Array): unknown {
  return deserialize(zstdDecompressSync(packed, { maxOutputLength: MAX_UNCOMPRESSED_BYTES }));
}
