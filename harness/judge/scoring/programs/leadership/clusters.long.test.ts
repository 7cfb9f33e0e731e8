/** Runs healthy and broken clusters against the rules for leadership in virtual time. */
import { readFileSync, writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import {
  defineIsolatedLeaderTest,
  ISOLATION,
  listFailedClusterChecks,
  runValidCluster,
} from '../../../../dev/testing/across-tiers/leadership.ts';
import { writeElectingClusterDefinition } from '../../../../dev/testing/virtual-cluster/define.ts';

defineIsolatedLeaderTest('simulated');

test('without `stepsDown`, broken clusters fail, and the result says what was not checked', async () => {
  const result = await runValidCluster({
    system: ['', 'no-reelection', 'all-lead'].map((bug) => writeElectingClusterDefinition(bug, 'unknown')),
    scenario: { ...ISOLATION, thresholds: { 'leader_overlap{detector:healthy}': '< 100ms' } },
  });
  const scenario = result.scenarios[0]!;
  expect(listFailedClusterChecks(scenario)).toEqual([
    'healthy: leader_overlap',
    'no-reelection: leader-elected',
    'all-lead: leader-elected',
  ]);
  expect(result.findings[0]!.kind).toBe('failed check');
  expect(scenario.checks[0]!.undecidable).toBe(true);
  expect(scenario.uncheckedRules).toContainEqual(
    expect.objectContaining({ name: 'single-leader', row: 'healthy' }),
  );
});

test('chaos passes a healthy cluster, and shrinks a lasting split brain to one fault', async () => {
  const result = await runValidCluster({
    system: ['', 'never-yields'].map((bug) => writeElectingClusterDefinition(bug, 'logged')),
    scenario: { chaos: { kinds: ['partition'] }, trials: 2 },
  });
  expect(listFailedClusterChecks(result.scenarios[0]!)).toEqual(['never-yields: single-leader']);
  expect(result.shrunk!.length).toBeGreaterThan(0);
  for (const { rule, faults, file } of result.shrunk!) {
    expect([rule, faults.length]).toEqual(['single-leader', 1]);
    expect(file).toBeDefined();
  }
});

test('a fault on the leader is stretched past the limit, so that two leaders or none fail', async () => {
  const system = ['', 'no-reelection', 'all-lead'].map((bug) =>
    writeElectingClusterDefinition(bug, 'logged'),
  );
  for (const file of system) writeFileSync(file, readFileSync(file, 'utf8').replace(/ *model: .*\n/, ''));
  const { scenarios } = await runValidCluster({
    system,
    scenario: {
      truth: { allowance: '20s' },
      duration: '6s',
      faults: [{ fault: 'crash', node: 'leader', at: '1s', for: '4s' }],
    },
  });
  expect(listFailedClusterChecks(scenarios[0]!)).toEqual([
    'no-reelection: leader-elected',
    'all-lead: single-leader',
  ]);
});
