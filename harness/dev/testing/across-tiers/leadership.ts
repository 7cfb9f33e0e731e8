/** Runs healthy and broken clusters against the rules for leadership, live and in virtual time. */
import { expect, test } from 'vitest';
import type { Result, ScenarioResult } from '../../../base/result.ts';
import { type RunOptions, run } from '../../../index.ts';
import { checkSandboxSupport } from '../../../run/programs/real/sandbox-problem.ts';
import type { ScenarioInput } from '../../../run/scenario/schema.ts';
import { createTestFolder } from '../projects.ts';
import { writeElectingClusterDefinition } from '../virtual-cluster/define.ts';

const problem = await checkSandboxSupport();

/** The partition is followed by 3 s of backoff, and then by more than the allowance. */
export const ISOLATION: ScenarioInput = {
  warmup: '500ms',
  stretch: false,
  truth: { partitioned: 'suspect', allowance: '2s' },
  duration: '9500ms',
  faults: [{ fault: 'partition', from: 'leader', to: 'all', at: '500ms', for: '3s' }],
};

export async function runValidCluster(options: RunOptions): Promise<Result> {
  const { json } = await run({ simulate: true, out: createTestFolder(), reporters: [], jobs: 1, ...options });
  expect(json.scenarios[0]!.invalid).toEqual([]);
  return json;
}

export function listFailedClusterChecks({ checks }: ScenarioResult): string[] {
  return checks.filter(({ verdict }) => verdict === 'fail').map(({ row, name }) => `${row}: ${name}`);
}

export function defineIsolatedLeaderTest(mode: 'simulated' | 'live'): void {
  test.skipIf(mode === 'live' && problem)('each check fails the cluster that breaks it', async () => {
    const bugs = ['', 'no-reelection', 'never-yields'];
    const { scenarios } = await runValidCluster({
      system: bugs.map((bug) => writeElectingClusterDefinition(bug, 'logged')),
      scenario: { ...ISOLATION, thresholds: { leader_overlap: '< 100ms' } },
      knownFailures: ['leader-elected', 'single-leader'],
      simulate: mode === 'simulated',
      jobs: mode === 'live' ? bugs.length : 1,
    });
    const scenario = scenarios[0]!;
    expect(listFailedClusterChecks(scenario)).toEqual([
      'healthy: leader_overlap',
      'no-reelection: leader-elected',
      'never-yields: leader_overlap',
      'never-yields: single-leader',
    ]);
    expect(scenario.checks.filter(({ known }) => known).map(({ name }) => name)).toEqual([
      'leader-elected',
      'single-leader',
    ]);
    const held = scenario.heldRules!.filter(
      ({ row, name }) => row === 'healthy' && name !== 'suspicion-ends',
    );
    expect(held.map(({ name }) => name)).toEqual(['leader-elected', 'single-leader', 'majority-elected']);
    // The isolated leader is stale from the election of its successor until the partition ends.
    const overlap = scenario.rows.find(({ label }) => label === 'healthy')!.metrics['leader_overlap']!.value;
    expect(overlap).toBeGreaterThan(1500);
    expect(overlap).toBeLessThan(4000);
  });
}
