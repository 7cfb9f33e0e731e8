/** Runs a cluster that heals and one that stays split, live and in virtual time. */
import { expect, test } from 'vitest';
import type { Result } from '../../../base/result.ts';
import { type RunOptions, run } from '../../../index.ts';
import { checkSandboxSupport } from '../../../run/programs/real/sandbox-problem.ts';
import { createTestFolder } from '../projects.ts';
import { writeClusterDefinition } from '../virtual-cluster/define.ts';

const problem = await checkSandboxSupport();

export async function runHealingAndSplitClusters(options: RunOptions): Promise<Result> {
  const system = ['', 'gives-up'].map((bug) => writeClusterDefinition({ transport: 'udp', bug }));
  const { json } = await run({ system, out: createTestFolder(), reporters: [], ...options });
  return json;
}

export function defineSplitClusterTest(mode: 'simulated' | 'live'): void {
  test.skipIf(mode === 'live' && problem)('only the cluster that stays split fails', async () => {
    const { scenarios } = await runHealingAndSplitClusters({
      // A suspicion that a stall of the host causes is shorter than the allowance.
      scenario: {
        warmup: '500ms',
        stretch: false,
        truth: { partitioned: 'suspect', allowance: '3s' },
        duration: '12s',
        faults: [{ fault: 'partition', from: 'n3', to: 'all', at: '200ms', for: '2500ms' }],
      },
      simulate: mode === 'simulated',
      jobs: mode === 'live' ? 2 : 1,
    });
    const { invalid, checks } = scenarios[0]!;
    expect(invalid).toEqual([]);
    expect(checks).toMatchObject([{ row: 'gives-up', name: 'suspicion-ends', verdict: 'fail' }]);
  });
}
