/** Finds the processes that a command has left behind, which are no longer its descendants. Linux only. */
import { randomUUID } from 'node:crypto';
import {
  listAllProcesses,
  listSocketInodes,
  type ProcessStatus,
  readProcessStatus,
  readProcFile,
} from '../../../../base/platform/proc.ts';
import { listNetworkSockets } from '../socket-table.ts';

const TAG_VARIABLE = 'FLATLINE_COMMAND_ID';

export class BackgroundProcessFinder {
  /** Marks the command and everything that it starts. */
  readonly environment = { [TAG_VARIABLE]: randomUUID() };
  readonly #listeningPort: number | undefined;

  /** @param listeningPort reveals a server that overwrites its environment with a title, as Redis does */
  constructor(listeningPort: number | undefined) {
    this.#listeningPort = listeningPort;
  }

  find(): ProcessStatus[] {
    const listeners = (this.#listeningPort === undefined ? [] : listNetworkSockets())
      .filter(({ isListening, localPort }) => isListening && localPort === this.#listeningPort)
      .map(({ inode }) => inode);
    const isListener = (pid: number): boolean =>
      listeners.length > 0 && listSocketInodes(pid).some((inode) => listeners.includes(inode));
    return listYoungerProcesses().filter(({ pid }) => this.#isTagged(pid) || isListener(pid));
  }

  /** Leaves out an unmarked listener, which may be another program that has taken the port. */
  findTagged(): ProcessStatus[] {
    return listYoungerProcesses().filter(({ pid }) => this.#isTagged(pid));
  }

  #isTagged(pid: number): boolean {
    return readProcFile(`${pid}/environ`).includes(`${TAG_VARIABLE}=${this.environment[TAG_VARIABLE]}`);
  }
}

function listYoungerProcesses(): ProcessStatus[] {
  const own = readProcessStatus(process.pid);
  if (!own) return [];
  return listAllProcesses()
    .flatMap((pid) => readProcessStatus(pid) ?? [])
    .filter(({ startedAt }) => startedAt >= own.startedAt);
}
