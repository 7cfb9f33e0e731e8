/** Encodes an integer in big-endian byte order, as most network protocols do. */
export function encodeInt(value: number, bytes = 4): number[] {
  return Array.from({ length: bytes }, (_, i) => Math.floor(value / 256 ** (bytes - 1 - i)) & 255);
}

export function readIntAt(
  { buffer, byteOffset, length }: Uint8Array,
  offset: number,
  bytes: 2 | 4 = 4,
): number {
  const view = new DataView(buffer, byteOffset, length);
  return bytes === 2 ? view.getInt16(offset) : view.getInt32(offset);
}

/** Prefixes a message with its length as a 4-byte integer. */
export function withLengthPrefix(message: readonly number[]): number[] {
  return [...encodeInt(message.length), ...message];
}
