/** Finds which node of a real system is the server, using the Linux socket tables in /proc. */
import { readFileSync } from 'node:fs';
import type { NamespaceNetwork } from './network.ts';

const TABLES = ['tcp', 'tcp6', 'udp', 'udp6'] as const;
type Table = (typeof TABLES)[number];

/**
 * Socket states in /proc/net: TCP_LISTEN for a listening TCP socket, and TCP_CLOSE for an unconnected UDP
 * socket.
 */
const TCP_LISTENING = '0A';
const UDP_UNCONNECTED = '07';
/** Matches 127.0.0.0/8 and ::1, in the byte order that /proc/net uses on little-endian machines. */
const LOOPBACK = /^(?:(?:0{16}FFFF0000)?[0-9A-F]{6}7F|0{24}01000000)$/;

/**
 * Returns the number of the only node that accepts connections, or undefined if there is not exactly one such
 * node.
 */
export function findSoleServerNode(network: Pick<NamespaceNetwork, 'members' | 'pids'>): number | undefined {
  const members = Array.from({ length: network.members }, (_, i) => i + 1);
  const servers = members.filter((member) => {
    const [pid] = network.pids(member);
    return pid !== undefined && TABLES.some((table) => hasExternalListener(table, readTable(pid, table)));
  });
  return servers.length === 1 ? servers[0] : undefined;
}

/** Returns whether a socket table contains a listening socket that is reachable from other hosts. */
export function hasExternalListener(table: Table, text: string): boolean {
  const listeningState = table.startsWith('tcp') ? TCP_LISTENING : UDP_UNCONNECTED;
  return text.split('\n').some((line) => {
    const [, local = '', , state] = line.trim().split(/\s+/);
    return state === listeningState && !LOOPBACK.test(local.split(':')[0]!);
  });
}

/**
 * Reads a process's socket table. Returns an empty string if the process has exited, or if the kernel lacks
 * IPv6.
 */
function readTable(pid: number, table: Table): string {
  try {
    return readFileSync(`/proc/${pid}/net/${table}`, 'utf8');
  } catch {
    return '';
  }
}
