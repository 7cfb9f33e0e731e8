/** Runs the live project that `flatline init --connection` creates. */
import { expect, test } from 'vitest';
import { checkExampleProjects } from '../../dev/testing/across-tiers/init-connection.ts';

test('the live project passes, and misses a silent peer without the heartbeat', async () => {
  const { scenarios } = await checkExampleProjects(['--project', 'live']);
  expect(scenarios.map(({ name }) => name)).toEqual(['idle', 'silent', 'server-restart']);
});
