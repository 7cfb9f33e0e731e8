/** Runs correct and broken leases against the rules for a system with a store, live and in virtual time. */

import { expect, test } from 'vitest';
import { run } from '../../../index.ts';
import { checkSandboxSupport } from '../../../run/programs/real/sandbox-problem.ts';
import type { ScenarioInput } from '../../../run/scenario/schema.ts';
import { createTestFolder } from '../projects.ts';
import { writeLeaseDefinition } from '../virtual-cluster/define-lease.ts';
import { listFailedClusterChecks } from './leadership.ts';

const problem = await checkSandboxSupport();

/** The overlap of a careless owner lasts 3 s, which is more than a stall of the host can explain. */
const OWNER_CUT_OFF: ScenarioInput = {
  warmup: '1500ms',
  stretch: false,
  truth: { allowance: '4s' },
  duration: '6s',
  faults: [{ fault: 'partition', from: 'leader', to: 'store', at: '500ms', for: '5s' }],
};

export function defineLeaseOwnerTests(mode: 'simulated' | 'live'): void {
  test.skipIf(mode === 'live' && problem)('only an owner that goes on without the store fails', async () => {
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
    expect(listFailedClusterChecks(scenario)).toEqual(['waits-for-refusal: single-owner']);
    expect(scenario.heldRules).toContainEqual({ name: 'leader-elected', row: 'healthy', trials: 1 });
  });

  test.skipIf(mode === 'live' && problem)('an owner owns the lease until it has shut down', async () => {
    const { json } = await run({
      system: [writeLeaseDefinition('healthy'), writeLeaseDefinition('works-on')],
      scenario: { ...OWNER_CUT_OFF, faults: [{ fault: 'shutdown', node: 'leader', exact: true, for: '5s' }] },
      simulate: mode === 'simulated',
      jobs: mode === 'live' ? 2 : 1,
      out: createTestFolder(),
      reporters: [],
    });
    expect(listFailedClusterChecks(json.scenarios[0]!)).toEqual(['works-on: single-owner']);
  });
}
