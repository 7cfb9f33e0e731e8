/** Reads what only the kernel knows about a program's socket. Only Linux has this list of sockets. */
import { readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';

const SOCKET_TABLES = ['/proc/net/tcp', '/proc/net/tcp6'];
/** Matches the local port, the remote port, the state, the running timer and the inode. */
const SOCKET_ROW = /^ *\d+: \w+:(\w{4}) \w+:(\w{4}) (\w\w) \w+:\w+ (\w\w):\w+ \w+ +\d+ +\d+ (\d+)/gm;
const ESTABLISHED_STATE = '01';
const KEEPALIVE_TIMER = '02';

export interface SocketAddresses {
  readonly localPort: number;
  readonly remotePort: number;
}

interface SocketRow extends SocketAddresses {
  readonly hasKeepalive: boolean;
  /** Whether a program still has the socket. The kernel keeps a closed one until the peer has closed too. */
  readonly isOwned: boolean;
}

function parseRows(table: string): SocketRow[] {
  return [...table.matchAll(SOCKET_ROW)].map(([, local = '', remote = '', state, timer, inode]) => ({
    localPort: Number.parseInt(local, 16),
    remotePort: Number.parseInt(remote, 16),
    hasKeepalive: state === ESTABLISHED_STATE && timer === KEEPALIVE_TIMER,
    isOwned: inode !== '0',
  }));
}

function isSameSocket(a: SocketAddresses, b: SocketAddresses): boolean {
  return a.localPort === b.localPort && a.remotePort === b.remotePort;
}

/** A socket that waits for an acknowledgement shows another timer, and is missed. */
export async function filterKeepaliveSockets<Socket extends SocketAddresses>(
  sockets: readonly Socket[],
): Promise<Socket[]> {
  const tables = await Promise.all(SOCKET_TABLES.map((path) => readFile(path, 'latin1').catch(() => '')));
  const rows = parseRows(tables.join('\n')).filter(({ hasKeepalive }) => hasKeepalive);
  return sockets.filter((socket) => rows.some((row) => isSameSocket(row, socket)));
}

/**
 * Tells a close from a half-close, which both send a FIN. Without the list of sockets, every FIN counts as a
 * half-close.
 */
export function hasProgramClosed(socket: SocketAddresses): boolean {
  const tables = SOCKET_TABLES.flatMap((path) => {
    try {
      return readFileSync(path, 'latin1');
    } catch {
      return [];
    }
  });
  return (
    tables.length > 0 && !parseRows(tables.join('\n')).some((row) => row.isOwned && isSameSocket(row, socket))
  );
}
