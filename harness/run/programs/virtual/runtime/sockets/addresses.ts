/**
 * Translates between the addresses that a program uses and those of the virtual network. The network is IPv4,
 * and an IPv6 socket is dual-stack: it sees its peers at IPv4-mapped addresses, such as `::ffff:10.0.0.2`.
 */
import type { VirtualHost } from '../../network/host.ts';

export type AddressFamily = 'IPv4' | 'IPv6';

/** One end of a socket, in the form that `getsockname` and `getpeername` of Node's handles fill in. */
export interface SocketAddress {
  readonly address: string;
  readonly family: AddressFamily;
  readonly port: number;
}

export const LOOPBACK_ADDRESSES = { IPv4: '127.0.0.1', IPv6: '::1' } as const;
const WILDCARD_ADDRESSES = ['0.0.0.0', '::'];
const IPV4_MAPPED_PREFIX = '::ffff:';

export function isWildcardAddress(address: string): boolean {
  return WILDCARD_ADDRESSES.includes(address);
}

/** Whether the address means "this host" on every host. As a destination, a wildcard address does too. */
export function isOwnHostAlias(address: string): boolean {
  return (
    isWildcardAddress(address) ||
    address === LOOPBACK_ADDRESSES.IPv6 ||
    removeMappedPrefix(address) === LOOPBACK_ADDRESSES.IPv4
  );
}

/** Returns the host that a program on `from` reaches at `address`, or undefined if no node has it. */
export function findHostAt(from: VirtualHost, address: string): VirtualHost | undefined {
  return isOwnHostAlias(address) ? from : from.network.findHost(removeMappedPrefix(address));
}

/** Returns an IPv4 address of the network as a socket of the given family reports it. */
export function toSocketAddress(address: string, family: AddressFamily, port: number): SocketAddress {
  return { address: family === 'IPv6' ? IPV4_MAPPED_PREFIX + address : address, family, port };
}

function removeMappedPrefix(address: string): string {
  return address.startsWith(IPV4_MAPPED_PREFIX) ? address.slice(IPV4_MAPPED_PREFIX.length) : address;
}
