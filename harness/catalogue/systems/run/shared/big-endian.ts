/** Whole numbers as most protocols write them, with the highest byte first. */
export function int(value: number, bytes = 4): number[] {
  return Array.from({ length: bytes }, (_, i) => Math.floor(value / 256 ** (bytes - 1 - i)) & 255);
}

export function intAt({ buffer, byteOffset, length }: Uint8Array, place: number, bytes: 2 | 4 = 4): number {
  const view = new DataView(buffer, byteOffset, length);
  return bytes === 2 ? view.getInt16(place) : view.getInt32(place);
}

/** A message behind its length. */
export function sized(message: readonly number[]): number[] {
  return [...int(message.length), ...message];
}
