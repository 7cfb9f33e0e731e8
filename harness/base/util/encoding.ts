/** Decodes users' text. It is UTF-8, unless a byte order mark says that it is UTF-16. */
import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js';
import { FlatlineError } from './errors.ts';

/** What a decoder does with invalid bytes: it throws, or replaces them with `REPLACEMENT_CHARACTER`. */
export type DecodingMode = 'strict' | 'lenient';

export const REPLACEMENT_CHARACTER = '\uFFFD';

/** Returns a decoder for the text that starts with `head`. The decoder drops the byte order mark. */
export function createTextDecoder(head: Uint8Array, mode: DecodingMode): InstanceType<typeof TextDecoder> {
  return new TextDecoder(getBOMEncoding(head) ?? 'utf-8', { fatal: mode === 'strict' });
}

/** @param kind what the file is, such as "config file" */
export function notUtf8Error(kind: string, where: string): FlatlineError {
  return new FlatlineError('invalid-file', `the ${kind} is not UTF-8 text`, {
    where,
    fix: 'save it as UTF-8, or convert it with iconv',
  });
}
