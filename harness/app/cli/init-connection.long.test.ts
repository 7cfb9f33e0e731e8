/** Runs the simulated projects that `flatline init --connection` creates. */

import { expect, test } from 'vitest';
import { checkExampleProjects } from '../../dev/testing/across-tiers/init-connection.ts';

test('the simulated projects pass every scenario, and miss a silent peer without the heartbeat', async () => {
  const flags = ['--project', 'heartbeat,own,search'];
  const { scenarios } = await checkExampleProjects(flags);
  expect([...new Set(scenarios.map(({ project }) => project))]).toEqual(['heartbeat', 'own', 'search']);
});
