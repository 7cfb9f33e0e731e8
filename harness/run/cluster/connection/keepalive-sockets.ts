/** Finds out whether a program uses TCP keepalive, from the kernel's list of sockets. Only Linux has that list. */
import { readFile } from 'node:fs/promises';
import type { ProgramSocket } from './relay/link-relay.ts';

const SOCKET_TABLES = ['/proc/net/tcp', '/proc/net/tcp6'];
/** Matches the two ports of an established socket (state 01) whose keepalive timer (timer 02) is running. */
const KEEPALIVE_ROW = /^ *\d+: \w+:(\w{4}) \w+:(\w{4}) 01 \w+:\w+ 02:/gm;

/** A socket that waits for an acknowledgement shows another timer, and is missed. */
export async function filterKeepaliveSockets<Socket extends ProgramSocket>(
  sockets: readonly Socket[],
): Promise<Socket[]> {
  const tables = await Promise.all(SOCKET_TABLES.map((path) => readFile(path, 'latin1').catch(() => '')));
  const portPairs = new Set<string>();
  for (const [, local = '', remote = ''] of tables.join('\n').matchAll(KEEPALIVE_ROW))
    portPairs.add(`${Number.parseInt(local, 16)}>${Number.parseInt(remote, 16)}`);
  return sockets.filter(({ localPort, remotePort }) => portPairs.has(`${localPort}>${remotePort}`));
}
