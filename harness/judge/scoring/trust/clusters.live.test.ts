/** Runs a cluster that heals and one that stays split, live and in virtual time. */
import { describe, expect, test } from 'vitest';
import type { Result, ScenarioResult } from '../../../base/result.ts';
import { createTestFolder } from '../../../dev/testing/projects.ts';
import { writeClusterDefinition } from '../../../dev/testing/virtual-cluster/define.ts';
import { type RunOptions, run } from '../../../index.ts';
import { checkSandboxSupport } from '../../../run/cluster/real/sandbox-problem.ts';

const problem = await checkSandboxSupport();

async function runClusters(options: RunOptions): Promise<Result> {
  const system = ['', 'gives-up'].map((bug) => writeClusterDefinition({ transport: 'udp', bug }));
  const { json } = await run({ system, out: createTestFolder(), reporters: [], ...options });
  return json;
}

function expectOnlySplitToFail({ invalid, checks, heldRules }: ScenarioResult): void {
  expect(invalid).toEqual([]);
  expect(checks).toMatchObject([{ row: 'gives-up', name: 'suspicion-ends', verdict: 'fail' }]);
  expect(heldRules).toMatchObject([{ row: 'healthy', name: 'suspicion-ends' }]);
}

describe.for(['simulated', 'live'])('%s', (mode) => {
  test.skipIf(mode === 'live' && problem)('only the cluster that stays split fails', async () => {
    const { scenarios } = await runClusters({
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
});

test('long-isolation lasts long enough to tell, and scores the same time as before', async () => {
  const { scenarios } = await runClusters({ scenario: 'long-isolation', trials: 1, simulate: true, jobs: 1 });
  const scenario = scenarios[0]!;
  expectOnlySplitToFail(scenario);
  expect(scenario.hasSettlingPhase).toBe(true);
  expect(scenario.phases.filter(({ score }) => score).map(({ from, until }) => until - from)).toEqual([
    70_000,
  ]);
});
