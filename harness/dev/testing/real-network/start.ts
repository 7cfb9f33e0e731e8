/** Lets a test outside the sandbox drive and measure the network that real systems run on. */
import { fileURLToPath } from 'node:url';
import type { LinkImpairment } from '../../../base/model/fault.ts';
import { startInSandbox } from '../../../run/programs/real/sandbox.ts';
import type { NetworkTestCommand, NetworkTestProbe, ProbeArrivals } from './messages.ts';

export interface SandboxedTestNetwork {
  /** The sandbox's PID namespace, as `/proc/<pid>/ns/pid` shows it for each process inside. */
  readonly sandbox: string;
  impair(links: readonly [from: number, to: number][], impairment: LinkImpairment): Promise<void>;
  /** Kills a node permanently. */
  crash(member: number, silent: boolean): Promise<void>;
  /** Ends all impairments. */
  heal(): Promise<void>;
  probe(probe: Partial<NetworkTestProbe> & Pick<NetworkTestProbe, 'transport'>): Promise<ProbeArrivals>;
  /**
   * Sends a datagram from node 1 to node 3, and waits until it arrives. On an impaired link, the datagram
   * queues in the packet relay behind node 1's earlier messages. Its arrival thus proves that the relay has
   * handled those, however slow the machine is.
   */
  fence(): Promise<void>;
  /** Returns the messages of the last `probe()` call that have arrived so far. */
  look(): Promise<ProbeArrivals>;
  close(): Promise<void>;
}

/** Starts a sandboxed network of three nodes, numbered 1 to 3. */
export async function startSandboxedTestNetwork(): Promise<SandboxedTestNetwork> {
  const lab = startInSandbox(fileURLToPath(new URL('./lab.ts', import.meta.url)));
  const answer = (): Promise<unknown> => lab.getOneMessage();
  const { processes: sandbox } = (await answer()) as { processes: string };
  const ask = async (message: NetworkTestCommand): Promise<unknown> => {
    const answered = answer();
    await lab.sendMessage(message as never);
    return answered;
  };
  return {
    sandbox,
    impair: async (links, impairment) => void (await ask({ do: 'impair', links: [...links], impairment })),
    crash: async (member, silent) => void (await ask({ do: 'crash', member, silent })),
    heal: async () => void (await ask({ do: 'heal' })),
    probe: async (probe) =>
      (await ask({
        do: 'probe',
        probe: { from: 1, to: 2, count: 20, every: 2, bytes: 100, patience: 60_000, ...probe },
      })) as ProbeArrivals,
    fence: async () => void (await ask({ do: 'fence' })),
    look: async () => (await ask({ do: 'look' })) as ProbeArrivals,
    async close() {
      lab.kill();
      await lab;
    },
  };
}
