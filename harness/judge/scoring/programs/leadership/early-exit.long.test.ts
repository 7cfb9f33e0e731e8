/** Runs workers that exit when they lose their lease, in a definition that does not declare it. */
import { readFileSync, writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { listFailedClusterChecks } from '../../../../dev/testing/across-tiers/leadership.ts';
import { createTestFolder } from '../../../../dev/testing/projects.ts';
import { writeLeaseDefinition } from '../../../../dev/testing/virtual-cluster/define-lease.ts';
import { run } from '../../../../index.ts';

test('two owners fail although an exit ends the trial', async () => {
  const system = (['healthy', 'waits-for-refusal'] as const).map(writeLeaseDefinition);
  for (const file of system)
    writeFileSync(file, readFileSync(file, 'utf8').replace("EXITS: ''", "EXITS: '1'"));
  const { json } = await run({
    system,
    scenario: 'owner-cut-off',
    trials: 1,
    simulate: true,
    jobs: 1,
    out: createTestFolder(),
    reporters: [],
  });
  const scenario = json.scenarios[0]!;
  expect(scenario.invalid).toHaveLength(2);
  expect(listFailedClusterChecks(scenario)).toEqual(['waits-for-refusal: single-owner']);
});
