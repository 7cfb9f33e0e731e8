/** Reads what only the kernel knows about a program's sockets. Only Linux has these lists of sockets. */
import { readProcFile, readProcFileAsync } from '../../../base/platform/proc.ts';

/** Matches the local address and port, the remote port, the state, the running timer and the inode. */
const SOCKET_ROW = /^ *\d+: (\w+):(\w{4}) \w+:(\w{4}) (\w\w) \w+:\w+ (\w\w):\w+ \w+ +\d+ +\d+ (\d+)/gm;
const ESTABLISHED_STATE = '01';
/** A TCP socket that listens, and a UDP socket that is not connected. */
const LISTENING_STATES = { tcp: '0A', udp: '07' } as const;
/** ESTABLISHED, SYN_RECV and CLOSE_WAIT, in which a connection can be waiting for `accept()`. */
const UNACCEPTED_STATES = [ESTABLISHED_STATE, '03', '08'];
const KEEPALIVE_TIMER = '02';
/** 127.0.0.0/8 and ::1, in the byte order of little-endian machines. */
const LOOPBACK_ADDRESS = /^(?:(?:0{16}FFFF0000)?[0-9A-F]{6}7F|0{24}01000000)$/;

export type SocketProtocol = keyof typeof LISTENING_STATES;

export interface SocketAddresses {
  readonly localPort: number;
  readonly remotePort: number;
}

export interface SocketRow extends SocketAddresses {
  readonly protocol: SocketProtocol;
  readonly inode: number;
  readonly isListening: boolean;
  readonly isOnLoopback: boolean;
  readonly hasKeepalive: boolean;
  /** Whether the program has closed the socket. The kernel keeps it until the peer has closed too. */
  readonly isOrphan: boolean;
}

function parseRows(table: string, protocol: SocketProtocol): SocketRow[] {
  return [...table.matchAll(SOCKET_ROW)].map(([, address, local, remote, state, timer, inode]) => ({
    protocol,
    localPort: Number.parseInt(local!, 16),
    remotePort: Number.parseInt(remote!, 16),
    inode: Number(inode),
    isListening: state === LISTENING_STATES[protocol],
    isOnLoopback: LOOPBACK_ADDRESS.test(address!),
    hasKeepalive: state === ESTABLISHED_STATE && timer === KEEPALIVE_TIMER,
    isOrphan: inode === '0' && !UNACCEPTED_STATES.includes(state!),
  }));
}

function listTablePaths(protocol: SocketProtocol, pid: number | 'self'): string[] {
  return [`${pid}/net/${protocol}`, `${pid}/net/${protocol}6`];
}

/**
 * Returns the sockets of the network namespace of a process, or undefined if they cannot be read. Reading
 * those of TCP takes some milliseconds.
 */
export function readSocketTable(
  protocol: SocketProtocol,
  pid: number | 'self' = 'self',
): SocketRow[] | undefined {
  const tables = listTablePaths(protocol, pid)
    .map(readProcFile)
    .filter((table) => table !== '');
  return tables.length > 0 ? parseRows(tables.join('\n'), protocol) : undefined;
}

/** Returns the sockets of TCP and UDP in the network namespace of a process. */
export function listNetworkSockets(pid: number | 'self' = 'self'): SocketRow[] {
  return [...(readSocketTable('tcp', pid) ?? []), ...(readSocketTable('udp', pid) ?? [])];
}

function isSameSocket(a: SocketAddresses, b: SocketAddresses): boolean {
  return a.localPort === b.localPort && a.remotePort === b.remotePort;
}

/** A socket that waits for an acknowledgement shows another timer, and is missed. */
export async function filterKeepaliveSockets<Socket extends SocketAddresses>(
  sockets: readonly Socket[],
): Promise<Socket[]> {
  const tables = await Promise.all(listTablePaths('tcp', 'self').map(readProcFileAsync));
  const rows = parseRows(tables.join('\n'), 'tcp').filter(({ hasKeepalive }) => hasKeepalive);
  return sockets.filter((socket) => rows.some((row) => isSameSocket(row, socket)));
}

/**
 * Tells a close from a half-close, which both send a FIN. Without the list of sockets, every FIN counts as a
 * half-close.
 */
export function hasProgramClosed(socket: SocketAddresses, table: readonly SocketRow[] | undefined): boolean {
  return table !== undefined && !table.some((row) => !row.isOrphan && isSameSocket(row, socket));
}
