/**
 * Rejects a log that is not UTF-8. Its invalid bytes are decoded as replacement characters, which would merge
 * the names of peers, and hide months and the unit µs.
 */
import { notUtf8Error, REPLACEMENT_CHARACTER } from '../../base/util/encoding.ts';
import type { TextLogSource } from './lines.ts';

const LINE_FEED = 10;

/** Returns the same log, whose bytes throw at the first replacement character. */
export function rejectUndecodedText(log: TextLogSource): TextLogSource {
  return { ...log, bytes: checkChunks(log) };
}

async function* checkChunks({ file, bytes }: TextLogSource): AsyncIterable<Uint8Array> {
  let line = 1;
  for await (const chunk of bytes) {
    const buffer = Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length);
    const at = buffer.indexOf(REPLACEMENT_CHARACTER);
    line += countLineFeeds(at < 0 ? buffer : buffer.subarray(0, at));
    if (at >= 0) throw notUtf8Error('log', `${file}:${line}`);
    yield chunk;
  }
}

function countLineFeeds(buffer: Buffer): number {
  let count = 0;
  for (let at = buffer.indexOf(LINE_FEED); at >= 0; at = buffer.indexOf(LINE_FEED, at + 1)) count++;
  return count;
}
