/**
 * Browser stand-ins for the Node APIs that the trace reader uses, backed by a single in-memory file. The site
 * build substitutes this file for `node:fs`, `node:path` and `node:zlib`.
 */
import { decompress } from 'fzstd';

/** The subset of Node's `Buffer` that the trace reader uses. */
class Bytes extends Uint8Array {
  equals(other: Uint8Array): boolean {
    return this.length === other.length && this.every((byte, i) => byte === other[i]);
  }

  readUInt32LE(at: number): number {
    return new DataView(this.buffer, this.byteOffset).getUint32(at, true);
  }

  override toString(): string {
    return new TextDecoder().decode(this);
  }
}

/** A stand-in for Node's `Buffer`. The site build injects this export by name. */
export const PageBuffer = {
  alloc: (length: number): Bytes => new Bytes(length),
  allocUnsafe: (length: number): Bytes => new Bytes(length),
  from: (text: string): Bytes => new Bytes(Array.from(text, (character) => character.charCodeAt(0))),
};

let file = new Uint8Array();

/** Sets the contents that `readSync` returns, whichever path the caller opened. */
export function setInMemoryFile(bytes: Uint8Array<ArrayBuffer>): void {
  file = bytes;
}

export const openSync = (): number => 0;
export const closeSync = (): void => undefined;
/** Returns `path` unchanged, because a file that the reader opens in a browser has no directory. */
export const basename = (path: string): string => path;
export const statSync = (): { isDirectory(): boolean } => ({ isDirectory: () => false });

export function readSync(_: number, into: Uint8Array, offset: number, length: number, from: number): number {
  const part = file.subarray(from, from + length);
  into.set(part, offset);
  return part.length;
}

export function zstdDecompressSync(body: Uint8Array): Bytes {
  const { buffer, byteOffset, length } = decompress(body);
  return new Bytes(buffer as ArrayBuffer, byteOffset, length);
}

const CRC_TABLE = Uint32Array.from({ length: 256 }, (_, byte) => {
  let rest = byte;
  for (let bit = 0; bit < 8; bit++) rest = rest & 1 ? (rest >>> 1) ^ 0xedb88320 : rest >>> 1;
  return rest;
});

export function crc32(bytes: Uint8Array, before = 0): number {
  let rest = ~before;
  for (const byte of bytes) rest = CRC_TABLE[(rest ^ byte) & 255]! ^ (rest >>> 8);
  return ~rest >>> 0;
}

/** Not every browser has `Temporal`, whose clock the contract check replaces. The site build injects this by name. */
export const pageTemporal: object = Reflect.get(globalThis, 'Temporal') ?? { Now: {} };
