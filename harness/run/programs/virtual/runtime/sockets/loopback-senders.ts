/**
 * The address at which a socket sees a sender on its own host. The network carries such packets under the
 * host's address, whereas Linux gives them a loopback source if they were sent to loopback.
 */
import type { VirtualHost } from '../../network/host.ts';
import {
  type AddressFamily,
  isOwnHostAlias,
  LOOPBACK_ADDRESSES,
  type SocketAddress,
  toSocketAddress,
} from './addresses.ts';

export interface PortPair {
  readonly protocol: 'TCP' | 'UDP';
  readonly fromPort: number;
  readonly toPort: number;
}

const IPV6_ALIASES = ['::', LOOPBACK_ADDRESSES.IPv6];

/** For each host, the destination that was last named between two of its own ports. */
const destinations = new WeakMap<VirtualHost, Map<string, string>>();

function formatPortPair({ protocol, fromPort, toPort }: PortPair): string {
  return `${protocol} ${fromPort} ${toPort}`;
}

/** @param destination an address of `host`, as the program named it */
export function recordOwnDestination(host: VirtualHost, ports: PortPair, destination: string): void {
  const known = destinations.get(host) ?? new Map<string, string>();
  destinations.set(host, known.set(formatPortPair(ports), destination));
}

/** Returns the sender at the network address `source`, as a socket of `family` on `host` reports it. */
export function describeSender(
  host: VirtualHost,
  ports: PortPair,
  source: string,
  family: AddressFamily,
): SocketAddress {
  const port = ports.fromPort;
  const destination =
    source === host.address ? destinations.get(host)?.get(formatPortPair(ports)) : undefined;
  if (destination === undefined || !isOwnHostAlias(destination)) return toSocketAddress(source, family, port);
  if (family === 'IPv6' && IPV6_ALIASES.includes(destination))
    return { address: LOOPBACK_ADDRESSES.IPv6, family, port };
  return toSocketAddress(LOOPBACK_ADDRESSES.IPv4, family, port);
}
