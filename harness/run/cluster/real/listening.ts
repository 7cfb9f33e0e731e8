/** Finds the server among the members of a real system, from the socket tables of Linux. */
import { readFileSync } from 'node:fs';
import type { RealNetwork } from './network.ts';

const TABLES = ['tcp', 'tcp6', 'udp', 'udp6'] as const;
type Table = (typeof TABLES)[number];

/** Socket states of /proc/net: TCP_LISTEN, and TCP_CLOSE for a UDP socket that takes datagrams from anybody. */
const TCP_LISTENING = '0A';
const UDP_UNCONNECTED = '07';
/** 127.0.0.0/8 and ::1, in the byte order of /proc/net on little-endian machines. */
const LOOPBACK = /^(?:(?:0{16}FFFF0000)?[0-9A-F]{6}7F|0{24}01000000)$/;

/** The only member that accepts connections; undefined if several do, or none. */
export function findServer(network: Pick<RealNetwork, 'members' | 'pids'>): number | undefined {
  const members = Array.from({ length: network.members }, (_, i) => i + 1);
  const servers = members.filter((member) => {
    const [pid] = network.pids(member);
    return pid !== undefined && TABLES.some((table) => acceptsPeers(table, readTable(pid, table)));
  });
  return servers.length === 1 ? servers[0] : undefined;
}

/** Whether a socket table has a socket that other machines can reach first. */
export function acceptsPeers(table: Table, text: string): boolean {
  const open = table.startsWith('tcp') ? TCP_LISTENING : UDP_UNCONNECTED;
  return text.split('\n').some((line) => {
    const [, local = '', , state] = line.trim().split(/\s+/);
    return state === open && !LOOPBACK.test(local.split(':')[0]!);
  });
}

/** Empty if the kernel lacks IPv6, or the process has ended. */
function readTable(pid: number, table: Table): string {
  try {
    return readFileSync(`/proc/${pid}/net/${table}`, 'utf8');
  } catch {
    return '';
  }
}
