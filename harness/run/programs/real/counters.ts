/** Reads the kernel's counters of packets, CPU time and memory from /proc. */
import { readFileSync } from 'node:fs';

const ETHERNET_HEADER_BYTES = 14;
/** The unit of CPU times in /proc. Linux fixes USER_HZ at 100. */
const CLOCK_TICK_US = 10_000;

export interface PacketCounts {
  readonly packets: number;
  /** The size of the packets, from the IP header on. */
  readonly bytes: number;
}

/** Returns the IPv4 packets that a device of this process's network namespace has received. */
export function readReceivedPackets(device: string): PacketCounts {
  const devices = readFileSync('/proc/net/dev', 'utf8');
  return parseReceivedPackets(device, devices, readIfPresent(`/proc/net/dev_snmp6/${device}`));
}

/**
 * Subtracts Ethernet headers and IPv6 from a device's counters. Nodes have only IPv4 addresses, so IPv6
 * packets are the kernel's own.
 * @param devices The text of /proc/net/dev.
 * @param ipv6 The text of the device's file in /proc/net/dev_snmp6, or an empty string without IPv6.
 */
export function parseReceivedPackets(device: string, devices: string, ipv6: string): PacketCounts {
  const [, bytes, packets] = new RegExp(`^\\s*${device}:\\s*(\\d+)\\s+(\\d+)`, 'm').exec(devices)!;
  return {
    packets: Number(packets) - findCounter(ipv6, 'Ip6InReceives'),
    bytes: Number(bytes) - ETHERNET_HEADER_BYTES * Number(packets) - findCounter(ipv6, 'Ip6InOctets'),
  };
}

/** Returns the UDP datagrams sent in a process's network namespace, or undefined if it has exited. */
export function readSentDatagrams(pid: number): number | undefined {
  const [, outDatagrams] = /^Udp: \d+ \d+ \d+ (\d+)/m.exec(readIfPresent(`/proc/${pid}/net/snmp`)) ?? [];
  return outDatagrams === undefined ? undefined : Number(outDatagrams);
}

/** Returns the CPU time so far and the resident memory of a process, or undefined if it has exited. */
export function readProcessUsage(pid: number): { cpuUs: number; rssKb: number } | undefined {
  const stat = readIfPresent(`/proc/${pid}/stat`);
  if (stat === '') return undefined;
  // The program's name is in parentheses and can contain spaces. `utime` and `stime` are the 12th and 13th
  // fields after it.
  const [user, system] = stat
    .slice(stat.lastIndexOf(')') + 2)
    .split(' ')
    .slice(11, 13);
  return {
    cpuUs: (Number(user) + Number(system)) * CLOCK_TICK_US,
    rssKb: findCounter(readIfPresent(`/proc/${pid}/status`), 'VmRSS:'),
  };
}

function findCounter(text: string, name: string): number {
  return Number(new RegExp(`^${name}\\s+(\\d+)`, 'm').exec(text)?.[1] ?? 0);
}

function readIfPresent(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
