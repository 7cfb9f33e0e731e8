/**
 * Computes the network cost of one message: the IPv4 packets in both directions, without the link layer, on a
 * lossless path with an MTU of 1500 bytes. The constants are Linux's, and `app/cli/wire.nightly.live.test.ts`
 * checks them against the kernel's counters.
 */
import type { Transport } from './model/cluster.ts';

/** A TCP transport of scenarios, or `datagram` for the UDP that `flatline trace send` uses. */
export type WireTransport = Transport | 'datagram';

export interface WireCost {
  readonly packets: number;
  readonly bytes: number;
}

export const MTU = 1500;
const IP_HEADER = 20;
const UDP_HEADER = 8;
/** The IP header plus the TCP header with the timestamp option. A bare ACK or FIN has exactly this size. */
export const TCP_HEADERS = IP_HEADER + 32;
/** The size of a SYN or SYN-ACK, which carries more TCP options than other segments. */
export const SYN_BYTES = IP_HEADER + 40;
/** A receiver acknowledges at least every second full segment (RFC 5681, section 4.2). */
const SEGMENTS_PER_ACK = 2;
/** The cost of opening a connection (SYN, SYN-ACK, ACK) and closing it (FIN, FIN, ACK). */
const CONNECTION: WireCost = { packets: 6, bytes: 2 * SYN_BYTES + 4 * TCP_HEADERS };

/**
 * Returns the packets and bytes that one message puts on the wire.
 * @param payload the size of the message in bytes
 * @example computeWireCost('oneshot', 64) // { packets: 8, bytes: 496 }
 */
export function computeWireCost(transport: WireTransport, payload: number): WireCost {
  if (transport === 'datagram') {
    const fragments = Math.ceil((payload + UDP_HEADER) / (MTU - IP_HEADER));
    return { packets: fragments, bytes: payload + UDP_HEADER + fragments * IP_HEADER };
  }
  const segments = Math.ceil(payload / (MTU - TCP_HEADERS));
  const packets = segments + Math.ceil(segments / SEGMENTS_PER_ACK);
  const bytes = payload + packets * TCP_HEADERS;
  if (transport === 'stream') return { packets, bytes };
  return { packets: packets + CONNECTION.packets, bytes: bytes + CONNECTION.bytes };
}
