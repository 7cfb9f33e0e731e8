/**
 * Runs `flatline explain` in a child process. Reading a day of heartbeats takes seconds, during which the
 * watch process would receive no heartbeats.
 */
import { setPriority } from 'node:os';
import { execa } from 'execa';
import type { NodeId } from '../../../base/model/cluster.ts';
import { quoteShellArgument } from '../../../base/platform/quoting.ts';

/** The nice value of the child process: the lowest scheduling priority. */
const LOWEST_PRIORITY = 19;

/**
 * Returns the output of `flatline explain` for a peer, preceded by the command line.
 * @param folder The directory that `flatline watch` records to, which also stores the watched configuration.
 */
export async function explainPeerInSubprocess(folder: string, peer: NodeId): Promise<string> {
  const args = ['explain', folder, '--peer', peer];
  const command = [...process.execArgv, process.argv[1]!, ...args];
  const child = execa(process.execPath, command, { reject: false, stdin: 'ignore' });
  if (child.pid !== undefined) setPriority(child.pid, LOWEST_PRIORITY);
  const { exitCode, stdout, stderr } = await child;
  return `$ flatline ${args.map(quoteShellArgument).join(' ')}\n\n${exitCode === 0 ? stdout : stderr}`;
}
