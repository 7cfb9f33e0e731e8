/** SHA-256 for Node and for browsers. A digest is a string of 32 characters, one per byte. */
import { sha256 as nobleSha256 } from '@noble/hashes/sha2.js';
import { getNodeBuiltinModule } from '../util/builtin.ts';

const crypto = getNodeBuiltinModule?.('node:crypto');

/**
 * Returns the SHA-256 digest of a text as a binary string. Uses Node's native hash if available, which
 * returns a string in half the time that it takes to return a buffer.
 */
export const sha256: (text: string) => string = crypto
  ? (text) => crypto.hash('sha256', text, 'binary')
  : portableSha256;

/** Computes SHA-256 in plain JavaScript. Browsers have a native hash too, but its API is asynchronous. */
export function portableSha256(text: string): string {
  const digest = nobleSha256(new TextEncoder().encode(text));
  return String.fromCharCode(...digest);
}
