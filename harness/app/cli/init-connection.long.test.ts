/** Runs the simulated projects that `flatline init --connection` creates. */

import { expect, test } from 'vitest';
import {
  checkExampleProjects,
  SLOW_SCENARIOS_PATTERN,
} from '../../dev/testing/across-tiers/init-connection.ts';

test('the simulated projects pass, and miss a silent peer without the heartbeat', async () => {
  const flags = ['--project', 'heartbeat,own,search', '--grep-invert', SLOW_SCENARIOS_PATTERN];
  const { scenarios } = await checkExampleProjects(flags);
  expect([...new Set(scenarios.map(({ project }) => project))]).toEqual(['heartbeat', 'own', 'search']);
});
