/** Converts and checks the arguments that Node's modules leave to the native handles. */
import { internalBinding } from '../internals.ts';
import type { AddressFamily, SocketAddress } from './addresses.ts';

const { canonicalizeIP } = internalBinding<{ canonicalizeIP(text: string): string | undefined }>(
  'cares_wrap',
);

const PORT_MASK = 0xffff;

/**
 * Reads an address as `uv_ip4_addr` and `uv_ip6_addr` do. The port may be any value, such as a string from
 * `process.env`, and keeps its lowest 16 bits.
 * @returns undefined if the text is no address of the family, for which libuv reports `EINVAL`
 */
export function parseSocketAddress(
  text: unknown,
  family: AddressFamily,
  port: unknown,
): SocketAddress | undefined {
  const address = canonicalizeIP(String(text));
  if (address === undefined || address.includes(':') !== (family === 'IPv6')) return undefined;
  return { address, family, port: toInt32(port) & PORT_MASK };
}

/** V8's `Int32Value`, which truncates fractions and takes what is no number for 0. */
export function toInt32(value: unknown): number {
  return Number(value) | 0;
}

/** Reads an optional argument that counts only if it is an unsigned integer of 32 bits. */
export function readOptionalUint32(value: unknown): number | undefined {
  return typeof value === 'number' && value >>> 0 === value ? value : undefined;
}
