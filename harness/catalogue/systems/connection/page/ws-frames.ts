/**
 * The frame reader and writer of `ws`, which it exports without types. Its class `WebSocket` does not suit a page:
 * it sets timers through the page's globals, and has its own limits for closing.
 */
import type { Socket } from 'node:net';
import * as ws from 'ws';

/**
 * The mask of the examples in RFC 6455. Random masks only protect proxies from hostile pages. The pool of `ws`
 * would outlive a trial, and a call of `crypto` makes a turn in virtual time wait for the real event loop.
 */
const FRAME_MASK = Uint8Array.of(0x37, 0xfa, 0x21, 0x3d);

interface FrameReader {
  readonly writable: boolean;
  write(chunk: Buffer): void;
  on(event: 'message', listener: (data: Buffer, isBinary: boolean) => void): this;
  on(event: 'ping', listener: (data: Buffer) => void): this;
  on(event: 'conclude', listener: (code: number, reason: Buffer) => void): this;
  on(event: 'error', listener: () => void): this;
}

export interface FrameWriter {
  send(data: string | Uint8Array | Blob, options: MessageOptions, onWritten: () => void): void;
  pong(data: Buffer, mask: true): void;
  close(code: number | undefined, reason: string, mask: true): void;
}

interface MessageOptions {
  readonly binary: boolean;
  readonly mask: true;
  readonly fin: true;
}

interface FrameClasses {
  readonly Receiver: new (options: { allowSynchronousEvents: true }) => FrameReader;
  readonly Sender: new (socket: Socket, extensions: object, fillMask: (mask: Buffer) => void) => FrameWriter;
}

export function createFrameReader(): FrameReader {
  return new (ws as unknown as FrameClasses).Receiver({ allowSynchronousEvents: true });
}

export function createFrameWriter(socket: Socket): FrameWriter {
  return new (ws as unknown as FrameClasses).Sender(socket, {}, (mask) => mask.set(FRAME_MASK));
}
