/** Asks `flatline explain` in another process: reading a day of heartbeats takes seconds, in which this one would hear none. */
import { setPriority } from 'node:os';
import { execa } from 'execa';
import type { NodeId } from '../../../base/model.ts';
import { shellQuoted } from '../../../base/util/escape.ts';

/** Below everything else on this machine. */
const LOWEST = 19;

/** @param folder of a watch, which knows its setting */
export async function explainPeer(folder: string, peer: NodeId): Promise<string> {
  const args = ['explain', folder, '--peer', peer];
  const command = [...process.execArgv, process.argv[1]!, ...args];
  const child = execa(process.execPath, command, { reject: false, stdin: 'ignore' });
  if (child.pid !== undefined) setPriority(child.pid, LOWEST);
  const { exitCode, stdout, stderr } = await child;
  return `$ flatline ${args.map(shellQuoted).join(' ')}\n\n${exitCode === 0 ? stdout : stderr}`;
}
