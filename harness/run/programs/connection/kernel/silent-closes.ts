/**
 * Finds the sockets that a program has closed without a packet that says so: an attempt that it gave up, or a
 * connection whose FIN waits behind data that cannot be sent.
 */
import type { Ms } from '../../../../base/model/cluster.ts';
import { listSocketInodes } from '../../../../base/platform/proc.ts';
import { hasProgramClosed, readSocketTable } from '../socket-table.ts';
import type { FlowEnd } from './flow.ts';

/** Long enough to read the packets that are waiting. A judgement call. */
const PACKET_DELAY_MS: Ms = 2;

export class SilentCloseDetector {
  readonly #listProcesses: () => number[];
  /** The sockets of the host's processes, and the ends that had one, at the last look at the kernel's list. */
  #inodes = '';
  #confirmed: readonly FlowEnd[] = [];

  /** @param listProcesses returns the processes of one host */
  constructor(listProcesses: () => number[]) {
    this.#listProcesses = listProcesses;
  }

  /** Reads the kernel's list of sockets only after a change, because that takes milliseconds. */
  check(ends: readonly FlowEnd[]): void {
    const withSocket = ends.filter(({ hasSocket }) => hasSocket);
    if (withSocket.length === 0) return;
    const pids = this.#listProcesses();
    const inodes = pids.flatMap(listSocketInodes).join();
    if (inodes === this.#inodes && withSocket.every((end) => this.#confirmed.includes(end))) return;
    this.#inodes = inodes;
    this.#confirmed = withSocket;
    const table = pids[0] === undefined ? [] : readSocketTable('tcp', pids[0]);
    const closed = withSocket.filter(({ address, peerAddress }) =>
      hasProgramClosed({ localPort: address.port, remotePort: peerAddress.port }, table),
    );
    // A FIN or an RST that is already on its way to the link tells more.
    setTimeout(() => {
      for (const end of closed) end.recordVanished();
    }, PACKET_DELAY_MS);
  }
}
