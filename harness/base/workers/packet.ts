/** Data on its way between a run and its workers: compressed, and never larger than both accept. */
import { deserialize, serialize } from 'node:v8';
import { constants, zstdCompressSync, zstdDecompressSync } from 'node:zlib';
import { FlatlineError } from '../util/errors.ts';

/** Redis accepts 512 MB in one value. */
const MOST_PACKED = 256 * 2 ** 20;
const MOST_PLAIN = 2 * 2 ** 30;
const FAST = { params: { [constants.ZSTD_c_compressionLevel]: 1 } };

/** @param what for errors, such as `the recording` */
export function pack(value: unknown, what: string): Buffer {
  const packed = zstdCompressSync(serialize(value), FAST);
  if (packed.length <= MOST_PACKED) return packed;
  throw new FlatlineError(
    'too-large',
    `${what} is ${Math.round(packed.length / 2 ** 20)} MB, but workers accept at most ${MOST_PACKED / 2 ** 20} MB`,
    { fix: 'run without --workers' },
  );
}

export function unpack(packed: Uint8Array): unknown {
  return deserialize(zstdDecompressSync(packed, { maxOutputLength: MOST_PLAIN }));
}
