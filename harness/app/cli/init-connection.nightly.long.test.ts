/** Runs the slowest scenarios of the project that `flatline init --connection` creates. */
import { expect, test } from 'vitest';
import {
  checkExampleProjects,
  SLOW_SCENARIOS_PATTERN,
} from '../../dev/testing/across-tiers/init-connection.ts';

test('the example passes the day, and a fault at each step', async () => {
  const { scenarios } = await checkExampleProjects([
    '--project',
    'heartbeat',
    '--grep',
    SLOW_SCENARIOS_PATTERN,
  ]);
  expect(scenarios.map(({ name }) => name)).toEqual(expect.arrayContaining(['day', 'reconnect-steps']));
});
