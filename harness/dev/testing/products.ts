/** Defines a crash test for real systems, covering gossip, Raft, a replica set and Java clusters. */
import { expect, test } from 'vitest';
import type { Failover } from '../../base/result/failovers.ts';
import { systems } from '../../catalogue/systems/index.ts';
import { run } from '../../index.ts';
import { listRequiredPrograms } from '../../run/programs/real/install.ts';
import { checkSandboxSupport } from '../../run/programs/real/sandbox-problem.ts';
import { countPreciselyTimedCrashes } from './fault-checks.ts';
import { installProgramsForTest } from './installed-programs.ts';
import { createTestFolder } from './projects.ts';
import { listRecordedSuspicions, readRealSystemTrials } from './suspicions.ts';

const problem = (await checkSandboxSupport())?.message;

/**
 * Returns why a system cannot be started on this machine, or undefined if it can. Installs the system on
 * first use.
 */
export const findSkipReason = async (name: string): Promise<string | undefined> =>
  problem ?? (await installProgramsForTest(listRequiredPrograms(systems[name]!))).skipReason;

/** Leaves time to install the system on a new machine. */
const TEST_TIMEOUT_MS = 900_000;

export function defineRealSystemCrashTests(names: readonly string[]): void {
  test.for(names)(
    '%s notices a machine that falls silent, about when its model says',
    { timeout: TEST_TIMEOUT_MS },
    async (name, { skip }) => {
      const skipReason = await findSkipReason(name);
      skip(skipReason !== undefined, skipReason);
      const { json, folder } = await run({
        system: name,
        out: createTestFolder(),
        reporters: [],
        scenario: {
          heartbeat: { interval: '1s' },
          warmup: '5s',
          duration: '20s',
          faults: [{ fault: 'crash', node: 'senders', at: '1s', for: '15s', sockets: 'silent' }],
        },
      });
      const { rows, invalid } = json.scenarios[0]!;
      const [system, model] = rows;
      expect(invalid).toEqual([]);
      const trials = readRealSystemTrials(folder!);
      const [{ at, node, noticed }] = system!.failovers as [Failover];
      const suspicions = listRecordedSuspicions(trials[0]!).filter(
        ({ peer, from }) => peer === node && from > at,
      );
      expect(noticed).toBeCloseTo(Math.min(...suspicions.map(({ from }) => from - at)), 2);
      const { crashes, typical } = system!.figures;
      expect(crashes).toBe(countPreciselyTimedCrashes(trials));
      // A discarded crash has no detection time, but the nodes still detected it.
      const detection = crashes > 0 ? typical : noticed;
      // The bounds are wide, because the real system and its model draw their random timeouts independently.
      // Raft, for example, waits between one and two election timeouts.
      expect(detection).toBeGreaterThan(0.4 * model!.figures.typical!);
      expect(detection).toBeLessThan(3 * model!.figures.typical!);
      if (systems[name]!.run!.client) expect(system!.figures.writes!.failed.length).toBeGreaterThan(0);
    },
  );
}
