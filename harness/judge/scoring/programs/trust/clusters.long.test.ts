/** Runs a cluster that heals and one that stays split in virtual time. */
import { expect, test } from 'vitest';
import type { ScenarioResult } from '../../../../base/result.ts';
import {
  defineSplitClusterTest,
  runHealingAndSplitClusters,
} from '../../../../dev/testing/across-tiers/split-cluster.ts';

function expectOnlySplitToFail({ invalid, checks, heldRules }: ScenarioResult): void {
  expect(invalid).toEqual([]);
  expect(checks).toMatchObject([{ row: 'gives-up', name: 'suspicion-ends', verdict: 'fail' }]);
  expect(heldRules).toMatchObject([{ row: 'healthy', name: 'suspicion-ends' }]);
}

defineSplitClusterTest('simulated');

test('long-isolation lasts long enough to tell, and scores the same time as before', async () => {
  const { scenarios } = await runHealingAndSplitClusters({
    scenario: 'long-isolation',
    trials: 1,
    simulate: true,
    jobs: 1,
  });
  const scenario = scenarios[0]!;
  expectOnlySplitToFail(scenario);
  expect(scenario.hasSettlingPhase).toBe(true);
  expect(scenario.phases.filter(({ score }) => score).map(({ from, until }) => until - from)).toEqual([
    70_000,
  ]);
});
