/** Sends and receives the messages of live nodes over TCP. */
import { connect, createServer, type Socket } from 'node:net';
import { crc32 } from 'node:zlib';
import type { Ms, Transport } from '../../../base/model.ts';
import { MOST_WAITING } from '../cluster.ts';
import type { Heartbeat } from '../push.ts';

const HOST = '127.0.0.1';
/** The listen backlog: how many connections can queue while the node is paused. The kernel may cap it. */
const BACKLOG = 4096;
/** Heartbeats are dropped while a connection has this many unsent bytes. */
const MAX_QUEUED_BYTES = 1 << 20;

export interface Sender {
  send(frame: Buffer): void;
}

/**
 * Creates a sender for one link. No connection is opened before the first message.
 * @param port The local port of the link's proxy.
 * @param opened Called whenever the `stream` transport opens a connection.
 */
export function senderTo(port: number, transport: Transport, opened: () => void): Sender {
  return transport === 'oneshot' ? new OneShotSender(port) : new StreamSender(port, opened);
}

/**
 * Listens on a loopback port and passes each frame to `received`. The arrival time is taken before decoding.
 */
export function listen(port: number, received: (frame: Frame, at: Ms) => void, now: () => Ms): Promise<void> {
  const server = createServer({ noDelay: true }, (socket) => {
    const decoder = new FrameDecoder();
    socket.on('data', (chunk) => {
      const at = now();
      for (const frame of decoder.push(chunk)) received(frame, at);
    });
    // Connection errors are ignored, because only messages count as evidence about the sender.
    socket.on('error', () => undefined);
  });
  return new Promise((resolve, reject) => {
    server.once('error', reject);
    server.listen({ port, host: HOST, backlog: BACKLOG }, () => resolve());
  });
}

/**
 * Opens one connection per heartbeat, like a health check. Heartbeats are lost independently, and jitter can
 * reorder them.
 */
class OneShotSender implements Sender {
  readonly #port: number;
  readonly #openSockets = new Set<Socket>();

  constructor(port: number) {
    this.#port = port;
  }

  send(frame: Buffer): void {
    const socket = connect({ port: this.#port, host: HOST, noDelay: true });
    this.#openSockets.add(socket);
    // A refused or reset connection is a lost heartbeat, which shows up in the observer's journal.
    socket.on('error', () => undefined);
    socket.on('close', () => this.#openSockets.delete(socket));
    socket.resume();
    socket.end(frame);
    // Dropping the oldest connection bounds memory while the link holds heartbeats back.
    if (this.#openSockets.size > MOST_WAITING) this.#openSockets.values().next().value?.destroy();
  }
}

/**
 * Sends all heartbeats over one persistent connection. If the connection breaks, the next heartbeat opens
 * another.
 */
class StreamSender implements Sender {
  readonly #port: number;
  readonly #opened: () => void;
  #socket: Socket | undefined;

  /** @param opened Called for each new connection. */
  constructor(port: number, opened: () => void) {
    this.#port = port;
    this.#opened = opened;
  }

  send(frame: Buffer): void {
    this.#socket ??= this.#connect();
    if (this.#socket.writableLength < MAX_QUEUED_BYTES) this.#socket.write(frame);
  }

  #connect(): Socket {
    const socket = connect({ port: this.#port, host: HOST, noDelay: true });
    socket.on('error', () => undefined);
    socket.on('connect', this.#opened);
    socket.on('close', () => {
      if (this.#socket === socket) this.#socket = undefined;
    });
    socket.resume();
    return socket;
  }
}

const MAGIC = 0xf1a7;
const HEADER_BYTES = 32;
/** Larger frames are too slow to decode. */
const MAX_FRAME_BYTES = 1 << 24;

export interface Frame {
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
  { from, message, body }: Omit<Frame, 'body'> & { body?: Buffer },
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

  push(chunk: Buffer): Frame[] {
    const bytes = this.#rest.length === 0 ? chunk : Buffer.concat([this.#rest, chunk]);
    const frames: Frame[] = [];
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

function decodeFrameAt(bytes: Buffer, at: number, body: Buffer): Frame {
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
