/** Runs correct and broken leases against the rules for a system with a store, live and in virtual time. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { ScenarioResult } from '../../../base/result.ts';
import { createTestFolder } from '../../../dev/testing/projects.ts';
import { writeLeaseDefinition } from '../../../dev/testing/virtual-cluster/define-lease.ts';
import { run } from '../../../index.ts';
import { checkSandboxSupport } from '../../../run/cluster/real/sandbox-problem.ts';
import type { ScenarioInput } from '../../../run/scenario/schema.ts';

const problem = await checkSandboxSupport();

/** The overlap of a careless owner lasts 3 s, which is more than a stall of the host can explain. */
const OWNER_CUT_OFF: ScenarioInput = {
  warmup: '1500ms',
  stretch: false,
  truth: { allowance: '4s' },
  duration: '6s',
  faults: [{ fault: 'partition', from: 'leader', to: 'store', at: '500ms', for: '5s' }],
};

function listFailures({ checks }: ScenarioResult): string[] {
  return checks.filter(({ verdict }) => verdict === 'fail').map(({ row, name }) => `${row}: ${name}`);
}

test.for(['simulated', 'live'])(
  '%s: only an owner that goes on without the store fails',
  async (mode, { skip }) => {
    if (mode === 'live' && problem) skip();
    const { json } = await run({
      system: [writeLeaseDefinition('healthy'), writeLeaseDefinition('waits-for-refusal')],
      scenario: OWNER_CUT_OFF,
      simulate: mode === 'simulated',
      jobs: mode === 'live' ? 2 : 1,
      out: createTestFolder(),
      reporters: [],
    });
    const scenario = json.scenarios[0]!;
    expect(scenario.invalid).toEqual([]);
    expect(listFailures(scenario)).toEqual(['waits-for-refusal: single-owner']);
    expect(scenario.heldRules).toContainEqual({ name: 'leader-elected', row: 'healthy', trials: 1 });
  },
);

test.for(['simulated', 'live'])(
  '%s: an owner owns the lease until it has shut down',
  async (mode, { skip }) => {
    if (mode === 'live' && problem) skip();
    const { json } = await run({
      system: [writeLeaseDefinition('healthy'), writeLeaseDefinition('works-on')],
      scenario: { ...OWNER_CUT_OFF, faults: [{ fault: 'shutdown', node: 'leader', exact: true, for: '5s' }] },
      simulate: mode === 'simulated',
      jobs: mode === 'live' ? 2 : 1,
      out: createTestFolder(),
      reporters: [],
    });
    expect(listFailures(json.scenarios[0]!)).toEqual(['works-on: single-owner']);
  },
);

test('a store must keep a lease through a restart and through a step of its clock', async () => {
  const { json } = await run({
    system: (['healthy', 'forgets', 'wall-clock'] as const).map(writeLeaseDefinition),
    scenario: ['store-restart', 'store-clock-steps'],
    simulate: true,
    jobs: 1,
    out: createTestFolder(),
    reporters: [],
  });
  expect(json.scenarios.map(listFailures)).toEqual([['forgets: single-owner'], ['wall-clock: single-owner']]);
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
  expect(listFailures(scenario)).toEqual(['never-retries: leader-elected']);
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
