/**
 * Names the control frames of WebSocket and HTTP/2 in the bytes of a connection. It cannot see inside TLS.
 */
import { Buffer } from 'node:buffer';
import type { MessageLabel } from '../../../base/event-log.ts';

const HTTP2_PREFACE = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n';
const HTTP_REQUEST = /^[A-Z]{3,7} \S+ HTTP\/1\.[01]\r\n/;
const HTTP_RESPONSE = /^HTTP\/1\.[01] (\d{3})/;
const MAX_HEAD_BYTES = 16_384;
const HTTP2_HEADER_BYTES = 9;
const HTTP2_ACK_FLAG = 1;
const HTTP2_LABELS: Readonly<Record<number, MessageLabel>> = {
  3: 'RST_STREAM',
  4: 'SETTINGS',
  6: 'PING',
  7: 'GOAWAY',
  8: 'WINDOW_UPDATE',
};
const WEBSOCKET_LABELS: Readonly<Record<number, MessageLabel>> = { 8: 'close frame', 9: 'ping', 10: 'pong' };
/** A write with several frames gets the label that says most about a heartbeat. */
const LABELS_BY_PRIORITY: readonly MessageLabel[] = [
  'close frame',
  'GOAWAY',
  'ping',
  'pong',
  'PING',
  'PING ack',
  'WebSocket upgrade',
  'HTTP/2 preface',
  'RST_STREAM',
  'SETTINGS',
  'WINDOW_UPDATE',
];

/** The lengths of a WebSocket frame that stand for a longer field, and the size of that field. */
const EXTENDED_LENGTH_BYTES = new Map([
  [126, 2],
  [127, 8],
]);
const NO_BYTES: Buffer = Buffer.alloc(0);

export type ConnectionSide = 'client' | 'server';

export interface LabelledWrite {
  readonly label: MessageLabel | undefined;
  /** The bytes of the write, or the unmasked payload of its first WebSocket frame. */
  readonly payload: Buffer;
}

interface Frame {
  readonly headerBytes: number;
  readonly payloadBytes: number;
  readonly label: MessageLabel | undefined;
  readonly mask?: Buffer | undefined;
}

/** Returns undefined if the header is incomplete. */
type FrameReader = (bytes: Buffer) => Frame | undefined;

/** Finds the frames in one direction of a connection, whose writes may end in the middle of a frame. */
class FrameStream {
  /** The start of a header whose end has not been written yet. */
  #partialHeader = NO_BYTES;
  #bytesToSkip = 0;

  read(write: Buffer, readFrame: FrameReader): LabelledWrite {
    const bytes = this.#partialHeader.length > 0 ? Buffer.concat([this.#partialHeader, write]) : write;
    const labels = new Set<MessageLabel | undefined>();
    let payload: Buffer | undefined;
    let offset = this.#bytesToSkip;
    while (offset < bytes.length) {
      const frame = readFrame(bytes.subarray(offset));
      if (!frame) break;
      const start = offset + frame.headerBytes;
      offset = start + frame.payloadBytes;
      labels.add(frame.label);
      payload ??= unmask(bytes.subarray(start, Math.min(offset, start + MAX_HEAD_BYTES)), frame.mask);
    }
    this.#partialHeader = offset < bytes.length ? Buffer.from(bytes.subarray(offset)) : NO_BYTES;
    this.#bytesToSkip = Math.max(0, offset - bytes.length);
    // A write that also has data is a message of the application, unless it has a frame of a heartbeat.
    const label = LABELS_BY_PRIORITY.find((candidate) => labels.has(candidate));
    const isData = labels.has(undefined) && (label === 'SETTINGS' || label === 'WINDOW_UPDATE');
    return { label: isData ? undefined : label, payload: payload ?? write };
  }
}

export class MessageLabeller {
  #protocol: 'unknown' | 'http' | 'websocket' | 'http2' | 'other' = 'unknown';
  readonly #streams = { client: new FrameStream(), server: new FrameStream() };
  /** What the server wrote before the client's first bytes showed the protocol. */
  #greeting: Buffer | undefined;

  /** Must get every write of both sides, in order. */
  label(side: ConnectionSide, write: Buffer): LabelledWrite {
    switch (this.#protocol) {
      case 'unknown':
        return side === 'client' ? this.#labelFirstWrite(write) : this.#labelGreeting(write);
      case 'http':
        return this.#labelHttp(side, write);
      case 'websocket':
        return this.#streams[side].read(write, readWebSocketFrame);
      case 'http2':
        return this.#streams[side].read(write, readHttp2Frame);
      case 'other':
        return { label: undefined, payload: write };
    }
  }

  /** An HTTP/2 server may send its settings first. */
  #labelGreeting(write: Buffer): LabelledWrite {
    if (this.#greeting) this.#protocol = 'other';
    this.#greeting = Buffer.from(write.subarray(0, MAX_HEAD_BYTES));
    return { label: undefined, payload: write };
  }

  #labelFirstWrite(write: Buffer): LabelledWrite {
    if (!readHead(write).startsWith(HTTP2_PREFACE)) {
      this.#protocol = HTTP_REQUEST.test(readHead(write)) ? 'http' : 'other';
      return this.label('client', write);
    }
    this.#protocol = 'http2';
    if (this.#greeting) this.label('server', this.#greeting);
    this.label('client', write.subarray(HTTP2_PREFACE.length));
    return { label: 'HTTP/2 preface', payload: write };
  }

  #labelHttp(side: ConnectionSide, write: Buffer): LabelledWrite {
    const head = readHead(write);
    if (side === 'client')
      return { label: HTTP_REQUEST.test(head) ? 'HTTP request' : undefined, payload: write };
    const status = HTTP_RESPONSE.exec(head)?.[1];
    const headEnd = head.indexOf('\r\n\r\n');
    if (status !== '101' || headEnd < 0 || !/^upgrade: *websocket/im.test(head))
      return { label: status === undefined ? undefined : 'HTTP response', payload: write };
    this.#protocol = 'websocket';
    this.label('server', write.subarray(headEnd + 4));
    return { label: 'WebSocket upgrade', payload: write };
  }
}

export function isHttpRequest(write: Buffer): boolean {
  return HTTP_REQUEST.test(readHead(write));
}

export function readHead(write: Buffer): string {
  return write.toString('latin1', 0, MAX_HEAD_BYTES);
}

function unmask(payload: Buffer, mask: Buffer | undefined): Buffer {
  if (!mask) return payload;
  const unmasked = Buffer.allocUnsafe(payload.length);
  for (let i = 0; i < payload.length; i++) unmasked[i] = payload[i]! ^ mask[i % mask.length]!;
  return unmasked;
}

/** RFC 9113, section 4.1. */
function readHttp2Frame(bytes: Buffer): Frame | undefined {
  if (bytes.length < HTTP2_HEADER_BYTES) return undefined;
  const label = HTTP2_LABELS[bytes[3]!];
  const isPingAck = label === 'PING' && (bytes[4]! & HTTP2_ACK_FLAG) !== 0;
  return {
    headerBytes: HTTP2_HEADER_BYTES,
    payloadBytes: bytes.readUIntBE(0, 3),
    label: isPingAck ? 'PING ack' : label,
  };
}

/** RFC 6455, section 5.2. */
export function readWebSocketFrame(bytes: Buffer): Frame | undefined {
  if (bytes.length < 2) return undefined;
  const shortLength = bytes[1]! & 0x7f;
  const lengthBytes = EXTENDED_LENGTH_BYTES.get(shortLength) ?? 0;
  const maskBytes = bytes[1]! & 0x80 ? 4 : 0;
  const headerBytes = 2 + lengthBytes + maskBytes;
  if (bytes.length < headerBytes) return undefined;
  const longLength = lengthBytes === 8 ? Number(bytes.readBigUInt64BE(2)) : undefined;
  return {
    headerBytes,
    payloadBytes: longLength ?? (lengthBytes === 2 ? bytes.readUInt16BE(2) : shortLength),
    label: WEBSOCKET_LABELS[bytes[0]! & 0x0f],
    mask: maskBytes > 0 ? bytes.subarray(headerBytes - maskBytes, headerBytes) : undefined,
  };
}
