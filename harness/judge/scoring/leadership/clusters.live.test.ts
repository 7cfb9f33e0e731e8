/** Runs healthy and broken clusters against the rules for leadership, live and in virtual time. */
import { readFileSync, writeFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import type { Result, ScenarioResult } from '../../../base/result.ts';
import { createTestFolder } from '../../../dev/testing/projects.ts';
import { writeElectingClusterDefinition } from '../../../dev/testing/virtual-cluster/define.ts';
import { type RunOptions, run } from '../../../index.ts';
import { checkSandboxSupport } from '../../../run/cluster/real/sandbox-problem.ts';
import type { ScenarioInput } from '../../../run/scenario/schema.ts';

const problem = await checkSandboxSupport();

/** The partition is followed by 3 s of backoff, and then by more than the allowance. */
const ISOLATION: ScenarioInput = {
  warmup: '500ms',
  stretch: false,
  truth: { partitioned: 'suspect', allowance: '2s' },
  duration: '9500ms',
  faults: [{ fault: 'partition', from: 'leader', to: 'all', at: '500ms', for: '3s' }],
};

async function runCluster(options: RunOptions): Promise<Result> {
  const { json } = await run({ simulate: true, out: createTestFolder(), reporters: [], jobs: 1, ...options });
  expect(json.scenarios[0]!.invalid).toEqual([]);
  return json;
}

function listFailures({ checks }: ScenarioResult): string[] {
  return checks.filter(({ verdict }) => verdict === 'fail').map(({ row, name }) => `${row}: ${name}`);
}

describe.for(['simulated', 'live'])('%s', (mode) => {
  test.skipIf(mode === 'live' && problem)('each check fails the cluster that breaks it', async () => {
    const bugs = ['', 'no-reelection', 'never-yields'];
    const { scenarios } = await runCluster({
      system: bugs.map((bug) => writeElectingClusterDefinition(bug, 'logged')),
      scenario: { ...ISOLATION, thresholds: { leader_overlap: '< 100ms' } },
      knownFailures: ['leader-elected', 'single-leader'],
      simulate: mode === 'simulated',
      jobs: mode === 'live' ? bugs.length : 1,
    });
    const scenario = scenarios[0]!;
    expect(listFailures(scenario)).toEqual([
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
    expect(held.map(({ name }) => name)).toEqual(['leader-elected', 'single-leader']);
    // The isolated leader is stale from the election of its successor until the partition ends.
    const overlap = scenario.rows.find(({ label }) => label === 'healthy')!.metrics['leader_overlap']!.value;
    expect(overlap).toBeGreaterThan(1500);
    expect(overlap).toBeLessThan(4000);
  });
});

test('without `stepsDown`, broken clusters fail, and the result says what was not checked', async () => {
  const result = await runCluster({
    system: ['', 'no-reelection', 'all-lead'].map((bug) => writeElectingClusterDefinition(bug, 'unknown')),
    scenario: { ...ISOLATION, thresholds: { 'leader_overlap{detector:healthy}': '< 100ms' } },
  });
  const scenario = result.scenarios[0]!;
  expect(listFailures(scenario)).toEqual([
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
  const result = await runCluster({
    system: ['', 'never-yields'].map((bug) => writeElectingClusterDefinition(bug, 'logged')),
    scenario: { chaos: { kinds: ['partition'] }, trials: 2 },
  });
  expect(listFailures(result.scenarios[0]!)).toEqual(['never-yields: single-leader']);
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
  const { scenarios } = await runCluster({
    system,
    scenario: {
      truth: { allowance: '20s' },
      duration: '6s',
      faults: [{ fault: 'crash', node: 'leader', at: '1s', for: '4s' }],
    },
  });
  expect(listFailures(scenarios[0]!)).toEqual(['no-reelection: leader-elected', 'all-lead: single-leader']);
});
