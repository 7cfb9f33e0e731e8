/** Encodes an integer in big-endian byte order, as most network protocols do. */
export function int(value: number, bytes = 4): number[] {
  return Array.from({ length: bytes }, (_, i) => Math.floor(value / 256 ** (bytes - 1 - i)) & 255);
}

export function intAt({ buffer, byteOffset, length }: Uint8Array, offset: number, bytes: 2 | 4 = 4): number {
  const view = new DataView(buffer, byteOffset, length);
  return bytes === 2 ? view.getInt16(offset) : view.getInt32(offset);
}

/** Prefixes a message with its length as a 4-byte integer. */
export function sized(message: readonly number[]): number[] {
  return [...int(message.length), ...message];
}
