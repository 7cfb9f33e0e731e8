/** Tests and measures the network of real clusters from outside of the sandbox. */
import { fileURLToPath } from 'node:url';
import type { Impairment } from '../../../base/model.ts';
import { startInSandbox } from '../../../run/cluster/real/sandbox.ts';
import type { Arrivals, Probe, TestStep } from './messages.ts';

export interface NetworkTrial {
  /** The sandbox, as `/proc/<pid>/ns/pid` names it for each of its processes. */
  readonly sandbox: string;
  impair(links: readonly [from: number, to: number][], impairment: Impairment): Promise<void>;
  /** Kills a member for good. */
  crash(member: number, silent: boolean): Promise<void>;
  /** Ends all impairments. */
  heal(): Promise<void>;
  probe(probe: Partial<Probe> & Pick<Probe, 'transport'>): Promise<Arrivals>;
  /**
   * Waits until a datagram from member 1 has reached member 3. If that link is impaired, the datagram queues in the relay behind what member
   * 1 sent before, so it shows the relay’s progress however slow the machine is.
   */
  fence(): Promise<void>;
  /** What has arrived of the last probe by now. */
  look(): Promise<Arrivals>;
  close(): Promise<void>;
}

/** Three members, 1 to 3. */
export async function startNetworkTrial(): Promise<NetworkTrial> {
  const lab = startInSandbox(fileURLToPath(new URL('./lab.ts', import.meta.url)));
  const answer = (): Promise<unknown> => lab.getOneMessage();
  const { processes: sandbox } = (await answer()) as { processes: string };
  const ask = async (message: TestStep): Promise<unknown> => {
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
      })) as Arrivals,
    fence: async () => void (await ask({ do: 'fence' })),
    look: async () => (await ask({ do: 'look' })) as Arrivals,
    async close() {
      lab.kill();
      await lab;
    },
  };
}
