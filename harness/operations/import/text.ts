/** Converts text in any common encoding and line ending to UTF-8 with line feeds. */
import { isUtf8 } from 'node:buffer';
import { TextDecoder } from 'node:util';

type Chunks = AsyncIterable<Uint8Array>;

const NUL = 0;
const LINE_FEED = 10;
const CARRIAGE_RETURN = 13;
/**
 * The number of bytes that are inspected to tell whether the zero bytes of UTF-16 are at even or odd offsets.
 */
const SAMPLE_BYTES = 1000;

/**
 * Returns the byte order if the text is UTF-16, and undefined if it is not. Windows PowerShell and Notepad
 * write UTF-16, usually with a byte order mark.
 */
export function detectUtf16Encoding(head: Buffer): 'utf-16le' | 'utf-16be' | undefined {
  if (head[0] === 0xff && head[1] === 0xfe) return 'utf-16le';
  if (head[0] === 0xfe && head[1] === 0xff) return 'utf-16be';
  const start = head.subarray(0, SAMPLE_BYTES);
  const countZeros = (parity: number): number =>
    start.filter((byte, i) => byte === NUL && i % 2 === parity).length;
  const even = countZeros(0);
  const odd = countZeros(1);
  // Binary files such as programs and images also have zero bytes, but have other control characters too.
  if (even + odd < start.length / 4 || start.some((byte) => byte > 0 && byte < 9)) return undefined;
  return even === 0 ? 'utf-16le' : odd === 0 ? 'utf-16be' : undefined;
}

/**
 * Converts a stream of text to UTF-8, and classic Mac line endings to line feeds.
 * @param head The start of the same stream, from which the encoding and line ending are detected.
 */
export async function* convertToUtf8Text(bytes: Chunks, head: Buffer): Chunks {
  const encoding = detectUtf16Encoding(head);
  const isMac = head.includes(CARRIAGE_RETURN) && !head.includes(LINE_FEED);
  const text = encoding
    ? transcodeToUtf8(bytes, encoding)
    : decodeWithLegacyFallback(bytes, isMac ? 'macintosh' : 'windows-1252');
  for await (const chunk of text) {
    yield isMac ? chunk.map((byte) => (byte === CARRIAGE_RETURN ? LINE_FEED : byte)) : chunk;
  }
}

async function* transcodeToUtf8(bytes: Chunks, encoding: string): Chunks {
  const decoder = new TextDecoder(encoding);
  for await (const chunk of bytes) yield Buffer.from(decoder.decode(chunk, { stream: true }));
  yield Buffer.from(decoder.decode());
}

/**
 * Passes valid UTF-8 through. From the first chunk that is not valid UTF-8, it decodes the text with the
 * given single-byte encoding.
 */
async function* decodeWithLegacyFallback(bytes: Chunks, encoding: string): Chunks {
  let legacy: TextDecoder | undefined;
  let rest = Buffer.alloc(0);
  for await (const chunk of bytes) {
    const pending = rest.length > 0 ? Buffer.concat([rest, chunk]) : chunk;
    const end = legacy ? pending.length : pending.length - countIncompleteBytes(pending);
    const complete = pending.subarray(0, end);
    if (!legacy && !isUtf8(complete)) legacy = new TextDecoder(encoding);
    rest = Buffer.from(pending.subarray(end));
    yield legacy ? Buffer.from(legacy.decode(complete)) : complete;
  }
  yield legacy || !isUtf8(rest) ? Buffer.from(new TextDecoder(encoding).decode(rest)) : rest;
}

/** Returns the number of trailing bytes that belong to an incomplete UTF-8 character. */
function countIncompleteBytes(bytes: Uint8Array): number {
  for (let length = 1; length <= Math.min(3, bytes.length); length++) {
    const byte = bytes[bytes.length - length]!;
    if (byte < 0x80) return 0;
    if (byte >= 0xc0) return byte >= 0xf0 || (byte >= 0xe0 && length < 3) || length < 2 ? length : 0;
  }
  return 0;
}
