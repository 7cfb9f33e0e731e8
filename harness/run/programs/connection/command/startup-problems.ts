/** Names the cause when a program does not listen, or a command does not report its connection. */
import { readFileSync } from 'node:fs';
import { listDescendants, listSocketInodes } from '../../../../base/platform/proc.ts';
import type { ConnectionRole } from '../../../../base/watching.ts';
import { cleanDropReason, type StartupProblem } from '../role-errors.ts';
import type { RoleAddress } from '../role-messages.ts';
import { listNetworkSockets } from '../socket-table.ts';

const FLUSH_ADVICE = 'print each line at once, as with python3 -u, flush=True or stdbuf -oL';
const REDIRECT_LIMIT =
  'flatline redirects a hard-coded address only for a Node.js program that takes no port';

/** Returns undefined if the server's processes listen nowhere else either. */
export function explainWrongListener(pid: number, { host, port }: RoleAddress): StartupProblem | undefined {
  const inodes = [pid, ...listDescendants(pid)].flatMap(listSocketInodes);
  const listeners = listNetworkSockets(pid).filter((row) => row.isListening && inodes.includes(row.inode));
  const onPort = listeners.find(({ localPort }) => localPort === port);
  const fix =
    'listen on the host and port that the server is given, which are {host} and {port} in a command';
  if (onPort?.protocol === 'udp' && host === '127.0.0.1')
    return { cause: 'it listens on UDP, which Toxiproxy cannot carry', fix: 'add --kernel-network' };
  if (onPort?.isOnLoopback) return { cause: 'it listens only on another, local address', fix };
  const [other] = listeners;
  return (
    other && { cause: `it listens on port ${other.localPort} instead`, fix: `${fix}; ${REDIRECT_LIMIT}` }
  );
}

/** @param hasConnected whether the link has seen a connection */
export function explainMissingReport(
  role: ConnectionRole,
  logPath: string,
  hasConnected: boolean,
): StartupProblem {
  const lastLine = readFileSync(logPath, 'utf8').trim().split('\n').at(-1)!;
  const quote = `its last line is: ${cleanDropReason(lastLine)}`;
  if (!hasConnected) {
    return {
      cause: lastLine ? `it made no connection, and ${quote}` : 'it made no connection, and printed nothing',
      fix: `pass {host} and {port} to the command, and connect to them; ${REDIRECT_LIMIT}`,
    };
  }
  if (!lastLine)
    return {
      cause: 'it has connected but printed nothing, so it probably buffers its output',
      fix: FLUSH_ADVICE,
    };
  const watchers = role === 'server' ? ", or export watchers = ['client']" : '';
  return {
    cause: `it has connected, but none of its lines matches \`up\`; ${quote}`,
    fix: `correct the pattern, or ${FLUSH_ADVICE}${watchers}`,
  };
}
