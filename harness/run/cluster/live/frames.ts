/** The wire format of the messages between live nodes. */
import { crc32 } from 'node:zlib';
import type { Heartbeat } from '../push.ts';

const MAGIC = 0xf1a7;
const HEADER_BYTES = 32;
/** The maximum size of a message on the wire. Larger messages would be too slow to decode. */
const MAX_FRAME_BYTES = 1 << 24;

export interface MessageFrame {
  /** Index of the sending node. */
  readonly from: number;
  readonly message: Heartbeat;
  /** The bytes after the header, zero-padded to the size of the frame. */
  readonly body: Buffer;
}

/**
 * Encodes a frame. The little-endian layout is: magic u16, from u16, length u32, seq u32, incarnation u32,
 * sentAt f64, CRC-32 of the body u32, CRC-32 of the preceding header bytes u32, body.
 * @param size The minimum size of the whole frame in bytes. The frame grows if the header and body need more.
 */
export function encodeFrame(
  { from, message, body }: Omit<MessageFrame, 'body'> & { body?: Buffer },
  size: number,
): Buffer {
  const length = Math.max(size, HEADER_BYTES + (body?.length ?? 0));
  if (length > MAX_FRAME_BYTES)
    throw new RangeError(`a message of ${length} bytes is too large (at most ${MAX_FRAME_BYTES})`);
  const frame = Buffer.alloc(length);
  body?.copy(frame, HEADER_BYTES);
  frame.writeUInt16LE(MAGIC, 0);
  frame.writeUInt16LE(from, 2);
  frame.writeUInt32LE(length, 4);
  frame.writeUInt32LE(message.seq, 8);
  frame.writeUInt32LE(message.incarnation, 12);
  frame.writeDoubleLE(message.sentAt, 16);
  frame.writeUInt32LE(crc32(frame.subarray(HEADER_BYTES)), 24);
  frame.writeUInt32LE(crc32(frame.subarray(0, 28)), 28);
  return frame;
}

/**
 * Extracts frames from the chunks of a connection. Toxiproxy may drop any chunk and so truncate a frame
 * anywhere. The decoder then resynchronises using the magic number, length and checksums.
 */
export class FrameDecoder {
  #rest: Buffer = Buffer.alloc(0);

  push(chunk: Buffer): MessageFrame[] {
    const bytes = this.#rest.length === 0 ? chunk : Buffer.concat([this.#rest, chunk]);
    const frames: MessageFrame[] = [];
    let at = findHeader(bytes, 0);
    while (at + HEADER_BYTES <= bytes.length) {
      const end = at + bytes.readUInt32LE(at + 4);
      const body = bytes.subarray(at + HEADER_BYTES, end);
      if (end <= bytes.length && bytes.readUInt32LE(at + 24) === crc32(body)) {
        frames.push(decodeFrameAt(bytes, at, body));
        at = findHeader(bytes, end);
        continue;
      }
      const next = findHeader(bytes, at + 1);
      // Wait for the rest of the frame, unless another frame has already begun.
      if (end > bytes.length && next + HEADER_BYTES > bytes.length) break;
      at = next;
    }
    this.#rest = Buffer.from(bytes.subarray(at));
    return frames;
  }
}

/**
 * Returns the offset of the next valid header. If there is none, returns the offset of the trailing bytes
 * that could still become a header.
 */
function findHeader(bytes: Buffer, from: number): number {
  let at = from;
  while (at + HEADER_BYTES <= bytes.length && !isHeader(bytes, at)) at++;
  return at;
}

function isHeader(bytes: Buffer, at: number): boolean {
  return (
    bytes.readUInt16LE(at) === MAGIC && bytes.readUInt32LE(at + 28) === crc32(bytes.subarray(at, at + 28))
  );
}

function decodeFrameAt(bytes: Buffer, at: number, body: Buffer): MessageFrame {
  return {
    from: bytes.readUInt16LE(at + 2),
    message: {
      kind: 'heartbeat',
      seq: bytes.readUInt32LE(at + 8),
      incarnation: bytes.readUInt32LE(at + 12),
      sentAt: bytes.readDoubleLE(at + 16),
    },
    body,
  };
}
