/**
 * Counts the packets that each node sends to each other node, also while a fault drops them. The router
 * mirrors them to one idle device per direction, whose counters are all in one file of /proc.
 */
import { readFileSync } from 'node:fs';
import { execa } from 'execa';
import type { NamespaceNetwork } from './network.ts';
import { requireSandbox } from './sandbox.ts';

/** The number of devices grows with the square of the nodes. A judgement call. */
const MAX_COUNTED_NODES = 9;

const IS_TCP = 'match ip protocol 6 0xff';
/**
 * The packets that a kernel sends without its program: ICMP, RST, SYN-ACK, and a bare ACK, which is also the
 * probe of TCP keepalive. Byte 33 has the flags of TCP, and byte 2 the length of the packet.
 */
const KERNEL_PACKET_MATCHES = [
  'match ip protocol 1 0xff',
  `${IS_TCP} match u8 0x04 0x04 at 33`,
  `${IS_TCP} match u8 0x12 0x12 at 33`,
  `${IS_TCP} match u8 0x10 0xff at 33 match u16 52 0xffff at 2`,
];

/** Matches the line of a mirror in /proc/net/dev. The tenth number counts the packets that it has sent. */
const MIRROR_LINE = /^\s*p(\d+)-(\d+):\s*(?:\d+\s+){9}(\d+)/gm;

export interface PairPackets {
  /** The numbers of the nodes. */
  readonly from: number;
  readonly to: number;
  readonly packets: number;
}

export class PairCounters {
  readonly #totals = new Map<string, number>();

  /** Returns undefined if the cluster is too large, or if the host lacks `tc` or its modules in the kernel. */
  static async open(network: NamespaceNetwork): Promise<PairCounters | undefined> {
    requireSandbox();
    if (network.members > MAX_COUNTED_NODES) return undefined;
    const nodes = Array.from({ length: network.members }, (_, i) => i + 1);
    const devices = nodes.flatMap((a) => nodes.slice(a).flatMap((b) => listDeviceCommands(a, b)));
    const filters = nodes.flatMap((from) => listFilterCommands(network, from, nodes));
    const isSetUp = (await runBatch('ip', devices)) && (await runBatch('tc', filters));
    return isSetUp ? new PairCounters() : undefined;
  }

  /** Returns the pairs that have had packets since the previous call. */
  takeNewPackets(): PairPackets[] {
    const sent: PairPackets[] = [];
    for (const [, from, to, total] of readFileSync('/proc/net/dev', 'utf8').matchAll(MIRROR_LINE)) {
      const key = `${from} ${to}`;
      const packets = Number(total) - (this.#totals.get(key) ?? 0);
      this.#totals.set(key, Number(total));
      if (packets > 0) sent.push({ from: Number(from), to: Number(to), packets });
    }
    return sent;
  }
}

function nameMirror(from: number, to: number): string {
  return `p${from}-${to}`;
}

/** Each end of a veth pair drops what the other sends, because it is for another MAC address. */
function listDeviceCommands(a: number, b: number): string[] {
  const ends = [nameMirror(a, b), nameMirror(b, a)];
  return [
    `link add ${ends[0]} type veth peer name ${ends[1]}`,
    // Without an IPv6 address, a device sends no packets of its own.
    ...ends.map((end) => `link set ${end} addrgenmode none multicast off`),
    ...ends.map((end) => `link set ${end} up`),
  ];
}

function listFilterCommands(network: NamespaceNetwork, from: number, nodes: readonly number[]): string[] {
  const device = network.routerDevice(from);
  const filter = `filter add dev ${device} parent ffff: protocol ip`;
  const mirror = (to: number): string =>
    `${filter} pref 2 u32 match ip dst ${network.address(to)}/32 action mirred egress mirror dev ${nameMirror(from, to)}`;
  return [
    `qdisc add dev ${device} ingress`,
    ...KERNEL_PACKET_MATCHES.map((match) => `${filter} pref 1 u32 ${match} classid 1:1`),
    ...nodes.filter((to) => to !== from).map(mirror),
  ];
}

/** Returns whether all commands succeeded. Debian has `tc` in a directory that is not on a user's PATH. */
async function runBatch(program: 'ip' | 'tc', commands: readonly string[]): Promise<boolean> {
  const { failed } = await execa(program, ['-batch', '-'], {
    input: `${commands.join('\n')}\n`,
    env: { PATH: `${process.env['PATH']}:/usr/sbin:/sbin` },
    reject: false,
  });
  return !failed;
}
