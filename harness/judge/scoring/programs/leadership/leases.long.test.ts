/** Runs correct and broken leases against the rules for a system with a store in virtual time. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { listFailedClusterChecks } from '../../../../dev/testing/across-tiers/leadership.ts';
import { defineLeaseOwnerTests } from '../../../../dev/testing/across-tiers/leases.ts';
import { createTestFolder } from '../../../../dev/testing/projects.ts';
import { writeLeaseDefinition } from '../../../../dev/testing/virtual-cluster/define-lease.ts';
import { run } from '../../../../index.ts';

defineLeaseOwnerTests('simulated');

test('a store must keep a lease through a restart and through a step of its clock', async () => {
  const { json } = await run({
    system: (['healthy', 'forgets', 'wall-clock'] as const).map(writeLeaseDefinition),
    scenario: ['store-restart', 'store-clock-steps'],
    trials: 1,
    simulate: true,
    jobs: 1,
    out: createTestFolder(),
    reporters: [],
  });
  expect(json.scenarios.map(listFailedClusterChecks)).toEqual([
    ['forgets: single-owner'],
    ['wall-clock: single-owner'],
  ]);
});

test('a lease survives a frozen owner and a crashed store, and its report is about owners', async () => {
  const out = createTestFolder();
  const { json } = await run({
    system: (['healthy', 'exits', 'never-retries'] as const).map(writeLeaseDefinition),
    scenario: {
      warmup: '1s',
      stretch: false,
      truth: { allowance: '8s' },
      duration: '40s',
      faults: [
        { fault: 'pause', node: 'leader', at: '1s', for: '10s' },
        { fault: 'crash', node: 'store', at: '15s', for: '10s' },
      ],
      thresholds: { leader_overlap: '< 10ms', needless_elections: '<= 0' },
    },
    simulate: true,
    jobs: 1,
    out,
    reporters: ['markdown'],
  });
  const scenario = json.scenarios[0]!;
  expect(listFailedClusterChecks(scenario)).toEqual(['never-retries: leader-elected']);
  expect(scenario.warnings).toEqual([]);
  expect(scenario.rows[0]!.leadership).toMatchObject({ elections: 2, hasStore: true, lacksSuspicions: true });
  const summary = readFileSync(join(out, 'latest', 'summary.md'), 'utf8');
  expect(summary).toContain('longest without an owner');
  expect(summary).not.toMatch(/suspicion|false positive|detect/i);
});

test('chaos misses no `trust` line in a definition without `log`', async () => {
  const { json } = await run({
    system: writeLeaseDefinition('healthy'),
    scenario: { chaos: { kinds: ['partition'] }, trials: 1 },
    simulate: true,
    jobs: 1,
    out: createTestFolder(),
    reporters: [],
  });
  expect(json.scenarios[0]!.warnings.map(({ id }) => id)).not.toContain('no-logged-trust');
});
