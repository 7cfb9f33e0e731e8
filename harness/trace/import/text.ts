/** Texts as programs save them: any usual encoding and line end becomes UTF-8 with line feeds. */
import { isUtf8 } from 'node:buffer';
import { TextDecoder } from 'node:util';

type Chunks = AsyncIterable<Uint8Array>;

const NUL = 0;
const LINE_FEED = 10;
const RETURN = 13;
/** Enough to see in which half of each character the zeros are. */
const SAMPLE = 1000;

/** Windows PowerShell and Notepad write UTF-16, mostly with a byte order mark. */
export function utf16In(head: Buffer): 'utf-16le' | 'utf-16be' | undefined {
  if (head[0] === 0xff && head[1] === 0xfe) return 'utf-16le';
  if (head[0] === 0xfe && head[1] === 0xff) return 'utf-16be';
  const start = head.subarray(0, SAMPLE);
  const zeros = [0, 1].map((half) => start.filter((byte, i) => byte === NUL && i % 2 === half).length);
  const [even, odd] = zeros as [number, number];
  // a program or a picture has other control characters too
  if (even + odd < start.length / 4 || start.some((byte) => byte > 0 && byte < 9)) return undefined;
  return even === 0 ? 'utf-16le' : odd === 0 ? 'utf-16be' : undefined;
}

/** @param head the first of these bytes, which say how the text was saved */
export async function* plainText(bytes: Chunks, head: Buffer): Chunks {
  const encoding = utf16In(head);
  const isMac = head.includes(RETURN) && !head.includes(LINE_FEED);
  const text = encoding
    ? decoded(bytes, encoding)
    : withoutLegacy(bytes, isMac ? 'macintosh' : 'windows-1252');
  for await (const chunk of text) {
    yield isMac ? chunk.map((byte) => (byte === RETURN ? LINE_FEED : byte)) : chunk;
  }
}

async function* decoded(bytes: Chunks, encoding: string): Chunks {
  const decoder = new TextDecoder(encoding);
  for await (const chunk of bytes) yield Buffer.from(decoder.decode(chunk, { stream: true }));
  yield Buffer.from(decoder.decode());
}

/** UTF-8 stays as it is. From the first letter on that is none, the text has a single byte for each. */
async function* withoutLegacy(bytes: Chunks, encoding: string): Chunks {
  let legacy: TextDecoder | undefined;
  let rest = Buffer.alloc(0);
  for await (const chunk of bytes) {
    const all = rest.length > 0 ? Buffer.concat([rest, chunk]) : chunk;
    const end = legacy ? all.length : all.length - cutOff(all);
    const whole = all.subarray(0, end);
    if (!legacy && !isUtf8(whole)) legacy = new TextDecoder(encoding);
    rest = Buffer.from(all.subarray(end));
    yield legacy ? Buffer.from(legacy.decode(whole)) : whole;
  }
  yield legacy || !isUtf8(rest) ? Buffer.from(new TextDecoder(encoding).decode(rest)) : rest;
}

/** How many of the last bytes begin a character whose end is still missing. */
function cutOff(bytes: Uint8Array): number {
  for (let length = 1; length <= Math.min(3, bytes.length); length++) {
    const byte = bytes[bytes.length - length]!;
    if (byte < 0x80) return 0;
    if (byte >= 0xc0) return byte >= 0xf0 || (byte >= 0xe0 && length < 3) || length < 2 ? length : 0;
  }
  return 0;
}
