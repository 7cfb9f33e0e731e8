/** Measures the traffic, CPU time and memory of one incarnation of a real system's node. */
import type { Ms } from '../../../base/model/cluster.ts';
import { type JournalRecord, RECORD_KIND } from '../../../trace/journal.ts';
import { type PacketCounts, readProcessUsage, readReceivedPackets, readSentDatagrams } from './counters.ts';
import type { NamespaceNetwork } from './network.ts';

/** An IPv4 header and a UDP header. */
const UDP_PACKET_HEADER_BYTES = 28;
/** An IPv4 header and a TCP header with the timestamp option, which Linux uses by default. */
const TCP_PACKET_HEADER_BYTES = 52;

export class NodeMeter {
  readonly #network: NamespaceNetwork;
  readonly #member: number;
  /** The node's processes in the last usage sample, each with its CPU time in µs. */
  #cpuByPid = new Map<number, number>();
  #cpuUs = 0;
  #sent: PacketCounts;
  #datagrams: number;

  /** @param previous The meter of the node's previous incarnation, if there was one. */
  constructor(network: NamespaceNetwork, member: number, previous?: NodeMeter) {
    this.#network = network;
    this.#member = member;
    this.#sent = readReceivedPackets(network.routerDevice(member));
    this.#datagrams = readDatagramsOfAny(network.pids(member)) ?? (previous ? previous.#datagrams : 0);
  }

  /** Returns a record of the CPU time and memory of all the node's processes together. */
  sampleUsage(at: Ms): JournalRecord {
    const cpuByPid = new Map<number, number>();
    let rssKb = 0;
    for (const pid of this.#network.pids(this.#member)) {
      const usage = readProcessUsage(pid);
      if (!usage) continue;
      cpuByPid.set(pid, usage.cpuUs);
      this.#cpuUs += usage.cpuUs - (this.#cpuByPid.get(pid) ?? 0);
      rssKb += usage.rssKb;
    }
    this.#cpuByPid = cpuByPid;
    return { kind: RECORD_KIND.usage, at, other: this.#cpuUs, size: rssKb };
  }

  /** Returns a record of what the node has sent since the previous call. Each packet counts as a message. */
  sampleTraffic(at: Ms): JournalRecord {
    const sent = readReceivedPackets(this.#network.routerDevice(this.#member));
    // Listing the processes is slow enough to delay a kill, so the known ones are tried first.
    const datagrams =
      readDatagramsOfAny(this.#cpuByPid.keys()) ??
      readDatagramsOfAny(this.#network.pids(this.#member)) ??
      this.#datagrams;
    // An IPv6 packet that arrives between two reads of /proc can make a difference negative.
    const packets = Math.max(0, sent.packets - this.#sent.packets);
    const bytes = Math.max(0, sent.bytes - this.#sent.bytes);
    const payload = computePayloadBytes({ packets, bytes }, datagrams - this.#datagrams);
    this.#sent = sent;
    this.#datagrams = datagrams;
    return { kind: RECORD_KIND.traffic, at, seq: packets, other: payload, size: bytes };
  }
}

/** Subtracts the headers from a count of packets. Packets that are not UDP datagrams are taken as TCP. */
export function computePayloadBytes({ packets, bytes }: PacketCounts, datagrams: number): number {
  // The count of datagrams includes those that the node sent to itself.
  const udp = Math.min(packets, datagrams);
  return Math.max(0, bytes - udp * UDP_PACKET_HEADER_BYTES - (packets - udp) * TCP_PACKET_HEADER_BYTES);
}

/** Reads the count of datagrams of a namespace through the first of its processes that is still running. */
function readDatagramsOfAny(pids: Iterable<number>): number | undefined {
  for (const pid of pids) {
    const datagrams = readSentDatagrams(pid);
    if (datagrams !== undefined) return datagrams;
  }
  return undefined;
}
