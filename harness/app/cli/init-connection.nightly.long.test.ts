/** Runs all scenarios of the simulated projects that `flatline init --connection` creates. */
import { expect, test } from 'vitest';
import { checkExampleProjects } from '../../dev/testing/across-tiers/init-connection.ts';

test('the example passes the day, and a fault at each step', async () => {
  const { scenarios } = await checkExampleProjects(['--project', 'heartbeat,own,search']);
  expect(scenarios.map(({ name }) => name)).toEqual(expect.arrayContaining(['day', 'reconnect-steps']));
});
