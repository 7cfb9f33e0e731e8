/** SHA-256 for Node and for browsers. A digest is a string of 32 characters, one per byte. */
import { sha256 as nobleSha256 } from '@noble/hashes/sha2.js';
import { builtin } from '../util/builtin.ts';

const crypto = builtin?.('node:crypto');

/** Uses Node's native hash where there is one. Node returns a string in half the time that it takes to return a buffer. */
export const sha256: (text: string) => string = crypto
  ? (text) => crypto.hash('sha256', text, 'binary')
  : portableSha256;

/** SHA-256 without Node's modules. Browsers have a native hash too, but only an asynchronous one. */
export function portableSha256(text: string): string {
  const digest = nobleSha256(new TextEncoder().encode(text));
  return String.fromCharCode(...digest);
}
